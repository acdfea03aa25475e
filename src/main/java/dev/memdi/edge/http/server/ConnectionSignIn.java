package dev.memdi.edge.http.server;

import dev.memdi.access.HeaderSignIn;
import dev.memdi.access.Origin;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.edge.http.route.HeaderLines;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.Rejection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Identifies the caller of each request of a connection, as {@link HeaderSignIn} describes. */
public final class ConnectionSignIn {
  private final HeaderSignIn<GuardedServices> callers;

  public ConnectionSignIn(
      UnguardedServices node, Origin origin, Optional<String> certifiedUser, Executor executor) {
    HeaderSignIn.Edge<GuardedServices> edge =
        new HeaderSignIn.Edge<>(
            node::guardedFor,
            why -> new Rejection(Problem.unauthenticated(why)),
            why -> new Rejection(Problem.busy(why)));
    this.callers = new HeaderSignIn<>(node.access(), origin, certifiedUser, executor, edge);
  }

  /** The node for the request's caller; fails with a {@link Rejection} if it can't sign in. */
  CompletionStage<GuardedServices> nodeFor(HttpRequest request) {
    return callers.nodeFor(HeaderLines.joined(request, "Authorization"));
  }

  /** The node for requests without a secret. */
  CompletionStage<GuardedServices> anonymous() {
    return callers.anonymous();
  }
}
