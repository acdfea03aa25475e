package dev.memdi.routing;

import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes popped elements back to the keys of a {@link ShardSession}'s shard. It has one write in
 * flight, so that a refusal can't change their order.
 */
final class PopReturns {
  private static final Logger LOG = LoggerFactory.getLogger(PopReturns.class);

  /** The services of the session, also for {@link PopTickets}. */
  interface Host {
    /** Submits a write that has no timeout. */
    void write(Operation operation, Consumer<Outcome> whenDone);

    void schedule(Object key, Duration delay, Runnable task);

    /** Reports that a pop's elements were returned to their key, or can never be returned. */
    void settled(Popped popped, boolean isBack);
  }

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Several pushes share a write only up to this size, which is far below all limits. */
  private static final int SHARED_BYTES = 16 << 10;

  private final Host host;
  private final Deque<Popped> waiting = new ArrayDeque<>();
  private boolean busy; // a write is in flight or scheduled
  private boolean inFlight;
  private @Nullable Consumer<List<Popped>> successor;

  PopReturns(Host host) {
    this.host = host;
  }

  boolean isEmpty() {
    return !busy;
  }

  /** Queues pops for return. The caller lists them in the order in which they happened. */
  void add(List<Popped> pops) {
    waiting.addAll(pops.reversed());
    if (!busy) {
      send();
    }
  }

  /** The shard is retired, so all further pops go to {@code next}. */
  void retire(Consumer<List<Popped>> next) {
    successor = next;
    if (!inFlight) {
      send();
    }
  }

  private void send() {
    if (successor != null && !waiting.isEmpty()) {
      successor.accept(List.copyOf(waiting).reversed());
      waiting.clear();
    }
    List<Popped> sent = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    long bytes = 0;
    while (!waiting.isEmpty()) {
      Step step = waiting.getFirst().step();
      bytes += OperationSize.of(new Operation.Steps(List.of(), List.of(step)));
      if (bytes > SHARED_BYTES && !steps.isEmpty()) {
        break;
      }
      steps.add(step);
      sent.add(waiting.removeFirst());
    }
    busy = !sent.isEmpty();
    inFlight = busy;
    if (busy) {
      host.write(new Operation.Steps(List.of(), steps), outcome -> answered(sent, outcome));
    }
  }

  private void answered(List<Popped> sent, Outcome outcome) {
    inFlight = false;
    List<Popped> again = new ArrayList<>();
    for (int i = 0; i < sent.size(); i++) {
      Outcome own =
          outcome instanceof Outcome.Done(Result.Many(var results), _)
                  && results.get(i) instanceof Result.Failed(Refusal refusal)
              ? new Outcome.Refused(refusal)
              : outcome;
      if (own instanceof Outcome.Refused(Refusal.Busy _)
          || own instanceof Outcome.Refused(Refusal.Unavailable _)
          || own.isRefusedAs(RefusalKind.FROZEN)) {
        again.add(sent.get(i));
        continue;
      }
      if (own instanceof Outcome.Refused(Refusal why)) {
        LOG.warn(
            "dropped {} popped elements that no client has received: {}",
            sent.get(i).size(),
            why.message());
      }
      host.settled(sent.get(i), own instanceof Outcome.Done);
    }
    again.reversed().forEach(waiting::addFirst);
    if (waiting.isEmpty()) {
      busy = false;
    } else if (successor != null) {
      send();
    } else {
      host.schedule(this, again.isEmpty() ? Duration.ZERO : PAUSE, this::send);
    }
  }
}
