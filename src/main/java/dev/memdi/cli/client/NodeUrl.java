package dev.memdi.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.MalformedURLException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Parses the HTTP address of a node from the command line, and explains failed requests to it. */
public final class NodeUrl {
  private static final Pattern USER = Pattern.compile("^([A-Za-z]+://)([^/?#]*)@");

  private NodeUrl() {}

  /**
   * Parses {@code text} and leaves out the user in it, since messages show the result. Throws a
   * {@link ParameterException} if it is not the address of a node.
   */
  static URI of(String text, String option, CommandSpec spec) {
    try {
      var _ = new URI(text); // with its user
      var _ = user(text).map(NodeUrl::decode);
      URI url = new URI(USER.matcher(text).replaceFirst("$1"));
      boolean path =
          url.getPath() != null && !url.getPath().isEmpty() && !url.getPath().equals("/");
      if (isHttp(url.getScheme()) && isAddress(url.toURL()) && !path) {
        return url.resolve("/");
      }
    } catch (URISyntaxException | MalformedURLException | IllegalArgumentException e) {
      // reported below
    }
    throw new ParameterException(
        spec.commandLine(),
        "%s %s: expected the address of a node, such as http://127.0.0.1:3001"
            .formatted(option, text.replaceFirst("^([A-Za-z]+://)?.*@", "$1…@")));
  }

  /**
   * The user in a URL, percent-encoded, with its secret if that is there: {@code shop:secret}.
   * {@link URI} does not find it if the host's name has an underscore.
   */
  static Optional<String> user(String url) {
    Matcher user = USER.matcher(url);
    return user.find() ? Optional.of(user.group(2)) : Optional.empty();
  }

  /** Decodes a part of a URL; a plus is a plus, unlike in a form. */
  public static String decode(String part) {
    return URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
  }

  private static boolean isHttp(@Nullable String scheme) {
    return "http".equalsIgnoreCase(scheme) || "https".equalsIgnoreCase(scheme);
  }

  /** Uses a URL, because a URI has no host if its name has an underscore, as in Docker Compose. */
  private static boolean isAddress(URL url) {
    return !url.getHost().isEmpty() && url.getPort() <= 65535;
  }

  /** Describes a failed request in plain text. */
  public static String reason(Exception e) {
    String message = String.valueOf(e.getMessage());
    return switch (e) {
      case ConnectException refused -> "cannot connect: " + message;
      case UnknownHostException unknown -> "unknown host: " + message;
      case SocketTimeoutException late -> "no answer in time: " + message;
      case SSLException _ when message.contains("unrecognized SSL message") ->
          "this port does not use TLS: name a node's HTTP port with http://";
      case SSLException _ when message.matches(".*fatal alert: .*(certificate|unknown_ca).*") ->
          "the node needs a valid client certificate from its CA: set %s and %s (%s)"
              .formatted(ClusterTls.CERTIFICATE, ClusterTls.KEY, message);
      case SSLException unsure ->
          "no secure connection: %s; set %s to the certificate of the cluster's CA"
              .formatted(message, ClusterTls.CA);
      case FileNotFoundException none -> "not found: " + message;
      case NodeClient.RefusedException refused -> message;
      case IOException _
          when message.matches("(Error writing|Broken pipe).*") -> // TLS 1.3 refuses late
          "the node closed the connection; if it needs a client certificate, set %s and %s"
              .formatted(ClusterTls.CERTIFICATE, ClusterTls.KEY);
      case IOException other ->
          message.equals("Premature EOF") ? "the answer was cut short" : message;
      default -> message;
    };
  }
}
