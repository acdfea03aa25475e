package dev.memdi.linearizability;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of one key: the effect of each part of a task, if the client's
 * result allows it.
 *
 * <p>When a result reveals a revision that was unknown, the key has it from then on. Every change
 * gives its key a larger revision than all earlier changes.
 */
final class KeyModel {
  private final CheckerRules rules;
  private final Values values;
  private final RefusalCheck denial = new RefusalCheck(this);
  private final EditModel edits;

  KeyModel(CheckerRules rules, Values values) {
    this.rules = rules;
    this.values = values;
    this.edits = new EditModel(this, rules);
  }

  /**
   * Returns the key after {@code part}, or null if that is impossible. Returns the same object if
   * nothing changed and nothing new was revealed. {@code again} is true if the task has already
   * changed the key.
   */
  @Nullable KeyState after(CallPart part, KeyState key, Task task, boolean again) {
    return switch (part) {
      case CallPart.Check check -> met(check.condition(), key);
      case CallPart.Look look -> seen(look, key, task);
      case CallPart.Change change -> changed(change, key, task, again);
      case CallPart.Edit edit -> edits.after(edit, key, task, again);
      case CallPart.Denied _, CallPart.Population _, CallPart.Copy _, CallPart.Attempt _ ->
          throw new IllegalArgumentException("of several states, or of several keys: " + part);
    };
  }

  /** Returns the key's states that fit the refusal. Empty if the refusal was impossible. */
  List<KeyState> denied(CallPart.Denied part, KeyState key, Task task) {
    return denial.of(part, key, task);
  }

  /** May the store refuse to do this to the key, or find that a condition fails? */
  boolean mayRefuse(CallPart part, KeyState key) {
    return switch (part) {
      case CallPart.Check check -> mayFail(check.condition(), key);
      case CallPart.Change change -> mayRefuse(change.change(), key);
      case CallPart.Edit edit -> edits.mayRefuse(edit, key);
      case CallPart.Look _,
          CallPart.Denied _,
          CallPart.Population _,
          CallPart.Copy _,
          CallPart.Attempt _ ->
          throw new IllegalArgumentException("no part of an attempt on one key: " + part);
    };
  }

  private boolean mayRefuse(Operation.Change change, KeyState key) {
    return switch (change) {
      case Operation.Set set -> mayFail(set.condition(), key);
      case Operation.Delete delete -> mayFail(delete.condition(), key);
      case Operation.Increment increment -> isNoNumber(key) || overflows(key, increment.delta());
      case Operation.Append append -> false;
    };
  }

  static boolean isNoNumber(KeyState key) {
    return key.value() != null && Values.mayBeText(key.value());
  }

  static boolean overflows(KeyState key, long delta) {
    return key.value() != null
        && Values.integer(key.value()) instanceof Long number
        && overflows(number, delta);
  }

  /** The key as it must be for the condition to hold, or null if it can't. */
  @Nullable KeyState met(Condition condition, KeyState key) {
    return switch (condition) {
      case Condition.Always always -> key;
      case Condition.Absent absent -> key.present() ? null : key;
      case Condition.Present present -> key.present() ? key : null;
      case Condition.AtRevision at ->
          rules.revisions() ? shown(key, at.revision().index()) : key.present() ? key : null;
      case Condition.Seen seen -> throw new IllegalArgumentException("there are leaders");
      case Condition.Holds holds -> holds.value().equals(key.value()) ? key : null;
    };
  }

  /** May the condition fail? */
  boolean mayFail(Condition condition, KeyState key) {
    return switch (condition) {
      case Condition.AtRevision at ->
          !rules.revisions() || !key.exact() || key.revision() != at.revision().index();
      default -> met(condition, key) == null;
    };
  }

  /** The key, present at this revision; null if it can't be. */
  @Nullable KeyState shown(KeyState key, long revision) {
    if (!key.present()) {
      return null;
    } else if (revision == CallPart.UNTOLD) {
      return key;
    } else if (key.exact()) {
      return key.revision() == revision ? key : null;
    }
    return key.revision() <= revision
        ? new KeyState(key.value(), revision, true, key.lifetime())
        : null;
  }

