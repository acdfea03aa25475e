package dev.memdi.edge.http.server;

import dev.memdi.access.Access;
import dev.memdi.access.Origin;
import dev.memdi.access.SignIn;
import dev.memdi.api.Bytes;
import dev.memdi.edge.http.route.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The secret in an {@code Authorization} header: with a user's name (Basic, RFC 7617), or alone
 * (Bearer, RFC 6750). It is not a record, so that no log can show the secret.
 */
final class Credentials {
  private static final Pattern HEADER =
      Pattern.compile("(Basic|Bearer) +([A-Za-z0-9._~+/-]+=*)", Pattern.CASE_INSENSITIVE);

  private final Optional<String> user;
  private final Bytes secret;

  private Credentials(Optional<String> user, Bytes secret) {
    this.user = user;
    this.secret = secret;
  }

  /** Parses the value of the header; empty if it has another format. */
  static Optional<Credentials> parse(String header) {
    Matcher matcher = HEADER.matcher(header);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String token = matcher.group(2);
    return matcher.group(1).equalsIgnoreCase("Basic")
        ? basic(token)
        : Optional.of(new Credentials(Optional.empty(), Bytes.utf8(token)));
  }

  /**
   * A name has no colon, but a secret may have some. Both are UTF-8, as the node asks for; some
   * clients send Latin-1 all the same.
   */
  private static Optional<Credentials> basic(String token) {
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    String pair =
        Utf8.text(Bytes.wrap(bytes))
            .orElseGet(() -> new String(bytes, StandardCharsets.ISO_8859_1));
    int colon = pair.indexOf(':');
    return colon < 0
        ? Optional.empty()
        : Optional.of(
            new Credentials(
                Optional.of(pair.substring(0, colon)), Bytes.utf8(pair.substring(colon + 1))));
  }

  CompletionStage<SignIn> signIn(Access access, Origin origin) {
    return user.isPresent()
        ? access.signIn(origin, user.get(), secret)
        : access.signIn(origin, secret);
  }
}
