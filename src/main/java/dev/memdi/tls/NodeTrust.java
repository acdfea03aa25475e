package dev.memdi.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trusts nodes only: their certificates have a DNS name that no client's has. Otherwise any client
 * with a certificate of the same CA could join the cluster.
 */
final class NodeTrust extends X509ExtendedTrustManager {
  private static final Logger LOG = LoggerFactory.getLogger(NodeTrust.class);

  /** Nodes that can't connect try again several times a second. */
  private static final Duration LOGS_EVERY = Duration.ofSeconds(30);

  private static final int MAX_LINE = 300;

  private final X509ExtendedTrustManager authorities;
  private final String nodeName;
  private final AtomicLong logsFrom = new AtomicLong(System.nanoTime());

  NodeTrust(X509ExtendedTrustManager authorities, String nodeName) {
    this.authorities = authorities;
    this.nodeName = nodeName;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  private void check(X509Certificate[] chain, Check issuer) throws CertificateException {
    try {
      issuer.run();
      if (!HostNames.dnsNames(chain[0]).contains(nodeName)) {
        throw new CertificateException("it lacks the DNS name %s of a node".formatted(nodeName));
      }
    } catch (CertificateException e) {
      long now = System.nanoTime();
      long from = logsFrom.get();
      if (now - from >= 0 && logsFrom.compareAndSet(from, now + LOGS_EVERY.toNanos())) {
        LOG.warn(
            "rejected a node with the certificate of {}: {} (memdi.tls)",
            describe(chain[0]),
            e.getMessage());
      }
      throw e;
    }
  }

  /** Safe for the log, since anyone can show a certificate with any text. */
  static String describe(X509Certificate shown) {
    String text =
        "%s, which is for %s".formatted(shown.getSubjectX500Principal(), HostNames.describe(shown));
    String line = text.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    return line.length() > MAX_LINE ? line.substring(0, MAX_LINE) + "…" : line;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, type, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}
