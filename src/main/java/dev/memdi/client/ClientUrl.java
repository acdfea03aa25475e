package dev.memdi.client;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The user and the seed nodes of a client: {@code memdi://user:secret@host:port,host:port}, or
 * {@code memdis} for TLS. Special characters of the user and the secret are percent-encoded.
 *
 * @param user empty if the client does not authenticate
 */
record ClientUrl(boolean tls, String user, String secret, List<NodeAddress> seeds) {
  private static final String PLAIN = "memdi://";
  private static final String TLS = "memdis://";
  private static final int USUAL_PORT = 6379;

  /**
   * Parses a URL, or throws {@link IllegalArgumentException}. The error quotes nothing of the text:
   * if an {@code @} is missing, the secret stands where a host or a port should.
   */
  static ClientUrl parse(String text) {
    boolean tls = text.startsWith(TLS);
    if (!tls && !text.startsWith(PLAIN)) {
      throw new IllegalArgumentException(
          "a URL of memdi is memdi://host:port, or memdis://host:port for TLS");
    }
    String rest = text.substring(tls ? TLS.length() : PLAIN.length());
    int at = rest.lastIndexOf('@');
    String authentication = at < 0 ? "" : rest.substring(0, at);
    int colon = authentication.indexOf(':');
    if (at >= 0 && colon < 0) {
      throw new IllegalArgumentException("expected user:secret before the @ of the URL");
    }
    List<NodeAddress> seeds = new ArrayList<>();
    for (String seed : rest.substring(at + 1).split(",", -1)) {
      seeds.add(address(seed));
    }
    String user = at < 0 ? "" : decoded(authentication.substring(0, colon));
    return new ClientUrl(
        tls,
        at >= 0 && user.isEmpty() ? "default" : user,
        at < 0 ? "" : decoded(authentication.substring(colon + 1)),
        List.copyOf(seeds));
  }

  private static NodeAddress address(String text) {
    int colon = text.lastIndexOf(':');
    boolean hasPort = colon > text.lastIndexOf(']');
    String host = hasPort ? text.substring(0, colon) : text;
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw new IllegalArgumentException("an IPv6 address in the URL needs brackets");
    }
    if (host.isEmpty() || host.chars().anyMatch(c -> c <= ' ' || c == '/' || c == '?')) {
      throw new IllegalArgumentException("expected host:port in the URL");
    }
    return new NodeAddress(host, hasPort ? port(text.substring(colon + 1)) : USUAL_PORT);
  }

  private static int port(String digits) {
    int port = digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : 0;
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "a port in the URL is not from 1 to 65535; a user and a secret end with an @");
    }
    return port;
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) { // it quotes the text
      throw new IllegalArgumentException(
          "the user or the secret in the URL has a % that is not written as %25");
    }
  }

  /** The URL without the secret. */
  @Override
  public String toString() {
    return (tls ? TLS : PLAIN) + (user.isEmpty() ? "" : user + "@") + seeds;
  }
}
