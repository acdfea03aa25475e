package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Notes the errors and long waits of simulated clients, for runs that must have none. */
final class ObservedResponses {
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final World world;
  private final List<String> problems = new ArrayList<>();
  private int unanswered;

  ObservedResponses(World world) {
    this.world = world;
  }

  /** Wraps the callback of a request that is sent now. */
  Consumer<Outcome> observe(Object request, Consumer<Outcome> whenDone) {
    long sentAt = world.nanos();
    unanswered++;
    return outcome -> {
      unanswered--;
      Duration waited = Duration.ofNanos(world.nanos() - sentAt);
      if (waited.compareTo(MAX_WAIT) > 0) {
        report("%s has waited for %s".formatted(request, waited));
      }
      check(request, outcome);
      whenDone.accept(outcome);
    };
  }

  /** Checks an outcome without its duration, as for a blocking command. */
  void check(Object request, Outcome outcome) {
    if (Retirement.successorIn(outcome).isPresent()) {
      world.fail(new AssertionError("a client sees a retirement: " + request));
    }
    if (outcome instanceof Outcome.Unknown
        || (outcome instanceof Outcome.Refused(Refusal refusal) && !refusal.isOfTheData())) {
      report(request + ": " + outcome);
    }
  }

  void report(String problem) {
    problems.add("at %s: %s".formatted(Duration.ofNanos(world.nanos()), problem));
  }

  void assertUndisturbed() {
    assertThat(problems).as("errors and long waits").isEmpty();
    assertThat(unanswered).as("requests without an answer").isZero();
  }
}
