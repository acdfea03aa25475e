package dev.memdi.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.NamedParameterSpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * Mutual TLS between nodes that share a secret. The secret is their Ed25519 key, and each trusts
 * only a peer with the same public key. TLS proves that the peer has the private key too. So
 * issuers, dates and names play no part.
 */
final class SecretTls implements X509TrustManager {
  private final PublicKey own;

  SecretTls(PublicKey own) {
    this.own = own;
  }

  static SSLContext context(byte[] privateKey) {
    try {
      KeyPair keys = keys(privateKey);
      SSLContext context = SSLContext.getInstance(TlsContexts.NEWEST);
      context.init(keyManagers(keys), new TrustManager[] {new SecretTls(keys.getPublic())}, null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM can't use TLS with Ed25519", e);
    }
  }

  static KeyManager[] keyManagers(KeyPair keys) throws GeneralSecurityException, IOException {
    var template =
        new CertificateWriter.Template(
            CertificateWriter.Use.NODE,
            new X500Principal("CN=memdi cluster secret"),
            List.of(),
            Instant.EPOCH,
            Instant.parse("9999-12-31T23:59:59Z"));
    var issued = CertificateWriter.signedBy(CertificateWriter.selfSigned(template), template, keys);
    return TlsContexts.keys(List.of(issued.certificate()), keys.getPrivate());
  }

  /** Only the JDK's generator computes a public key. Its random bytes are the private key. */
  static KeyPair keys(byte[] privateKey) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
    generator.initialize(
        NamedParameterSpec.ED25519,
        new SecureRandom() {
          @Override
          public void nextBytes(byte[] bytes) {
            System.arraycopy(privateKey, 0, bytes, 0, bytes.length);
          }
        });
    return generator.generateKeyPair();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (!Arrays.equals(chain[0].getPublicKey().getEncoded(), own.getEncoded())) {
      throw new CertificateException("the other node does not have this node's secret");
    }
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
