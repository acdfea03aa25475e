package dev.memdi.leaderless.conditional;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.leaderless.core.Decisions;
import dev.memdi.leaderless.wire.DecisionsCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The latest conditional writes of a partition, as its {@link Sequencer} has them.
 *
 * @param thread where answers are handled
 */
record DecisionLog(Sequencer sequencer, Executor thread, Key key) {
  /** The sequencer's value at one revision. The key is never deleted, so no revision repeats. */
  record Known(Revision revision, Decisions decisions) {
    static final Known NOTHING = new Known(Revision.NONE, Decisions.NONE);
  }

  /** The sequencer's value before decryption. */
  record Stored(Revision revision, Bytes value) {
    /** Drops the writes, but keeps the last stamp, so that later stamps stay higher. */
    Known outdated() {
      return new Known(revision, new Decisions(DecisionsCodec.lastStamp(value), List.of()));
    }
  }

  private void ask(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    sequencer.submit(operation, timeout, outcome -> thread.execute(() -> whenDone.accept(outcome)));
  }

  void read(Duration timeout, Consumer<Optional<Stored>> whenRead, Consumer<Outcome> whenFailed) {
    ask(
        new Operation.Get(key),
        timeout,
        outcome -> {
          switch (outcome) {
            case Outcome.Done(Result.Found found, _) ->
                whenRead.accept(Optional.of(new Stored(found.revision(), found.value())));
            case Outcome.Done(Result.Missing _, _) -> whenRead.accept(Optional.empty());
            default -> whenFailed.accept(outcome);
          }
        });
  }

  /** Checks whether the sequencer's value is unchanged. */
  void confirm(
      Known known, Duration timeout, Consumer<Boolean> whenRead, Consumer<Outcome> whenFailed) {
    ask(
        new Operation.Contains(key),
        timeout,
        outcome -> {
          switch (outcome) {
            case Outcome.Done(Result.Found found, _) ->
                whenRead.accept(found.revision().equals(known.revision()));
            case Outcome.Done(Result.Missing _, _) ->
                whenRead.accept(known.revision().equals(Revision.NONE));
            default -> whenFailed.accept(outcome);
          }
        });
  }

  /**
   * Replaces the sequencer's value by compare-and-set.
   *
   * @param value the encoded form of {@code after}
   * @param whenDone gets nothing if another replica was faster
   */
  void replace(
      Known known,
      Decisions after,
      Bytes value,
      Duration timeout,
      Consumer<Optional<Known>> whenDone,
      Consumer<Outcome> whenFailed) {
    Condition unchanged = Condition.stillAt(known.revision());
    ask(
        new Operation.Set(key, value, Expiry.NEVER, unchanged),
        timeout,
        outcome -> {
          switch (outcome) {
            case Outcome.Done(Result.Written written, _) ->
                whenDone.accept(Optional.of(new Known(written.revision(), after)));
            case Outcome.Refused(Refusal.ConditionFailed _) -> whenDone.accept(Optional.empty());
            default -> whenFailed.accept(outcome);
          }
        });
  }
}
