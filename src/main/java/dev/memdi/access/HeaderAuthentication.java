package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the caller of each request of a connection. Without an {@code Authorization} header,
 * the caller is the user in the client's certificate, or else anonymous. Earlier requests do not
 * count: a proxy may send those of many clients on one connection.
 *
 * @param <T> the node as one caller may use it
 */
public final class HeaderAuthentication<T> {
  private static final Pattern HEADER =
      Pattern.compile("(Basic|Bearer) +([A-Za-z0-9._~+/-]+=*)", Pattern.CASE_INSENSITIVE);

  private final Access access;
  private final Origin origin;
  private final Optional<String> certifiedUser;
  private final Executor executor;
  private final Edge<T> edge;
  private volatile @Nullable CompletableFuture<T> anonymous;
  private volatile @Nullable Known<T> last;

  /** What an edge makes of a caller, and its errors for a failed authentication. */
  public record Edge<T>(
      Function<Caller, T> guarded,
      Function<String, RuntimeException> rejected,
      Function<String, RuntimeException> busy) {}

  /**
   * @param certifiedUser the user in the client's certificate
   * @param executor resumes requests whose secret took long to check
   */
  public HeaderAuthentication(
      Access access,
      Origin origin,
      Optional<String> certifiedUser,
      Executor executor,
      Edge<T> edge) {
    this.access = access;
    this.origin = origin;
    this.certifiedUser = certifiedUser;
    this.executor = executor;
    this.edge = edge;
  }

  /**
   * A caller that needs no further check.
   *
   * @param user its user when it authenticated. When the list of users changes, it may be another
   *     object, and the secret may no longer be valid.
   */
  private record Known<T>(Bytes header, Caller caller, User user, CompletableFuture<T> node) {
    @SuppressWarnings("ReferenceEquality") // fast, and a needless authentication does no harm
    boolean has(String other) {
      return MessageDigest.isEqual(header.array(), Bytes.utf8(other).array())
          && caller.user() == user;
    }
  }

  /** Like {@link #nodeFor(Optional)}. A request that needs the cluster's users waits for them. */
  public CompletionStage<T> nodeFor(Optional<String> header, Need need) {
    if (access.isWaiting()) {
      User anybody = access.anonymous(origin).user();
      if (anybody.isWaiting() && !need.isMetBy(anybody)) {
        return access.afterWaiting().thenComposeAsync(_ -> nodeFor(header), executor);
      }
    }
    return nodeFor(header);
  }

  /** The node for the request's caller. Throws the edge's error, or fails with it. */
  public CompletionStage<T> nodeFor(Optional<String> header) {
    if (header.isEmpty()) {
      return anonymous();
    }
    Known<T> known = last;
    if (known != null && known.has(header.get())) {
      return known.node();
    }
    List<User> users = access.users();
    return users.isEmpty() && ignoresHeader() ? anonymous() : authenticate(header.get(), users);
  }

  /**
   * Without users, the header is meant for another party, such as a proxy in front of this node.
   */
  private boolean ignoresHeader() {
    User anybody = access.anonymous(origin).user();
    return anybody.grants().isUnlimited() || anybody.isWaiting();
  }

  /** The node for requests without a secret. */
  public CompletionStage<T> anonymous() {
    CompletableFuture<T> known = anonymous;
    if (known == null) {
      Caller caller = access.callerOf(origin, certifiedUser);
      known = CompletableFuture.completedFuture(edge.guarded().apply(caller));
      anonymous = known;
    }
    return known;
  }

  private CompletionStage<T> authenticate(String header, List<User> before) {
    CompletableFuture<Authentication> answer = check(header).toCompletableFuture();
    return answer.isDone()
        ? answer.thenApply(result -> accepted(header, before, result))
        : answer.thenApplyAsync(result -> accepted(header, before, result), executor);
  }

  /**
   * Remembers the header only if its user has not changed since {@code before} the check. Otherwise
   * a password that was removed meanwhile would stay valid on this connection.
   */
  @SuppressWarnings("ReferenceEquality") // a changed user is another object, but may be equal
  private T accepted(String header, List<User> before, Authentication result) {
    return switch (result) {
      case Authentication.Accepted(Caller caller) -> {
        T guarded = edge.guarded().apply(caller);
        Known<T> known =
            new Known<>(
                Bytes.utf8(header),
                caller,
                caller.user(),
                CompletableFuture.completedFuture(guarded));
        last = before.stream().anyMatch(user -> user == known.user()) ? known : null;
        yield guarded;
      }
      case Authentication.Rejected(String why) -> throw edge.rejected().apply(why);
      case Authentication.Busy(String why) -> throw edge.busy().apply(why);
    };
  }

  /**
   * Checks the secret in an {@code Authorization} header: with a user's name (Basic, RFC 7617), or
   * alone (Bearer, RFC 6750).
   */
  private CompletionStage<Authentication> check(String header) {
    Matcher matcher = HEADER.matcher(header);
    if (!matcher.matches()) {
      throw malformed();
    }
    String token = matcher.group(2);
    return matcher.group(1).equalsIgnoreCase("Basic")
        ? checkBasic(token)
        : access.authenticate(origin, Bytes.utf8(token));
  }

  /**
   * A password may have colons, so a name can be a URI only before a generated secret. Both are
   * UTF-8, as the node asks for; some clients send Latin-1 all the same.
   */
  private CompletionStage<Authentication> checkBasic(String token) {
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(token);
    } catch (IllegalArgumentException _) {
      throw malformed();
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean isUtf8 = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
    String pair = isUtf8 ? text : new String(bytes, StandardCharsets.ISO_8859_1);
    int last = pair.lastIndexOf(':');
    boolean isOfUri =
        pair.startsWith("://", pair.indexOf(':'))
            && Secrets.isGenerated(Bytes.utf8(pair.substring(last + 1)));
    int colon = isOfUri ? last : pair.indexOf(':');
    if (colon < 0) {
      throw malformed();
    }
    return access.authenticate(
        origin, pair.substring(0, colon), Bytes.utf8(pair.substring(colon + 1)));
  }

  private RuntimeException malformed() {
    return edge.rejected().apply("the Authorization header has no valid format");
  }
}
