package dev.memdi.tls;

import dev.memdi.config.Settings;
import dev.memdi.tls.CertificatePaths.Entry;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A node's certificate with its key, and the CAs that it trusts.
 *
 * @param chain the node's certificate, and those between it and the CA
 */
record CertificateSet(
    List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
  private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String FOR_CLIENTS = "1.3.6.1.5.5.7.3.2";
  private static final String FOR_ANYTHING = "2.5.29.37.0";

  CertificateSet {
    chain = List.copyOf(chain);
    authorities = List.copyOf(authorities);
  }

  /** The names that a node's certificate must have. */
  record Need(Optional<String> host, String nodeName) {
    /**
     * A node that is found by DNS or a registry takes the IP address of its machine, which was
     * unknown when the certificate was made. Other nodes check only {@code nodeName}.
     */
    static Need of(Settings settings) {
      String host = settings.cluster().host();
      boolean changes =
          settings.cluster().discovery().findsOthers() && HostNames.address(host).isPresent();
      return new Need(changes ? Optional.empty() : Optional.of(host), settings.tls().nodeName());
    }
  }

  /** The files of a certificate, as they were read. */
  record Files(PemFile certificates, PemFile key, PemFile authorities) {}

  /** A set that was valid when it was read, and the paths that determine its expiry. */
  record Checked(CertificateSet set, CertificatePaths paths) {}

  /** Reads a node's own certificate, and checks that other nodes will accept it. */
  static Checked ofNode(Files files, Need need, Instant now) throws TlsFileException {
    Checked checked = read(files, List.of(), now);
    String path = files.certificates().path();
    X509Certificate own = checked.set().chain().getFirst();
    if (allows(own, FOR_SERVERS) && !allows(own, FOR_CLIENTS)) {
      throw new TlsFileException(
          path,
          "is for servers only, but nodes are also clients of each other: use it as"
              + " memdi.tls.server-cert-file, beside a certificate for the node");
    }
    checkNames(path, own, need);
    checked.set().checkIssuer(path, files.authorities().path());
    return checked;
  }

  /** Reads a certificate that only clients see. Any CA may have issued it. */
  static Checked ofServer(Files files, Instant now) throws TlsFileException {
    List<X509Certificate> usual = List.of(trustIn(null).getAcceptedIssuers());
    Checked checked = read(files, Entry.all(usual, "the JVM's trust store"), now);
    if (!allows(checked.set().chain().getFirst(), FOR_SERVERS)) {
      throw new TlsFileException(
          files.certificates().path(), "is not for servers: it lacks the usage serverAuth");
    }
    return checked;
  }

  private static Checked read(Files files, List<Entry> moreAuthorities, Instant now)
      throws TlsFileException {
    List<X509Certificate> chain = files.certificates().certificates();
    PrivateKey key = keyOf(chain.getFirst(), files.certificates(), files.key());
    List<X509Certificate> authorities = files.authorities().certificates();
    List<Entry> trusted = new ArrayList<>(Entry.all(authorities, files.authorities().path()));
    trusted.addAll(moreAuthorities);
    CertificatePaths paths =
        new CertificatePaths(Entry.all(chain, files.certificates().path()), trusted);
    return new Checked(new CertificateSet(paths.toShow(now), key, authorities), paths);
  }

  /** A certificate without extended key usages allows all. */
  private static boolean allows(X509Certificate certificate, String usage) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.contains(usage) || usages.contains(FOR_ANYTHING);
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** The private key in a file, which must be that of a certificate in another one. */
  static PrivateKey keyOf(X509Certificate certificate, PemFile certificates, PemFile key)
      throws TlsFileException {
    PrivateKey found = key.keyFor(certificate.getPublicKey());
    if (!areOfOnePair(found, certificate.getPublicKey())) {
      throw new TlsFileException(
          key.path(), "is not the key of the certificate in " + certificates.path());
    }
    return found;
  }

  private static boolean areOfOnePair(PrivateKey key, PublicKey publicKey) {
    if (key instanceof RSAKey one && publicKey instanceof RSAKey other) {
      return one.getModulus().equals(other.getModulus());
    }
    String algorithm =
        publicKey.getAlgorithm().equals("EC") ? "SHA256withECDSA" : publicKey.getAlgorithm();
    try {
      byte[] sample = new byte[32];
      new SecureRandom().nextBytes(sample);
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(sample);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(sample);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static void checkNames(String path, X509Certificate own, Need need)
      throws TlsFileException {
    String found = "; it is for " + HostNames.describe(own);
    if (!HostNames.dnsNames(own).contains(need.nodeName())) {
      throw new TlsFileException(
          path,
          "has no DNS name %s (memdi.tls.node-name), which every node needs"
                  .formatted(need.nodeName())
              + found);
    }
    if (need.host().isPresent() && !HostNames.include(own, need.host().get())) {
      throw new TlsFileException(
          path,
          "is not for the host %s (memdi.cluster.host), which clients and other nodes use"
                  .formatted(need.host().get())
              + found);
    }
  }

  /**
   * Checks the chain as other nodes with the same CAs will, both as a server's and as a client's.
   */
  private void checkIssuer(String path, String authoritiesPath) throws TlsFileException {
    X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
    try {
      trust().checkServerTrusted(shown, "UNKNOWN");
      trust().checkClientTrusted(shown, "UNKNOWN");
    } catch (CertificateException e) {
      throw new TlsFileException(
          path,
          "other nodes won't accept it by the CAs in %s: %s"
              .formatted(authoritiesPath, e.getMessage()));
    }
  }

  /** Trusts the certificates that the CAs have signed. */
  X509ExtendedTrustManager trust() {
    return trust(authorities);
  }

  static X509ExtendedTrustManager trust(List<X509Certificate> authorities) {
    try {
      KeyStore anchors = KeyStore.getInstance("PKCS12");
      anchors.load(null, null);
      for (int i = 0; i < authorities.size(); i++) {
        anchors.setCertificateEntry("ca-" + i, authorities.get(i));
      }
      return trustIn(anchors);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM can't check certificates", e);
    }
  }

  /**
   * @param anchors null for the CAs that the JVM trusts
   */
  private static X509ExtendedTrustManager trustIn(@Nullable KeyStore anchors) {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(anchors);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager trust) {
          return trust;
        }
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM can't check certificates", e);
    }
    throw new IllegalStateException("this JVM can't check certificates");
  }
}
