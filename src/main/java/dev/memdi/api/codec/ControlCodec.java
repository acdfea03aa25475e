package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ControlRequest.BlindSets;
import dev.memdi.api.codec.ControlRequest.CancelRead;
import dev.memdi.api.codec.ControlRequest.ChangeFreeze;
import dev.memdi.api.codec.ControlRequest.DropStaleLocks;
import dev.memdi.api.codec.ControlRequest.OpenSnapshots;
import dev.memdi.api.codec.ControlRequest.QueryFreeze;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link ControlRequest} as an otherwise useless form of its operation. Nodes of 0.6.0
 * send and read these forms. Every request passes here, so an ordinary one allocates nothing.
 */
public final class ControlCodec {
  private static final Operation.Exec OPEN_SNAPSHOTS = scriptWithoutWords(0, 0);
  private static final Operation.Check ALWAYS =
      new Operation.Check(new Key(Bytes.EMPTY), Condition.ALWAYS);
  private static final List<Operation.Check> BLIND_MARK = List.of(ALWAYS, ALWAYS);

  private ControlCodec() {}

  /** The write to put into a burst. The requests not named here are sent as their operations. */
  public static Operation.Write encode(Operation.Write write, @Nullable ControlRequest control) {
    return switch (control) {
      case ChangeFreeze(FreezeChange change) ->
          scriptWithoutWords(change.millis(), FreezeChange.KINDS.indexOf(change.kind()) + 1L);
      case OpenSnapshots open -> OPEN_SNAPSHOTS;
      case BlindSets sets -> exec(BLIND_MARK, ((Operation.Exec) write).steps().steps());
      case null, default -> write;
    };
  }

  /** The control request in an operation as it has arrived; null for an ordinary operation. */
  public static @Nullable ControlRequest decode(Operation operation) {
    if (operation instanceof Operation.Exec exec) {
      ControlRequest request = decode(exec.steps().checks(), exec.steps().steps());
      return !exec.needsRevisions() || request instanceof ChangeFreeze ? request : null;
    }
    if (operation instanceof Operation.Fetch(Bytes query) && query.isEmpty()) {
      return new QueryFreeze();
    }
    return operation instanceof Operation.GetMany(List<Key> keys) && keys.isEmpty()
        ? new CancelRead()
        : null;
  }

  private static @Nullable ControlRequest decode(List<Operation.Check> checks, List<Step> steps) {
    if (steps.size() == 1
        && steps.getFirst() instanceof Step.Script script
        && script.words().isEmpty()) {
      if (script.seed() > 0 && script.seed() <= FreezeChange.KINDS.size()) {
        FreezeChange.Kind kind = FreezeChange.KINDS.get((int) script.seed() - 1);
        return new ChangeFreeze(new FreezeChange(kind, script.epochMillis()));
      }
      return exec(checks, steps).equals(OPEN_SNAPSHOTS) ? new OpenSnapshots() : null;
    }
    if (checks.size() == 2 && checks.equals(BLIND_MARK) && BlindSets.allows(steps)) {
      return new BlindSets();
    }
    return steps.isEmpty() && checks.isEmpty() ? new DropStaleLocks() : null;
  }

  private static Operation.Exec scriptWithoutWords(long epochMillis, long seed) {
    return exec(List.of(), List.of(new Step.Script(List.of(), List.of(), 0, epochMillis, seed)));
  }

  private static Operation.Exec exec(List<Operation.Check> checks, List<Step> steps) {
    return new Operation.Exec(new Operation.Steps(checks, steps), false);
  }
}
