package dev.memdi.tls;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The DNS names, IP addresses and URIs that a certificate is for. */
final class HostNames {
  private static final int DNS_NAME = 2;
  private static final int URI_NAME = 6;
  private static final int IP_ADDRESS = 7;

  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?[A-Za-z0-9_]([A-Za-z0-9_-]*)(\\.[A-Za-z0-9_][A-Za-z0-9_-]*)*");

  private HostNames() {}

  /** Whether {@code text} is a DNS name. Its first part may be {@code *}. */
  static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** The address that {@code text} is, if it is no name. Never asks the name service. */
  static Optional<InetAddress> address(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** The DNS names of a certificate, in lower case. Its subject does not count. */
  static List<String> dnsNames(X509Certificate certificate) {
    return names(certificate, DNS_NAME).stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .toList();
  }

  static List<String> uris(X509Certificate certificate) {
    return names(certificate, URI_NAME);
  }

  private static List<String> names(X509Certificate certificate, int type) {
    List<String> found = new ArrayList<>();
    try {
      var names = certificate.getSubjectAlternativeNames();
      for (List<?> name : names == null ? List.<List<?>>of() : names) {
        if (name.getFirst().equals(type)) {
          found.add((String) name.get(1));
        }
      }
    } catch (CertificateParsingException e) {
      return List.of();
    }
    return found;
  }

  /** Whether the certificate is for that host; {@code *.example.com} is for one label more. */
  static boolean include(X509Certificate certificate, String host) {
    Optional<InetAddress> address = address(host);
    if (address.isPresent()) {
      return names(certificate, IP_ADDRESS).stream()
          .anyMatch(other -> address(other).equals(address));
    }
    String name = host.toLowerCase(Locale.ROOT);
    int dot = name.indexOf('.');
    List<String> names = dnsNames(certificate);
    return names.contains(name) || (dot > 0 && names.contains("*" + name.substring(dot)));
  }

  /** The hosts of a certificate, for messages. */
  static String describe(X509Certificate certificate) {
    List<String> all = new ArrayList<>(dnsNames(certificate));
    all.addAll(names(certificate, IP_ADDRESS));
    return all.isEmpty() ? "no host" : String.join(", ", all);
  }
}
