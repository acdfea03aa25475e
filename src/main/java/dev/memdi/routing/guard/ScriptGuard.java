package dev.memdi.routing.guard;

import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.ReportDetailCodec;
import java.util.List;
import java.util.Objects;

/** Replaces the permissions in each script of a request with those of the caller. */
final class ScriptGuard {
  private ScriptGuard() {}

  static boolean hasScript(Operation operation) {
    return (operation instanceof Operation.Steps steps && hasScript(steps.steps()))
        || (operation instanceof Operation.Exec exec && hasScript(exec.steps().steps()));
  }

  static Operation withPermissions(Operation operation, Step.Script.Allowed allowed) {
    return switch (operation) {
      case Operation.Steps steps -> eachWith(steps, allowed);
      case Operation.Exec(var steps, boolean needsRevisions) when !allHave(steps, allowed) ->
          new Operation.Exec(eachWith(steps, allowed), needsRevisions);
      default -> operation;
    };
  }

  private static boolean hasScript(List<Step> steps) {
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Step.Script) {
        return true;
      }
    }
    return false;
  }

  private static boolean allHave(Operation.Steps steps, Step.Script.Allowed allowed) {
    for (Step step : steps.steps()) {
      if (step instanceof Step.Script script && !Objects.equals(script.allowed(), allowed)) {
        return false;
      }
    }
    return true;
  }

  private static Operation.Steps eachWith(Operation.Steps steps, Step.Script.Allowed allowed) {
    return new Operation.Steps(
        steps.checks(),
        steps.steps().stream()
            .map(step ->
                step instanceof Step.Script script
                    ? ReportDetailCodec.withPermissions(script, allowed)
                    : step)
            .toList());
  }
}
