package dev.memdi.command.control;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.control.ControlRequest.CancelRead;
import dev.memdi.command.control.ControlRequest.ChangeFreeze;
import dev.memdi.command.control.ControlRequest.DropStaleLocks;
import dev.memdi.command.control.ControlRequest.OpenSnapshots;
import dev.memdi.command.control.ControlRequest.QueryFreeze;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes each {@link ControlRequest}, and the mark of blind sets, as an otherwise useless form of
 * an {@link Operation}. Released nodes send these forms, so they must not change. Do not add one: a
 * new meaning gets its own tag, behind a {@link Feature}.
 *
 * <p>Every request is decoded, so the methods allocate nothing for an ordinary operation.
 */
public final class ControlCodec {
  private static final Operation.Exec OPEN_SNAPSHOTS =
      exec(List.of(), List.of(new Step.Script(List.of(), List.of(), 0, 0, 0)));
  private static final Operation.Check ALWAYS =
      new Operation.Check(new Key(Bytes.EMPTY), Condition.ALWAYS);
  private static final List<Operation.Check> BLIND_MARK = List.of(ALWAYS, ALWAYS);

  private ControlCodec() {}

  static Operation encode(ControlRequest request) {
    return switch (request) {
      case ChangeFreeze(FreezeChange change) -> change.request();
      case OpenSnapshots _ -> OPEN_SNAPSHOTS;
      case DropStaleLocks _ -> exec(List.of(), List.of());
      case QueryFreeze _ -> Freeze.QUESTION;
      case CancelRead _ -> NumberedRead.WITHDRAWAL;
    };
  }

  /** Returns the control request that an operation carries, or null for an ordinary operation. */
  public static @Nullable ControlRequest decode(Operation operation) {
    if (operation instanceof Operation.Exec exec) {
      ControlRequest request = decodeSteps(exec.steps());
      return !exec.needsRevisions() || request instanceof ChangeFreeze ? request : null;
    }
    if (operation instanceof Operation.Fetch(Bytes query) && query.isEmpty()) {
      return new QueryFreeze();
    }
    return operation instanceof Operation.GetMany(List<Key> keys) && keys.isEmpty()
        ? new CancelRead()
        : null;
  }

  /** Returns the control request that steps would carry in an {@link Operation.Exec}, or null. */
  public static @Nullable ControlRequest decodeSteps(Operation.Steps all) {
    List<Step> steps = all.steps();
    if (steps.size() == 1
        && steps.getFirst() instanceof Step.Script script
        && script.words().isEmpty()) {
      return all.equals(OPEN_SNAPSHOTS.steps())
          ? new OpenSnapshots()
          : FreezeChange.of(new Operation.Exec(all, false)).map(ChangeFreeze::new).orElse(null);
    }
    return steps.isEmpty() && all.checks().isEmpty() ? new DropStaleLocks() : null;
  }

  /** Whether all steps are sets without a TTL or a condition, whose effects depend on no data. */
  public static boolean canBeBlind(List<Step> steps) {
    for (int i = 0; i < steps.size(); i++) {
      if (!(steps.get(i) instanceof Step.Make(Operation.Set set)
          && set.expiry() instanceof Expiry.Never
          && set.condition() instanceof Condition.Always)) {
        return false;
      }
    }
    return !steps.isEmpty();
  }

  /**
   * Lets a coordinator commit these sets without reading their keys, so that the results report
   * only success.
   */
  public static Operation.Exec markBlind(List<Step> sets) {
    return exec(BLIND_MARK, sets);
  }

  public static boolean isBlind(Operation.Exec exec) {
    List<Operation.Check> checks = exec.steps().checks();
    return checks.size() == 2
        && checks.getFirst().equals(ALWAYS)
        && checks.getLast().equals(ALWAYS)
        && !exec.needsRevisions()
        && canBeBlind(exec.steps().steps());
  }

  private static Operation.Exec exec(List<Operation.Check> checks, List<Step> steps) {
    return new Operation.Exec(new Operation.Steps(checks, steps), false);
  }
}
