package dev.memdi.linearizability;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A necessary, but not sufficient, condition on a key's state before a part. Only the model
 * decides; the search uses these conditions for pruning.
 *
 * @param value null if any value is allowed
 * @param revision {@link CallPart#UNTOLD} if any revision is allowed
 */
record Precondition(Presence presence, @Nullable Bytes value, long revision) {
  enum Presence {
    PRESENT,
    ABSENT,
    /** Either, and which of them it is makes a difference. */
    EITHER,
    /** Either, and only the number of such keys counts. */
    COUNTED
  }

  static final Precondition ANY = new Precondition(Presence.EITHER, null, CallPart.UNTOLD);
  private static final Precondition COUNTED =
      new Precondition(Presence.COUNTED, null, CallPart.UNTOLD);
  private static final Precondition ABSENT =
      new Precondition(Presence.ABSENT, null, CallPart.UNTOLD);
  private static final Precondition PRESENT =
      new Precondition(Presence.PRESENT, null, CallPart.UNTOLD);

  /** Could a key in this state be what is wanted? */
  boolean metBy(KeyState state) {
    return switch (presence) {
      case ABSENT -> !state.present();
      case EITHER, COUNTED -> true;
      case PRESENT ->
          state.present()
              && (value == null || value.equals(state.value()))
              && (revision == CallPart.UNTOLD
                  || (state.exact() ? state.revision() == revision : state.revision() <= revision));
    };
  }

  static Precondition of(CallPart part) {
    return switch (part) {
      case CallPart.Check check -> of(check.condition());
      case CallPart.Look look ->
          look.result() instanceof Result.Found found
              ? new Precondition(
                  Presence.PRESENT, look.whole() ? found.value() : null, look.revision())
              : ABSENT;
      case CallPart.Population population -> COUNTED;
      case CallPart.Denied denied -> ofDenied(denied);
      case CallPart.Change change -> ofChange(change);
      case CallPart.Edit _, CallPart.Copy _, CallPart.Attempt _ ->
          ANY; // they are few: the model decides
    };
  }

  /**
   * Returns the first precondition among the parts on one key, up to the first part that changes
   * it.
   */
  static Precondition of(List<CallPart> parts) {
    for (CallPart part : parts) {
      Precondition demand = of(part);
      if (!demand.equals(ANY) || part instanceof CallPart.Change || Task.mayChange(part)) {
        return demand;
      }
    }
    return ANY;
  }

  private static Precondition of(Condition condition) {
    return switch (condition) {
      case Condition.Always always -> ANY;
      case Condition.Absent absent -> ABSENT;
      case Condition.Present present -> PRESENT;
      case Condition.AtRevision at ->
          new Precondition(Presence.PRESENT, null, at.revision().index());
      case Condition.Seen seen -> throw new IllegalArgumentException("there are leaders");
      case Condition.Holds holds ->
          new Precondition(Presence.PRESENT, holds.value(), CallPart.UNTOLD);
    };
  }

  private static Precondition ofDenied(CallPart.Denied denied) {
    return switch (denied.refusal()) {
      case Refusal refusal when CallPart.Denied.behind(denied.tried()) -> ANY;
      case Refusal.ConditionFailed failed ->
          switch ((int) Math.min(denied.revision(), 1)) {
            case (int) CallPart.UNTOLD -> ANY;
            case 0 -> ABSENT;
            default -> new Precondition(Presence.PRESENT, null, denied.revision());
          };
      case Refusal.NotAnInteger notAnInteger -> PRESENT;
      case Refusal.Overflow overflow -> PRESENT;
      case Refusal.Invalid invalid -> PRESENT;
      default -> ANY;
    };
  }

  private static Precondition ofChange(CallPart.Change part) {
    return switch (part.change()) {
      case Operation.Set set -> {
        Precondition demand = of(set.condition());
        yield demand.equals(ANY) && part.result() instanceof Result.Written written
            ? written.created() ? ABSENT : PRESENT
            : demand;
      }
      case Operation.Delete delete -> {
        Precondition demand = of(delete.condition());
        yield demand.equals(ANY) && part.result() instanceof Result.Deleted deleted
            ? deleted.existed() ? PRESENT : ABSENT
            : demand;
      }
      case Operation.Increment increment ->
          part.result() instanceof Result.Updated updated ? before(increment, updated) : ANY;
      case Operation.Append append ->
          part.result() instanceof Result.Updated updated ? before(append, updated) : ANY;
    };
  }

  private static Precondition before(Operation.Increment increment, Result.Updated updated) {
    Long after = Values.integer(updated.value());
    if (after == null || after.equals(increment.delta())) {
      return ANY; // the key may have been absent, or have held 0
    }
    return new Precondition(
        Presence.PRESENT, Values.decimal(after - increment.delta()), CallPart.UNTOLD);
  }

  private static Precondition before(Operation.Append append, Result.Updated updated) {
    int length = updated.value().length() - append.suffix().length();
    return length <= 0
        ? ANY // the key may have been absent, or have held nothing
        : new Precondition(
            Presence.PRESENT, Values.prefix(updated.value(), length), CallPart.UNTOLD);
  }
}
