package dev.memdi.leaderless.conditional;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.List;
import java.util.stream.Stream;

/** What the operations of a keyspace without leaders depend on. */
public final class OperationTraits {
  private OperationTraits() {}

  /**
   * Whether a write depends on what its keys hold, so that a {@link Sequencer} has to decide
   * between those that are made at once.
   */
  public static boolean needsSequencer(Operation operation) {
    return switch (operation) {
      case Operation.Read _, Operation.Increment _ -> false;
      case Operation.Append _, Operation.Batch _ -> true;
      case Operation.Set set -> isConditional(set.condition());
      case Operation.Delete delete -> isConditional(delete.condition());
      case Operation.SetMany many -> many.sets().stream().anyMatch(OperationTraits::needsSequencer);
      case Operation.Steps steps ->
          steps.isTransaction() || steps.steps().stream().anyMatch(OperationTraits::needsSequencer);
    };
  }

  private static boolean isConditional(Condition condition) {
    return !(condition instanceof Condition.Always || condition instanceof Condition.Seen);
  }

  /** The same for one step of a client that has not asked for a transaction. */
  public static boolean needsSequencer(Step step) {
    return switch (step) {
      case Step.Look _, Step.Peek _, Step.Inspect _, Step.AsOf _ -> false;
      case Step.Alter alter -> needsSequencer(alter);
      case Step.Make(Operation.Change change) -> needsSequencer(change);
      case Step.Together(Operation.Batch batch) ->
          !batch.checks().isEmpty()
              || batch.changes().stream().anyMatch(OperationTraits::needsSequencer);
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
      case ElementEdit.Remove _, ElementEdit.Increase _, ElementEdit.Retime _ -> false;
    };
  }

  /** Whether the answer is the same for each of several values that a key may have. */
  static boolean isAnsweredByAny(Operation.Write write) {
    return switch (write) {
      case Operation.Set set -> set.condition() instanceof Condition.Absent;
      case Operation.Steps steps ->
          steps.steps().isEmpty()
              && steps.checks().stream()
                  .noneMatch(check -> check.condition() instanceof Condition.AtRevision);
      default -> false;
    };
  }

  /**
   * The {@link TableKeys places} that the answer depends on. A scan, also of a whole collection,
   * reads one replica, whatever it asks for.
   */
  public static List<Key> keysRead(Operation operation) {
    return switch (operation) {
      case Operation.Get(Key key) -> List.of(TableKeys.of(key));
      case Operation.GetVersions(Key key) -> List.of(TableKeys.of(key));
      case Operation.Contains(Key key) -> List.of(TableKeys.of(key));
      case Operation.GetMany many -> many.keys().stream().map(TableKeys::of).toList();
      case Operation.Elements(Key key, var type, ElementQuery.Named(List<Bytes> names)) ->
          Stream.concat(
                  Stream.of(TableKeys.of(key)),
                  names.stream().map(name -> TableKeys.element(key, type, name)))
              .toList();
      case Operation.ReadEach each ->
          each.reads().stream().flatMap(read -> keysRead(read).stream()).toList();
      case Operation.Steps steps ->
          steps.steps().stream()
              .filter(step -> step instanceof Step.Look || step instanceof Step.Peek)
              .flatMap(step -> step.keys().stream())
              .map(TableKeys::of)
              .toList();
      default -> List.of();
    };
  }

  /** Whether a write means the same, whatever its replica has. */
  public static boolean isBlind(Operation operation) {
    return !needsSequencer(operation)
        && switch (operation) {
          case Operation.Set set -> !(set.expiry() instanceof Expiry.Keep);
          case Operation.SetMany many -> many.sets().stream().allMatch(OperationTraits::isBlind);
          case Operation.Steps steps ->
              steps.steps().stream()
                  .allMatch(step -> step instanceof Step.Make(var change) && isBlind(change));
          default -> false;
        };
  }
}
