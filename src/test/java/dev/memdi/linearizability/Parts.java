package dev.memdi.linearizability;

import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.store.transaction.PendingRevisions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a write does to each of its keys, in order, and what its client was told of that. Of steps,
 * each is done or refused by itself:
 *
 * <pre>
 *   done            its parts, with its results
 *   refused         an observation of the key for which it was
 *   without answer  its parts; an attempt at them if the store may refuse them; a look is nothing
 * </pre>
 */
final class Parts {
  private final KeyNumbering universe;
  private final CheckerRules rules;

  Parts(KeyNumbering universe, CheckerRules rules) {
    this.universe = universe;
    this.rules = rules;
  }

  /** Returns the parts of a write that was done. {@code result} is null if it got no response. */
  List<CallPart> of(Operation.Write write, @Nullable Result result) {
    return switch (write) {
      case Operation.Exec _, Operation.Coordination _, SetRun _ ->
          throw new IllegalArgumentException("not modelled");
      case Operation.Change change -> List.of(change(change, result));
      case Operation.SetMany many -> changes(many.sets(), result);
      case Operation.Batch batch -> batch(batch, result);
      case Operation.Steps steps -> {
        List<CallPart> parts = new ArrayList<>(checks(steps.checks()));
        for (int i = 0; i < steps.steps().size(); i++) {
          parts.addAll(step(steps.steps().get(i), part(result, i)));
        }
        yield rules.transactions() ? withoutSharedRevisions(parts) : parts;
      }
    };
  }

  /**
   * A step may see the revision that an earlier request of its batch has given to a key. A later
   * step that changes the key does not raise it then. Edits and copies may not tell that.
   */
  private static List<CallPart> withoutSharedRevisions(List<CallPart> parts) {
    Set<Integer> edited = new HashSet<>();
    List<CallPart> backward = new ArrayList<>();
    for (CallPart part : parts.reversed()) {
      backward.add(
          switch (part) {
            case CallPart.Look(int key, var result, var whole, _) when edited.contains(key) ->
                new CallPart.Look(key, result, whole, CallPart.UNTOLD);
            case CallPart.Denied(int key, var refusal, _, var tried) when edited.contains(key) ->
                new CallPart.Denied(key, refusal, CallPart.UNTOLD, tried);
            default -> part;
          });
      if (part instanceof CallPart.Edit || part instanceof CallPart.Copy) {
        edited.addAll(part.keys());
      }
    }
    return backward.reversed();
  }

  List<CallPart> checks(List<Operation.Check> checks) {
    return checks.stream()
        .<CallPart>map(check -> new CallPart.Check(universe.number(check.key()), check.condition()))
        .toList();
  }

  CallPart look(Key key, Result result, boolean whole) {
    long revision = result instanceof Result.Found found ? told(found.revision()) : CallPart.UNTOLD;
    return new CallPart.Look(universe.number(key), result, whole, revision);
  }

  long told(Revision revision) {
    boolean pending = rules.transactions() && PendingRevisions.isPlaceholder(revision.index());
    return rules.revisions() && !pending ? revision.index() : CallPart.UNTOLD;
  }

  private List<CallPart> batch(Operation.Batch batch, @Nullable Result result) {
    List<CallPart> parts = new ArrayList<>(checks(batch.checks()));
    parts.addAll(changes(batch.changes(), result));
    return parts;
  }

