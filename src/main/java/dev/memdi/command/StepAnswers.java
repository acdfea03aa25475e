package dev.memdi.command;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The outcomes of a command's steps. Reading the result of a failed step throws its error. */
public final class StepAnswers {
  private final Outcome[] outcomes;
  private final int from;
  private final int to;

  /** The outcome of a command with a single step. */
  public StepAnswers(Outcome outcome) {
    this(new Outcome[] {outcome}, 0, 1);
  }

  /** A view of a part of an array. */
  public StepAnswers(Outcome[] outcomes, int from, int to) {
    this.outcomes = outcomes;
    this.from = from;
    this.to = to;
  }

  public int size() {
    return to - from;
  }

  public Outcome outcome(int step) {
    return outcomes[from + Objects.checkIndex(step, size())];
  }

  /** The outcomes from step {@code first} until before {@code end}. */
  public StepAnswers part(int first, int end) {
    return new StepAnswers(outcomes, from + first, from + end);
  }

  /**
   * A revision up to which a step has seen all changes of its key; 0 if none is known. A read among
   * writes may see only a part of its revision.
   */
  public long seenRevision(int step) {
    return outcome(step) instanceof Outcome.Done(Result.Found found, Assurance.Linearizable _)
            && found.revision().index() < 1L << 62 // no placeholder of a coordinator
        ? found.revision().index()
        : 0;
  }

  public boolean isDone(int step) {
    return outcome(step) instanceof Outcome.Done;
  }

  public Result result(int step) {
    return switch (outcome(step)) {
      case Outcome.Done done -> done.result();
      case Outcome.Refused(Refusal refusal) -> throw new CommandException(refusal);
      case Outcome.Unknown unknown -> throw new CommandException(unknown);
    };
  }

  /** Whether the step's condition held; other failures throw. */
  public boolean held(int step) {
    if (outcome(step) instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
      return false;
    }
    var _ = result(step);
    return true;
  }

  /** The reply 1 if the condition of the only step held, else 0. */
  public ReplyValue oneIfHeld() {
    return ReplyValue.integer(held(0) ? 1 : 0);
  }

  /** The reply OK; throws unless every step was done. */
  public ReplyValue ok() {
    checkAllDone();
    return ReplyValue.OK;
  }

  /** The value that the first step has read before the second one, a write, which may not apply. */
  public ReplyValue previousValue() {
    if (held(1)) {
      checkAllDone();
    }
    return value(0);
  }

  /** The refusal of a step, if it was refused. */
  public Optional<Refusal> refusal(int step) {
    return outcome(step) instanceof Outcome.Refused(Refusal refusal)
        ? Optional.of(refusal)
        : Optional.empty();
  }

  /** Whether the step failed because its key does not exist. */
  public boolean keyWasMissing(int step) {
    return outcome(step) instanceof Outcome.Refused(Refusal.ConditionFailed failed)
        && failed.revision().equals(Revision.NONE);
  }

  /**
   * Throws unless every step was done. If some were refused but others have changed something, the
   * error is {@code UNKNOWN}, since the command was executed in part.
   */
  public void checkAllDone() {
    for (int i = 0; i < size(); i++) {
      if (outcome(i) instanceof Outcome.Refused(Refusal refusal)
          && Arrays.stream(outcomes, from, to).anyMatch(StepAnswers::changes)) {
        throw new CommandException("UNKNOWN executed in part: " + CommandException.line(refusal));
      }
      var _ = result(i);
    }
  }

  private static boolean changes(Outcome outcome) {
    return outcome instanceof Outcome.Done done
        && switch (done.result()) {
          case Result.Written _,
              Result.Updated _,
              Result.Deleted _,
              Result.Counted _,
              Result.Many _,
              Result.Replied _ ->
              true;
          case Result.Found _,
              Result.Versions _,
              Result.Missing _,
              Result.Page _,
              Result.Elements _,
              Result.Failed _ ->
              false;
        };
  }

  /** The elements of a collection that a step has found. */
  public List<Element> elements(int step) {
    return expect(step, Result.Elements.class).elements();
  }

  /** Whether further elements follow those that a step has found. */
  public boolean hasMore(int step) {
    return expect(step, Result.Elements.class).more();
  }

  public boolean found(int step) {
    return result(step) instanceof Result.Found;
  }

  /** The value that a step has found, as a reply. */
  public ReplyValue value(int step) {
    return result(step) instanceof Result.Found found
        ? ReplyValue.bulk(found.value())
        : ReplyValue.NULL;
  }

  /** Like {@link #value}, but a key that holds a collection counts as missing. */
  public ReplyValue valueIfString(int step) {
    return isOfWrongType(step) ? ReplyValue.NULL : value(step);
  }

  /** Whether the step was refused because of the type of its key. */
  public boolean isOfWrongType(int step) {
    return outcome(step) instanceof Outcome.Refused(Refusal.Invalid why) && why.isWrongType();
  }

  public ReplyValue replied(int step) {
    return expect(step, Result.Replied.class).value();
  }

  public Bytes updated(int step) {
    return expect(step, Result.Updated.class).value();
  }

  public long counted(int step) {
    return expect(step, Result.Counted.class).keys();
  }

  public boolean deleted(int step) {
    return expect(step, Result.Deleted.class).existed();
  }

  private <T extends Result> T expect(int step, Class<T> type) {
    return type.cast(result(step));
  }
}
