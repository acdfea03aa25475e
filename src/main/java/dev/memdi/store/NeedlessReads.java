package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.NumberedRead;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Finds the reads for which no edge waits: duplicates of a slow read that has its answer, and reads
 * that their edge has given up. Running them would keep a slow shard slow for good.
 */
final class NeedlessReads {
  /** An edge retries no read whose answer takes less. */
  static final long SLOW_NANOS = 100_000_000;

  /**
   * A duplicate that arrives this soon after the answer has crossed it. A later one replaces a
   * loss.
   */
  private static final long CROSSING_NANOS = 1_000_000_000;

  record ReadId(ActorRef<Answers> edge, long sequence) {
    static ReadId of(ActorRef<Answers> edge, NumberedRead read) {
      return new ReadId(edge, Allowance.without(read.sequence()));
    }
  }

  /** {@code allowance} is the largest one with which a duplicate would get the same outcome. */
  private record Answered(long nanos, long allowance) {}

  private final LinkedHashMap<ReadId, Answered> answered = new LinkedHashMap<>();
  private final Set<ReadId> withdrawn = ConcurrentHashMap.newKeySet();

  /** Notes the withdrawals among reads that are queued. It may run beside the other methods. */
  void queued(ActorRef<Answers> edge, List<NumberedRead> reads) {
    for (NumberedRead read : reads) {
      if (read.control() instanceof ControlRequest.CancelRead) {
        withdrawn.add(ReadId.of(edge, read));
      }
    }
  }

  /** It is the turn of reads that have reached the replica at that time. */
  void turnOf(long arrivedNanos) {
    while (!answered.isEmpty()
        && arrivedNanos - answered.firstEntry().getValue().nanos > CROSSING_NANOS) {
      answered.pollFirstEntry();
    }
  }

  boolean contains(ActorRef<Answers> edge, NumberedRead read) {
    if (answered.isEmpty() && withdrawn.isEmpty()) {
      return false;
    }
    ReadId id = ReadId.of(edge, read);
    if (read.control() instanceof ControlRequest.CancelRead) {
      withdrawn.remove(id);
      return false;
    }
    Answered first = answered.get(id);
    return withdrawn.contains(id)
        || (first != null && Allowance.of(read.sequence()) <= first.allowance);
  }

  /** A read has its outcome, and was slow enough to have duplicates. */
  void answered(ActorRef<Answers> edge, NumberedRead read, Outcome outcome, long now) {
    boolean needsMemory = Allowance.excess(outcome) != null;
    long allowance = needsMemory ? Allowance.of(read.sequence()) : Allowance.ANY;
    answered.putLast(ReadId.of(edge, read), new Answered(now, allowance));
  }
}
