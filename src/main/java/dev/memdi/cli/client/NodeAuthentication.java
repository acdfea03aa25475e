package dev.memdi.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.HttpURLConnection;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * How a command authenticates at a node: as the user in the node's URL, or as the one in the
 * environment. It is not a record, so that no message can show the secret.
 */
public final class NodeAuthentication {
  static final String USER = "MEMDI_USER";
  public static final String SECRET = "MEMDI_SECRET";

  /** For the help of each command that takes a URL. */
  public static final String HELP =
      "If the cluster has users, set MEMDI_USER and MEMDI_SECRET in the environment. A generated"
          + " secret needs no MEMDI_USER. The URL may name the user too (USER@HOST),"
          + " and even the secret (USER:SECRET@HOST), but then everyone on this machine"
          + " can read it in the list of processes.";

  /** Sends no credentials. */
  static final NodeAuthentication NONE = new NodeAuthentication("");

  private static final String GENERATED = "[A-Za-z0-9._~+/-]+=*";

  private final String authorization;

  private NodeAuthentication(String authorization) {
    this.authorization = authorization;
  }

  /**
   * Throws a {@link ParameterException} if only a part is given.
   *
   * @param user from the URL, as in {@link NodeUrl#user}
   */
  static NodeAuthentication of(
      Optional<String> user, Map<String, String> environment, CommandSpec spec) {
    if (user.isPresent() && user.get().contains(":")) {
      int colon = user.get().indexOf(':');
      return basic(
          NodeUrl.decode(user.get().substring(0, colon)),
          NodeUrl.decode(user.get().substring(colon + 1)));
    }
    Optional<String> name =
        user.map(NodeUrl::decode).or(() -> Optional.ofNullable(environment.get(USER)));
    String secret = environment.getOrDefault(SECRET, "");
    if (name.isPresent()) {
      if (secret.isEmpty()) {
        throw usageError(
            spec, "there is a user, but no secret: set MEMDI_SECRET in the environment");
      }
      return basic(name.get(), secret);
    }
    if (secret.isEmpty()) {
      return NONE;
    }
    if (!secret.matches(GENERATED)) {
      throw usageError(spec, "MEMDI_SECRET is not a generated secret: set MEMDI_USER as well");
    }
    return new NodeAuthentication("Bearer " + secret);
  }

  private static ParameterException usageError(CommandSpec spec, String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  static NodeAuthentication basic(String user, String secret) {
    byte[] pair = (user + ":" + secret).getBytes(UTF_8);
    return new NodeAuthentication("Basic " + Base64.getEncoder().encodeToString(pair));
  }

  /** Signs the request in. It follows no redirect then, which could lead to another host. */
  void addTo(HttpURLConnection connection) {
    if (!authorization.isEmpty()) {
      connection.setRequestProperty("Authorization", authorization);
      connection.setInstanceFollowRedirects(false);
    }
  }

  /** Returns the advice for a 401 response. */
  String advice() {
    return authorization.isEmpty()
        ? "the cluster has users: set MEMDI_USER and MEMDI_SECRET in the environment"
        : "the user or the secret is wrong: check MEMDI_USER and MEMDI_SECRET in the environment,"
            + " and the user in the URL";
  }

  /** Whether requests have the permissions of the user {@code default}. */
  public boolean isDefault() {
    return authorization.isEmpty()
        || (authorization.startsWith("Basic ")
            && new String(
                    Base64.getDecoder().decode(authorization.substring("Basic ".length())), UTF_8)
                .startsWith("default:"));
  }
}
