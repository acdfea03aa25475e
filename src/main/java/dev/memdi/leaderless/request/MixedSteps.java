package dev.memdi.leaderless.request;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Splits pipelined steps of which some need the sequencer. It executes the parts in order: a single
 * conditional step, or all plain steps up to the next one. If a part is refused, the others still
 * run.
 */
final class MixedSteps {
  private final Request request;
  private final Clock clock;
  private final long deadline;
  private final BiConsumer<Request, Consumer<Outcome>> execution;
  private final Consumer<Outcome> whenDone;
  private final List<Step> steps;
  private final List<Result> results = new ArrayList<>();
  private Assurance assurance = new Assurance.Acknowledged(Ack.ONE);
  private int due;

  MixedSteps(
      Request request,
      Clock clock,
      BiConsumer<Request, Consumer<Outcome>> execution,
      Consumer<Outcome> whenDone) {
    this.request = request;
    this.clock = clock;
    this.deadline = clock.nanos() + request.timeout().toNanos();
    this.execution = execution;
    this.whenDone = whenDone;
    this.steps = ((Operation.Steps) request.operation()).steps();
  }

  /** Executes the next part, or answers if there is none. */
  void next() {
    if (due++ == 0) { // parts that are answered at once must not deepen the stack
      do {
        executeNext();
      } while (--due > 0);
    }
  }

  /** The sequencer may refuse a large collection, which must not fail the steps beside its read. */
  private boolean runsAlone(Step step) {
    return RequestKind.needsSequencer(step)
        || (step instanceof Step.Inspect && request.consistency() == Consistency.LINEARIZABLE);
  }

  private void executeNext() {
    int from = results.size();
    if (from == steps.size()) {
      whenDone.accept(new Outcome.Done(new Result.Many(results), assurance));
      return;
    }
    int to = from + 1;
    while (!runsAlone(steps.get(from)) && to < steps.size() && !runsAlone(steps.get(to))) {
      to++;
    }
    int count = to - from;
    Duration left = Duration.ofNanos(Math.max(1, deadline - clock.nanos()));
    execution.accept(
        request.of(new Operation.Steps(List.of(), steps.subList(from, to))).within(left),
        outcome -> {
          switch (outcome) {
            case Outcome.Done(Result.Many(List<Result> some), Assurance reached) -> {
              results.addAll(some);
              assurance = reached;
              next();
            }
            case Outcome.Refused(Refusal refusal) -> {
              results.addAll(Collections.nCopies(count, new Result.Failed(refusal)));
              next();
            }
            default -> whenDone.accept(outcome);
          }
        });
  }
}
