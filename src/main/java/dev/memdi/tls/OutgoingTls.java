package dev.memdi.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** TLS for a connection to a server that is no node. */
public final class OutgoingTls {
  private OutgoingTls() {}

  /**
   * Reads PEM files.
   *
   * @param authorities empty for the CAs that this machine trusts
   * @param key empty if it is in the file of the certificate
   */
  public static SSLContext of(
      Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key)
      throws IOException {
    try {
      KeyManager[] own = null;
      if (certificate.isPresent()) {
        PemFile file = PemFile.read(certificate.get());
        PemFile secret = PemFile.read(key.orElse(certificate.get()));
        List<X509Certificate> chain = file.certificates();
        own = TlsContexts.keys(chain, CertificateSet.keyOf(chain.getFirst(), file, secret));
      }
      TrustManager[] trust = authorities.isEmpty() ? null : trustOnly(authorities.get());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own, trust, null);
      return context;
    } catch (GeneralSecurityException | TlsFileException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Trusts the certificates in a PEM file, and no others. */
  public static TrustManager[] trustOnly(Path authorities) throws IOException {
    try {
      return new TrustManager[] {CertificateSet.trust(PemFile.read(authorities).certificates())};
    } catch (TlsFileException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