  private @Nullable KeyState seen(CallPart.Look look, KeyState key, Task task) {
    if (!(look.result() instanceof Result.Found found)) {
      return key.present() ? null : key;
    }
    Lifetime lifetime = key.lifetime();
    if (look.whole()
        && (!found.value().equals(key.value()) || found.ttl().isPresent() != (lifetime != null))) {
      return null;
    }
    if (found.ttl().isPresent()
        && (lifetime == null
            || !lifetime.mayRemain(found.ttl().get().toNanos(), task.from, task.until, rules))) {
      return null;
    }
    return shown(key, look.revision());
  }

  @Nullable KeyState changed(CallPart.Change part, KeyState old, Task task, boolean again) {
    return switch (part.change()) {
      case Operation.Set set -> {
        KeyState key = met(set.condition(), old);
        if (key == null
            || (part.result() instanceof Result.Written written
                && written.created() == key.present())) {
          yield null;
        }
        Lifetime lifetime =
            switch (set.expiry()) {
              case Expiry.Never never -> null;
              case Expiry.Keep keep -> key.lifetime();
              case Expiry.After after ->
                  Lifetime.of(task.from, task.stamped, after.ttl().toNanos(), rules);
            };
        yield revised(part.revision(), key, set.value(), lifetime, again);
      }
      case Operation.Delete delete -> {
        KeyState key = met(delete.condition(), old);
        if (key == null
            || (part.result() instanceof Result.Deleted deleted
                && deleted.existed() != key.present())) {
          yield null;
        }
        yield key.present() ? revised(part.revision(), key, null, null, again) : key;
      }
      case Operation.Increment increment -> incremented(part, increment, old, again);
      case Operation.Append append -> {
        Bytes start = old.value() == null ? Bytes.EMPTY : old.value();
        Bytes told = part.result() instanceof Result.Updated updated ? updated.value() : null;
        yield told == null
            ? revised(part, old, values.appended(start, append.suffix()), again)
            : !Values.isUnseen(start) && told.equals(start.concat(append.suffix()))
                ? revised(part, old, told, again)
                : null;
      }
    };
  }

  private @Nullable KeyState incremented(
      CallPart.Change part, Operation.Increment increment, KeyState old, boolean again) {
    if (old.value() != null && Values.isUnseen(old.value())) {
      return part.result() == null && Values.mayBeNumber(old.value())
          ? revised(part, old, Values.UNSEEN_NUMBER, again)
          : null;
    }
    Long number = old.value() == null ? Long.valueOf(0) : Values.integer(old.value());
    if (number == null || overflows(number, increment.delta())) {
      return null;
    }
    Bytes sum = Values.decimal(number + increment.delta());
    return part.result() instanceof Result.Updated updated
        ? updated.value().equals(sum) ? revised(part, old, sum, again) : null
        : revised(part, old, values.canonical(sum), again);
  }

  /** Returns the key after a change that keeps its TTL. */
  private @Nullable KeyState revised(
      CallPart.Change part, KeyState old, Bytes value, boolean again) {
    return revised(part.revision(), old, value, old.lifetime(), again);
  }

  /**
   * The key after a change. All changes of one task are one entry of the log and have its revision,
   * so a second change of a key ({@code again}) need not raise it. Without a value it is deleted.
   */
  @Nullable KeyState revised(
      long revision,
      KeyState old,
      @Nullable Bytes value,
      @Nullable Lifetime lifetime,
      boolean again) {
    // The requests of a batch share a revision, and only the last one of a key is told it.
    boolean shares =
        again || (rules.transactions() && (!old.exact() || revision != CallPart.UNTOLD));
    if (revision == CallPart.UNTOLD) {
      boolean exact = again && old.exact() && value != null;
      long lowest = rules.revisions() && !shares ? old.revision() + 1 : old.revision();
      return value == null ? KeyState.absent(lowest) : new KeyState(value, lowest, exact, lifetime);
    }
    if (shares ? revision < old.revision() : revision <= old.revision()) {
      return null;
    }
    return value == null
        ? KeyState.absent(revision)
        : new KeyState(value, revision, true, lifetime);
  }

  static boolean overflows(long number, long delta) {
    long sum = number + delta;
    return ((number ^ sum) & (delta ^ sum)) < 0;
  }
}
