package dev.memdi.edge.grpc.server;

import dev.memdi.access.Access;
import dev.memdi.access.Caller;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.GuardedAdministration;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Routers;
import dev.memdi.routing.guard.GuardedRouter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.Executor;

/**
 * The node's services without checks of permissions. Handlers get only the {@link Guarded} ones.
 */
public record GrpcBackend(
    LiveSettings settings,
    Routers routers,
    ClusterAdministration administration,
    Access access,
    MeterRegistry meters,
    ClientMemory memory,
    Executor executor) {
  /** Space in a message for the longest key and for small fields. */
  private static final int BESIDE_VALUES = 128 * 1024;

  /** The node as one caller may use it. */
  record Guarded(Caller caller, Routers routers, ClusterAdministration administration) {}

  Guarded guardedFor(Caller caller) {
    return new Guarded(
        caller,
        routers.with(router -> new GuardedRouter(router, caller, access.audit(), settings::limits)),
        new GuardedAdministration(
            administration, routers::keyspaces, caller, access.audit(), access::afterRecheck));
  }

  /**
   * The maximum number of bytes that a client may send in one call, and leave unread on one
   * connection.
   */
  long largestMessage() {
    return settings.get().limits().message() + BESIDE_VALUES;
  }
}
