package dev.memdi.tls;

import dev.memdi.config.TlsSettings;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the user that a client's certificate is for. */
final class CertifiedUser {
  private static final Logger LOG = LoggerFactory.getLogger(CertifiedUser.class);

  private CertifiedUser() {}

  /**
   * The certificate's CN or URI, as the settings say. Empty if it has none or several, or if the
   * certificate is that of a node. The other part never counts: a CA may check only one of them.
   *
   * @param certificate was signed by a CA that this node trusts
   */
  static Optional<String> of(X509Certificate certificate, TlsSettings settings) {
    try {
      certificate.checkValidity(); // a resumed session does not check it again
      List<?> names =
          switch (settings.clientUser()) {
            case CN -> commonNames(certificate);
            case URI -> HostNames.uris(certificate);
          };
      return names.size() == 1
              && names.getFirst() instanceof String name
              && !name.isEmpty()
              && !HostNames.dnsNames(certificate).contains(settings.nodeName())
          ? Optional.of(name)
          : Optional.empty();
    } catch (CertificateExpiredException | CertificateNotYetValidException | NamingException e) {
      LOG.debug("a client's certificate names no user", e);
      return Optional.empty();
    }
  }

  private static List<Object> commonNames(X509Certificate certificate) throws NamingException {
    List<Object> names = new ArrayList<>();
    for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
      Attribute attribute = part.toAttributes().get("CN");
      for (int i = 0; attribute != null && i < attribute.size(); i++) {
        names.add(attribute.get(i));
      }
    }
    return names;
  }
}
