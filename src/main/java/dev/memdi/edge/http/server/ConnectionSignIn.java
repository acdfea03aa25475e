package dev.memdi.edge.http.server;

import dev.memdi.access.Access;
import dev.memdi.access.Caller;
import dev.memdi.access.Origin;
import dev.memdi.access.SignIn;
import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.edge.http.route.HeaderLines;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.Utf8;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the caller of each request of a connection. Without an {@code Authorization} header,
 * the caller is the user in the client's certificate, or else anonymous. Earlier requests do not
 * count: a proxy may send those of many clients on one connection.
 */
public final class ConnectionSignIn {
  private static final String HEADER = "Authorization";

  private final UnguardedServices node;
  private final Origin origin;
  private final Optional<String> certifiedUser;
  private final Executor executor;
  private volatile @Nullable CompletableFuture<GuardedServices> anonymous;
  private volatile @Nullable Known last;

  /**
   * @param certifiedUser the user in the client's certificate
   * @param executor goes on with requests whose secret took long to check
   */
  public ConnectionSignIn(
      UnguardedServices node, Origin origin, Optional<String> certifiedUser, Executor executor) {
    this.node = node;
    this.origin = origin;
    this.certifiedUser = certifiedUser;
    this.executor = executor;
  }

  /**
   * A caller that needs no further check.
   *
   * @param user its user when it signed in. When the list of users changes, it may be another
   *     object, and the secret may no longer be valid.
   */
  private record Known(Bytes header, User user, CompletableFuture<GuardedServices> node) {
    Known(String header, GuardedServices node) {
      this(Bytes.utf8(header), node.caller().user(), CompletableFuture.completedFuture(node));
    }

    @SuppressWarnings("ReferenceEquality") // fast, and a needless sign-in does no harm
    boolean has(String other) {
      return MessageDigest.isEqual(header.array(), Bytes.utf8(other).array())
          && node.join().caller().user() == user;
    }
  }

  /** The node for the request's caller; fails with a {@link Rejection} if it can't sign in. */
  CompletionStage<GuardedServices> nodeFor(HttpRequest request) {
    Optional<String> header = HeaderLines.joined(request, HEADER);
    if (header.isEmpty()) {
      return anonymous();
    }
    Known known = last;
    if (known != null && known.has(header.get())) {
      return known.node();
    }
    return nobodySignsIn() ? anonymous() : signIn(header.get());
  }

  /**
   * Without users, the header is meant for another party, such as a proxy in front of this node.
   */
  private boolean nobodySignsIn() {
    return node.access().users().isEmpty()
        && node.access().anonymous(origin).user().grants().isUnlimited();
  }

  /** The node for requests without a secret. */
  CompletionStage<GuardedServices> anonymous() {
    CompletableFuture<GuardedServices> known = anonymous;
    if (known == null) {
      Caller caller = node.access().callerOf(origin, certifiedUser);
      known = CompletableFuture.completedFuture(node.guardedFor(caller));
      anonymous = known;
    }
    return known;
  }

  private CompletionStage<GuardedServices> signIn(String header) {
    Credentials credentials =
        Credentials.parse(header)
            .orElseThrow(() ->
                new Rejection(
                    Problem.unauthenticated("the Authorization header has no valid format")));
    CompletableFuture<SignIn> answer =
        credentials.signIn(node.access(), origin).toCompletableFuture();
    return answer.isDone()
        ? answer.thenApply(result -> accepted(header, result))
        : answer.thenApplyAsync(result -> accepted(header, result), executor);
  }

  private GuardedServices accepted(String header, SignIn result) {
    return switch (result) {
      case SignIn.Accepted(Caller caller) -> {
        GuardedServices guarded = node.guardedFor(caller);
        Known known = new Known(header, guarded);
        last = known.user().isAnonymous() ? null : known; // the user may just have been removed
        yield guarded;
      }
      case SignIn.Rejected(String why) -> throw new Rejection(Problem.unauthenticated(why));
      case SignIn.Busy(String why) -> throw new Rejection(Problem.busy(why));
    };
  }

  /**
   * The secret in an {@code Authorization} header: with a user's name (Basic, RFC 7617), or alone
   * (Bearer, RFC 6750). It is not a record, so that no log can show the secret.
   */
  private static final class Credentials {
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
}
