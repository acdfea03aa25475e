package dev.memdi.routing.guard;

import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import java.util.List;

/** Puts the caller's rights into each script of a request, whatever rights it came with. */
final class ScriptGuard {
  private ScriptGuard() {}

  static Request withRights(Request request, KeyRights rights) {
    if (request.operation() instanceof Operation.Steps steps && hasScript(steps.steps())) {
      return request.of(withRights(steps, rights));
    }
    return request.operation() instanceof Operation.Exec(var steps, boolean needsRevisions)
            && hasScript(steps.steps())
        ? request.of(new Operation.Exec(withRights(steps, rights), needsRevisions))
        : request;
  }

  private static boolean hasScript(List<Step> steps) {
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Step.Script) {
        return true;
      }
    }
    return false;
  }

  private static Operation.Steps withRights(Operation.Steps steps, KeyRights rights) {
    Step.Script.Allowed allowed = rights.allowed();
    return new Operation.Steps(
        steps.checks(),
        steps.steps().stream()
            .map(step -> step instanceof Step.Script script ? script.with(allowed) : step)
            .toList());
  }
}
