package dev.memdi.raft;

import dev.memdi.api.Bytes;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongUnaryOperator;

/** Follows the heap that a log's large bursts take beyond their bytes, which may be as much. */
final class LogFootprint {
  /** Fewer new bytes contain no burst that takes more than its size. */
  private static final long LARGE = 128 << 10;

  private record Excess(long index, long bytes) {}

  private final LongUnaryOperator sizeOfArray;
  private final Deque<Excess> excesses = new ArrayDeque<>();
  private long total;
  private long seen;

  LogFootprint(LongUnaryOperator sizeOfArray) {
    this.sizeOfArray = sizeOfArray;
  }

  /** The heap for each byte of the log. Call it after each change. */
  double perByte(Log log) {
    while (!excesses.isEmpty() && excesses.getFirst().index <= log.baseIndex()) {
      total -= excesses.removeFirst().bytes;
    }
    while (!excesses.isEmpty() && excesses.getLast().index > log.lastIndex()) {
      total -= excesses.removeLast().bytes;
    }
    long from = Math.clamp(seen, log.baseIndex(), log.lastIndex());
    if (log.bytesAfter(from) >= LARGE) {
      log.between(log.floor(from), log.lastIndex()).forEach(this::add);
    }
    seen = log.lastIndex();
    // An entry that was replaced since the last call still counts, until it is compacted.
    return 1 + Math.min(1, (double) total / Math.max(1, log.bytes()));
  }

  private void add(Entry entry) {
    if (entry.payload() instanceof Payload.Commands commands) {
      long excess =
          commands.bursts().stream()
              .flatMap(burst -> burst.parts().stream())
              .mapToLong(Bytes::length)
              .map(length -> sizeOfArray.applyAsLong(length) - length)
              .sum();
      if (excess > 0) {
        excesses.add(new Excess(entry.last(), excess));
        total += excess;
      }
    }
  }
}
