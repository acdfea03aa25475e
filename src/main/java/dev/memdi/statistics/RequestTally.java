package dev.memdi.statistics;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.statistics.NodeStatistics.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Counts requests that have arrived together. It uses plain fields, and adds them to the {@link
 * NodeStatistics} at once, so that a single request costs no clock reading and no atomic operation.
 */
public final class RequestTally {
  private final NodeStatistics node;
  private final Protocol protocol;
  private final long began;
  private @Nullable Thread owner = Thread.currentThread(); // null when closed
  private int requests;
  private int hits;
  private int misses;

  public RequestTally(NodeStatistics node, Protocol protocol) {
    this(node, protocol, System.nanoTime());
  }

  private RequestTally(NodeStatistics node, Protocol protocol, long began) {
    this.node = node;
    this.protocol = protocol;
    this.began = began;
  }

  /** Counts a request on any thread. After {@link #close}, it is timed by itself. */
  @SuppressWarnings("ReferenceEquality") // threads
  public void answered(Operation operation, Outcome outcome, boolean hasLeaders) {
    if (owner != Thread.currentThread()) {
      RequestTally late = new RequestTally(node, protocol, began);
      late.answered(operation, outcome, hasLeaders);
      late.close();
      return;
    }
    requests++;
    if (operation instanceof Operation.Read
        && !(operation instanceof Operation.Call)
        && !(operation instanceof Operation.Elements && hasLeaders)) { // their shards count these
      read(outcome);
    }
  }

  /** Counts the hits and misses of a read. A number does not show whether its key exists. */
  public void read(Outcome outcome) {
    if (outcome instanceof Outcome.Done done) {
      read(done.result());
    } else if (outcome.isRefusedAs(RefusalKind.WRONG_TYPE)) {
      hits++;
    }
  }

  private void read(Result result) {
    if (result instanceof Result.Found) { // most reads; the switch is too large to be inlined
      hits++;
    } else {
      readOther(result);
    }
  }

  private void readOther(Result result) {
    switch (result) {
      case Result.Missing _ -> misses++;
      case Result.Many many -> many.results().forEach(this::read);
      case Result.Versions versions -> count(!versions.versions().isEmpty());
      case Result.Elements elements -> count(!elements.elements().isEmpty());
      default -> {}
    }
  }

  private void count(boolean found) {
    hits += found ? 1 : 0;
    misses += found ? 0 : 1;
  }

  public long elapsedNanos() {
    return System.nanoTime() - began;
  }

  /** Ends the tally with the requests that were {@link #answered} so far. */
  public void close() {
    close(requests, requests == 0 ? 0 : elapsedNanos());
  }

  /** Ends the tally with a number of requests, each of which took {@code nanos}. */
  public void close(int answered, long nanos) {
    owner = null;
    if (answered + hits + misses > 0) {
      node.add(protocol, nanos, answered, hits, misses);
    }
  }
}
