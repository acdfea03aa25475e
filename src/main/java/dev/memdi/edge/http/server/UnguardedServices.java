package dev.memdi.edge.http.server;

import dev.memdi.access.Access;
import dev.memdi.access.Caller;
import dev.memdi.admin.GuardedAdministration;
import dev.memdi.config.Limits;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Routers;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.function.Supplier;

/** The node's services without checks of rights. Routes get only {@link GuardedServices}. */
public record UnguardedServices(
    Routers routers, Administration administration, Access access, Supplier<Limits> limits) {

  GuardedServices guardedFor(Caller caller) {
    return new GuardedServices(
        caller,
        routers.with(router -> new GuardedRouter(router, caller, access.audit(), limits)),
        new GuardedAdministration(administration, routers::keyspaces, caller, access.audit()),
        access.audit());
  }
}
