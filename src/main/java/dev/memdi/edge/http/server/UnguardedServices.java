package dev.memdi.edge.http.server;

import dev.memdi.access.Access;
import dev.memdi.access.Caller;
import dev.memdi.access.HeaderAuthentication;
import dev.memdi.access.Origin;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.GuardedAdministration;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.routing.Routers;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.tls.ClientTls;
import io.netty.channel.Channel;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The node's services without checks of permissions. Routes get only {@link GuardedServices}.
 *
 * @param administration empty in a standalone registry, which is no node
 */
public record UnguardedServices(
    Routers routers,
    Optional<ClusterAdministration> administration,
    Access access,
    LiveSettings settings) {

  /** Identifies the callers of one connection. A failed authentication is a {@link Rejection}. */
  public HeaderAuthentication<GuardedServices> callersOf(Channel channel, Executor executor) {
    return callersOf(
        Origin.of("http", channel.remoteAddress()), ClientTls.userOf(channel), executor);
  }

  /** Like {@link #callersOf(Channel, Executor)}, for requests that another server has received. */
  public HeaderAuthentication<GuardedServices> callersOf(
      Origin origin, Optional<String> certifiedUser, Executor executor) {
    return new HeaderAuthentication<>(
        access,
        origin,
        certifiedUser,
        executor,
        new HeaderAuthentication.Edge<>(
            this::guardedFor,
            why -> new Rejection(Problem.unauthenticated(why)),
            why -> new Rejection(Problem.busy(why))));
  }

  private GuardedServices guardedFor(Caller caller) {
    return new GuardedServices(
        caller,
        routers.with(router -> new GuardedRouter(router, caller, access.audit(), settings::limits)),
        administration.map(it ->
            new GuardedAdministration(
                it, routers::keyspaces, caller, access.audit(), access::afterRecheck)),
        access.audit());
  }
}
