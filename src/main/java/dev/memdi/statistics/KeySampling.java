package dev.memdi.statistics;

import dev.memdi.api.CommandCall;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.SizeEstimate;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** The samples that a node takes of its clients' requests; usually none. Thread-safe. */
public final class KeySampling {
  private final List<LoadSample> running = new CopyOnWriteArrayList<>();

  /** Takes one volatile read. */
  public boolean isOn() {
    return !running.isEmpty();
  }

  public Iterable<LoadSample> running() {
    return running;
  }

  /** Feeds a sample until {@code end} completes. */
  public void run(LoadSample sample, CompletionStage<?> end) {
    running.add(sample);
    var _ = end.thenRun(() -> running.remove(sample));
  }

  /** Offers an answered request of HTTP, gRPC or the Java client. Its bytes are estimated. */
  public void offer(Router router, Operation operation, Outcome outcome, RequestTally tally) {
    if (isOn() && !outcome.isRefusedAs(RefusalKind.DENIED) && !measuresMemory(operation)) {
      for (LoadSample sample : running) {
        long times = sample.draw();
        if (times > 0) {
          long bytes = OperationSize.of(operation) + SizeEstimate.of(outcome);
          sample.add(
              times, router.keyspace().name(), operation.keys(), tally.elapsedNanos(), bytes);
        }
      }
    }
  }

  /** A search for large keys or prefixes does that for each key, which makes none of them hot. */
  private static boolean measuresMemory(Operation operation) {
    return operation instanceof Operation.Call(CommandCall call)
        && call.words().getFirst().utf8().equalsIgnoreCase("memory");
  }
}
