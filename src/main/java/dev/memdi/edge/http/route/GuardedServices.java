package dev.memdi.edge.http.route;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.Need;
import dev.memdi.access.User;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Refusal;
import dev.memdi.routing.Routers;
import java.util.Optional;

/**
 * The node as one caller may use it.
 *
 * @param cluster empty in a standalone registry, whose routes do not need it
 */
public record GuardedServices(
    Caller caller, Routers routers, Optional<ClusterAdministration> cluster, AuditLog audit) {

  public ClusterAdministration administration() {
    return cluster.orElseThrow();
  }

  /** Rejects the caller if it may do nothing of what the route does. */
  public void admitTo(Route route) {
    admitTo(route, caller.user().isWaiting() ? route.needsAtStart() : route.needs());
  }

  /** Rejects the caller unless it has a permission that this request needs beyond its route's. */
  public void admitTo(Route route, Need needs) {
    User user = caller.user();
    if (!user.grants().isUnlimited() && !needs.isMetBy(user)) {
      String request = route.method().value() + " " + route.template();
      throw new Rejection(problem(needs.deny(caller, user, request, audit)));
    }
  }

  /** The problem for a refusal. A denied anonymous caller is asked to authenticate. */
  public Problem problem(Refusal refusal) {
    Problem problem = Problem.of(refusal);
    return problem.type() == ProblemType.DENIED && caller.user().isAnonymous()
        ? Problem.unauthenticated(problem.detail())
        : problem;
  }
}
