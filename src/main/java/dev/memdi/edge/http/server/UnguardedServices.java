package dev.memdi.edge.http.server;

import dev.memdi.access.Access;
import dev.memdi.access.Caller;
import dev.memdi.admin.GuardedAdministration;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Routers;
import dev.memdi.routing.guard.GuardedRouter;

/**
 * All that the node can do. Routes don't get it: they reach the node through a {@link
 * GuardedServices}.
 *
 * @param answerBytes limits the answer to a scan
 */
public record UnguardedServices(
    Routers routers, Administration administration, Access access, long answerBytes) {

  GuardedServices guardedFor(Caller caller) {
    return new GuardedServices(
        caller,
        GuardedRouter.all(routers, caller, access.audit(), answerBytes),
        new GuardedAdministration(administration, routers::keyspaces, caller, access.audit()),
        access.audit());
  }
}
