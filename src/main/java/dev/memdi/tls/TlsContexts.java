package dev.memdi.tls;

import dev.memdi.config.TlsSettings;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The TLS contexts for new connections. Nodes and clients have contexts of their own, so that a
 * client can't resume its session as a node.
 *
 * @param remoting for both sides of Pekko's remoting
 * @param linkServer for the side of a link that listens
 * @param linkClient for the side of a link that connects
 * @param clients for the clients of this node
 */
record TlsContexts(
    CertificateSet certificates,
    SSLContext remoting,
    SslContext linkServer,
    SslContext linkClient,
    SslContext clients) {
  static final String NEWEST = "TLSv1.3";

  private static final String OLDER = "TLSv1.2";

  /** The bits of the largest curve that BoringSSL accepts, P-384. */
  private static final int MAX_CURVE = 384;

  /** A client that has authenticated an hour ago shows its certificate again. */
  private static final long SESSION_SECONDS = 3600;

  /**
   * @param server what clients see in place of the node's own certificate
   */
  static TlsContexts of(
      CertificateSet certificates, Optional<CertificateSet> server, TlsSettings settings) {
    NodeTrust nodes = new NodeTrust(certificates.trust(), settings.nodeName());
    X509Certificate[] chain = certificates.chain().toArray(X509Certificate[]::new);
    ClientAuth auth =
        switch (settings.clientCertificates()) {
          case OFF -> ClientAuth.NONE;
          case ACCEPTED -> ClientAuth.OPTIONAL;
          case REQUIRED -> ClientAuth.REQUIRE;
        };
    SslProvider ofLinks = ofLinks(chain[0].getPublicKey());
    try {
      return new TlsContexts(
          certificates,
          remoting(certificates, nodes),
          SslContextBuilder.forServer(certificates.key(), chain)
              .sslProvider(ofLinks)
              .trustManager(nodes)
              .clientAuth(ClientAuth.REQUIRE)
              .protocols(NEWEST)
              .build(),
          SslContextBuilder.forClient()
              .sslProvider(ofLinks)
              .keyManager(certificates.key(), chain)
              .trustManager(nodes)
              .endpointIdentificationAlgorithm(null) // NodeTrust checks the name
              .protocols(NEWEST)
              .build(),
          server
              .map(other ->
                  SslContextBuilder.forServer(
                      new CertificateChoice(certificates, other, settings.nodeName())))
              .orElseGet(() -> SslContextBuilder.forServer(certificates.key(), chain))
              .sslProvider(SslProvider.JDK) // with BoringSSL, a half-closed client gets no answer
              .trustManager(certificates.trust())
              .clientAuth(auth)
              .protocols(NEWEST, OLDER)
              .sessionTimeout(SESSION_SECONDS)
              .build());
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM can't use the certificates", e);
    }
  }

  /** BoringSSL takes less CPU time, but accepts only the most common kinds of keys. */
  private static SslProvider ofLinks(PublicKey key) {
    boolean isCommon =
        key instanceof ECKey curve
            ? curve.getParams().getCurve().getField().getFieldSize() <= MAX_CURVE
            : key.getAlgorithm().equals("RSA");
    return isCommon && BoringSsl.UNAVAILABLE.isEmpty() ? SslProvider.OPENSSL : SslProvider.JDK;
  }

  private static SSLContext remoting(CertificateSet certificates, NodeTrust nodes)
      throws GeneralSecurityException, IOException {
    SSLContext context = SSLContext.getInstance(NEWEST);
    KeyManager[] own = keys(certificates.chain(), certificates.key());
    context.init(own, new TrustManager[] {nodes}, new SecureRandom());
    return context;
  }

  static KeyManager[] keys(List<X509Certificate> chain, PrivateKey key)
      throws GeneralSecurityException, IOException {
    char[] password = UUID.randomUUID().toString().toCharArray(); // it stays in memory
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("node", key, password, chain.toArray(X509Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    return keys.getKeyManagers();
  }
}
