package dev.memdi.access;

import dev.memdi.api.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Limits how fast an address can guess: its passwords take turns, and a wrong secret delays the
 * next turn by a second. Few attempts can wait. Remembers a limited number of addresses, those that
 * failed last. With IPv6, an address stands for its network of 64 bits, since a single machine can
 * use all addresses of that.
 */
final class AddressLimits {
  static final int MAX_ADDRESSES = 10_000;

  /** Several people may share an address. */
  static final int MAX_IN_FLIGHT = 4;

  private static final long PAUSE = TimeUnit.SECONDS.toNanos(1);

  private final LinkedHashMap<String, Long> failures = new LinkedHashMap<>();
  private final Map<String, Deque<CompletableFuture<Void>>> inFlight = new HashMap<>();
  private final Clock clock;
  private final Timer timer;

  /** Runs a task later, without blocking the caller. */
  interface Timer {
    Timer REAL =
        (nanos, task) ->
            CompletableFuture.delayedExecutor(
                    nanos, TimeUnit.NANOSECONDS, Thread::startVirtualThread)
                .execute(task);

    void after(long nanos, Runnable task);
  }

  AddressLimits(Clock clock, Timer timer) {
    this.clock = clock;
    this.timer = timer;
  }

  /** The first four groups of an IPv6 address, or else the whole address. */
  private static String network(String address) {
    int end = -1;
    for (int group = 0; group < 4; group++) {
      end = address.indexOf(':', end + 1);
      if (end < 0) {
        return address;
      }
    }
    return address.substring(0, end);
  }

  /**
   * Returns a stage that completes when the address may have a password checked. {@link #end} has
   * to follow then. Empty if too many attempts of the address are waiting.
   */
  Optional<CompletionStage<Void>> begin(String from) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    boolean isFirst;
    synchronized (this) {
      if (isFull(from)) {
        return Optional.empty();
      }
      Deque<CompletableFuture<Void>> turns =
          inFlight.computeIfAbsent(network(from), _ -> new ArrayDeque<>());
      isFirst = turns.isEmpty();
      turns.add(turn);
    }
    if (isFirst) {
      start(from, turn);
    }
    return Optional.of(turn);
  }

  /** Ends the present turn of the address. Call {@link #failed} before, if it has failed. */
  void end(String from) {
    CompletableFuture<Void> next;
    synchronized (this) {
      Deque<CompletableFuture<Void>> turns = Objects.requireNonNull(inFlight.get(network(from)));
      turns.removeFirst();
      next = turns.peekFirst();
      if (next == null) {
        inFlight.remove(network(from));
        return;
      }
    }
    start(from, next);
  }

  private void start(String from, CompletableFuture<Void> turn) {
    long pause = pause(from);
    if (pause > 0) {
      timer.after(pause, () -> turn.complete(null));
    } else {
      turn.complete(null);
    }
  }

  /** Returns a stage that completes after the pause that a wrong secret costs. */
  CompletionStage<Void> afterPause() {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    timer.after(PAUSE, () -> passed.complete(null));
    return passed;
  }

  synchronized boolean mustWait(String from) {
    return pause(from) > 0 || isFull(from);
  }

  /** Whether no further attempt of the address can wait for a turn. */
  synchronized boolean isFull(String from) {
    Deque<CompletableFuture<Void>> turns = inFlight.get(network(from));
    return turns != null && turns.size() >= MAX_IN_FLIGHT;
  }

  /** The nanoseconds that are left of the pause after the last wrong secret. */
  private synchronized long pause(String from) {
    Long failed = failures.get(network(from));
    return failed == null ? 0 : PAUSE - (clock.nanos() - failed);
  }

  /** The address has tried a wrong secret. */
  synchronized void failed(String from) {
    String address = network(from);
    failures.remove(address); // so that it becomes the youngest
    failures.put(address, clock.nanos());
    if (failures.size() > MAX_ADDRESSES) {
      var _ = failures.pollFirstEntry();
    }
  }
}
