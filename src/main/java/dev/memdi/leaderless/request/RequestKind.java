package dev.memdi.leaderless.request;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;

/** The path that a request takes through the {@link Coordinator}. */
enum RequestKind {
  /** Pipelined steps, of which some are conditional. {@link MixedSteps} splits them. */
  MIXED_STEPS,
  /** A write that depends on what its keys hold. The sequencer orders it. */
  CONDITIONAL,
  /** A request with linearizable reads of keys. The sequencer confirms that none is outdated. */
  LINEARIZABLE_READ,
  /** A linearizable list or count, which is refused. */
  LINEARIZABLE_SCAN,
  /** A request that reads named keys, from as many replicas as its consistency demands. */
  KEY_READ,
  /** A plain write, or a scan. One replica executes it. */
  PLAIN;

  static RequestKind of(Request request) {
    Operation operation = request.operation();
    if (needsSequencer(operation)) {
      boolean isPipeline =
          operation instanceof Operation.Steps all
              && !all.isTransaction()
              && all.steps().size() > 1;
      return isPipeline ? MIXED_STEPS : CONDITIONAL;
    }
    if (request.consistency() == Consistency.LINEARIZABLE) {
      if (!RequestKeys.linearizable(operation).isEmpty()) {
        return LINEARIZABLE_READ;
      } else if (operation instanceof Operation.Read) {
        return LINEARIZABLE_SCAN;
      }
    }
    return RequestKeys.read(operation).isEmpty() ? PLAIN : KEY_READ;
  }

  boolean isSequenced() {
    return this == MIXED_STEPS || this == CONDITIONAL || this == LINEARIZABLE_READ;
  }

  /**
   * Whether a write depends on what its keys hold, so that a sequencer has to decide between those
   * that are made at once.
   */
  static boolean needsSequencer(Operation operation) {
    return switch (operation) {
      case Operation.Read _,
          Operation.Increment _,
          Operation.Exec _,
          Operation.Coordination _,
          SetRun _ ->
          false;
      case Operation.Append _, Operation.Batch _ -> true;
      case Operation.Set set -> isConditional(set.condition());
      case Operation.Delete delete -> isConditional(delete.condition());
      case Operation.SetMany many -> many.sets().stream().anyMatch(RequestKind::needsSequencer);
      case Operation.Steps steps ->
          steps.isTransaction() || steps.steps().stream().anyMatch(RequestKind::needsSequencer);
    };
  }

  private static boolean isConditional(Condition condition) {
    return !(condition instanceof Condition.Always || condition instanceof Condition.Seen);
  }

  /** Whether one step outside a transaction needs the sequencer. */
  static boolean needsSequencer(Step step) {
    return switch (step) {
      case Step.Look _, Step.Peek _, Step.Inspect _, Step.AsOf _, Step.Call _, Step.Script _ ->
          false;
      case Step.Alter alter -> needsSequencer(alter);
      case Step.Make(Operation.Change change) -> needsSequencer(change);
      case Step.Together(Operation.Batch batch) ->
          !batch.checks().isEmpty()
              || batch.changes().stream().anyMatch(RequestKind::needsSequencer);
      case Step.Retime(_, var ttl, Step.When when) ->
          when != Step.When.ALWAYS && (when != Step.When.SOME || ttl.isPresent());
      case Step.Splice _, Step.AddDecimal _, Step.Copy _ -> true;
      case Step.OnStrings(Step inner) -> needsSequencer(inner);
    };
  }

  private static boolean needsSequencer(Step.Alter alter) {
    return switch (alter.edit()) {
      case ElementEdit.Put put -> alter.type() == CollectionType.HASH && !put.replace();
      case ElementEdit.Take _, ElementEdit.IncreaseDecimal _ -> true;
      case ElementEdit.Remove _,
          ElementEdit.Increase _,
          ElementEdit.Retime _,
          ElementEdit.Restore _,
          ElementEdit.Patch _ ->
          false;
    };
  }

  /** Whether a write means the same, whatever its replica has. */
  static boolean isBlind(Operation operation) {
    return !needsSequencer(operation)
        && switch (operation) {
          case Operation.Set set -> !(set.expiry() instanceof Expiry.Keep);
          case Operation.SetMany many -> many.sets().stream().allMatch(RequestKind::isBlind);
          case Operation.Steps steps ->
              steps.steps().stream()
                  .allMatch(step -> step instanceof Step.Make(var change) && isBlind(change));
          default -> false;
        };
  }
}