  private List<CallPart> changes(
      List<? extends Operation.Change> changes, @Nullable Result result) {
    List<CallPart> parts = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      parts.add(change(changes.get(i), part(result, i)));
    }
    return parts;
  }

  private CallPart change(Operation.Change change, @Nullable Result result) {
    return new CallPart.Change(universe.number(change.key()), change, result, revision(result));
  }

  private static @Nullable Result part(@Nullable Result result, int i) {
    return result instanceof Result.Many(var results) ? results.get(i) : null;
  }

  private List<CallPart> step(Step step, @Nullable Result result) {
    if (result instanceof Result.Failed(Refusal refusal)) {
      return refused(step, refusal);
    }
    List<CallPart> done = done(step, result);
    return result == null && mayBeRefused(step) ? List.of(new CallPart.Attempt(done)) : done;
  }

  private List<CallPart> done(Step step, @Nullable Result result) {
    return switch (step) {
      case Step.Script _ -> throw new IllegalArgumentException("not modelled");
      case Step.Look(Key key) when result != null -> List.of(look(key, result, true));
      case Step.Peek(Key key) when result != null -> List.of(look(key, result, false));
      case Step.Look _, Step.Peek _ -> List.of();
      case Step.Make(Operation.Change change) -> List.of(change(change, result));
      case Step.Together(Operation.Batch batch) -> batch(batch, result);
      case Step.Retime retime -> List.of(edit(retime.key(), retime, result));
      case Step.Splice splice -> List.of(edit(splice.key(), splice, result));
      case Step.AddDecimal add -> List.of(edit(add.key(), add, result));
      case Step.Inspect _, Step.Alter _, Step.OnStrings _, Step.AsOf _, Step.Call _ ->
          throw new IllegalArgumentException("no history here has collections");
      case Step.Copy copy ->
          List.of(
              new CallPart.Copy(
                  universe.number(copy.from()),
                  universe.number(copy.to()),
                  copy,
                  result,
                  // A rename between shards has two revisions, and its result tells only one.
                  rules.shardOf().applyAsInt(copy.from()) == rules.shardOf().applyAsInt(copy.to())
                      ? revision(result)
                      : CallPart.UNTOLD));
    };
  }

  private CallPart edit(Key key, Step step, @Nullable Result result) {
    return new CallPart.Edit(universe.number(key), step, result, revision(result));
  }

  /** Whether what the key holds may be a reason not to do it. */
  private static boolean mayBeRefused(Step step) {
    return switch (step) {
      case Step.Script _ -> throw new IllegalArgumentException("not modelled");
      case Step.Look _, Step.Peek _, Step.Splice _ -> false;
      case Step.Inspect _, Step.Alter _, Step.OnStrings _, Step.AsOf _, Step.Call _ -> true;
      case Step.Make(Operation.Set set) -> !(set.condition() instanceof Condition.Always);
      case Step.Make(Operation.Delete delete) -> !(delete.condition() instanceof Condition.Always);
      case Step.Make(Operation.Append append) -> false;
      case Step.Make(Operation.Increment increment) -> true;
      case Step.Together _, Step.Retime _, Step.AddDecimal _, Step.Copy _ -> true;
    };
  }

  private List<CallPart> refused(Step step, Refusal refusal) {
    Key key = blamed(step, refusal);
    if (key == null) {
      return List.of();
    }
    int number = universe.number(key);
    List<CallPart> tried =
        done(step, null).stream().filter(part -> part.keys().contains(number)).toList();
    long revision =
        refusal instanceof Refusal.ConditionFailed(var _, Revision at) ? told(at) : CallPart.UNTOLD;
    return List.of(new CallPart.Denied(number, refusal, revision, tried));
  }

  /** The key for whose content a step was refused, or null if it was for something else. */
  static @Nullable Key blamed(Step step, Refusal refusal) {
    return switch (refusal) {
      case Refusal.ConditionFailed(Key key, var _) -> key;
      case Refusal.NotAnInteger(Key key) -> key;
      case Refusal.Overflow(Key key) -> key;
      case Refusal.Invalid _ when step instanceof Step.AddDecimal add -> add.key();
      default -> null;
    };
  }

  private long revision(@Nullable Result result) {
    return switch (result) {
      case Result.Written written -> told(written.revision());
      case Result.Updated updated -> told(updated.revision());
      case Result.Deleted deleted when deleted.existed() -> told(deleted.revision());
      case null, default -> CallPart.UNTOLD;
    };
  }
}
