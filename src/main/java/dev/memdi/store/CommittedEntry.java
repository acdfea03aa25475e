package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A committed log entry. Each command of its bursts takes one index, starting with {@code
 * firstIndex}. An entry without bursts, such as a term's first or a configuration, takes one index,
 * and {@code skipped} more. {@code stampMillis} is the shard time that the leader gave it. {@code
 * requesters} has the requester of each burst; it is empty where no edge waits for any of them, as
 * on a follower.
 *
 * @param answeredTwice has the {@link #bitOf} each burst that a follower on its edge's node will
 *     soon answer too
 */
public record CommittedEntry(
    long firstIndex,
    long stampMillis,
    List<Burst> bursts,
    List<Optional<ActorRef<Answers>>> requesters,
    long skipped,
    long answeredTwice) {
  public CommittedEntry {
    bursts = List.copyOf(bursts);
    requesters = List.copyOf(requesters);
    if (firstIndex < 1) {
      throw new IllegalArgumentException("log indices begin at 1: " + firstIndex);
    }
    if (!requesters.isEmpty() && requesters.size() != bursts.size()) {
      throw new IllegalArgumentException(
          "%d requesters for %d bursts".formatted(requesters.size(), bursts.size()));
    }
  }

  /** An entry that skips no indices. */
  public CommittedEntry(
      long firstIndex,
      long stampMillis,
      List<Burst> bursts,
      List<Optional<ActorRef<Answers>>> requesters) {
    this(firstIndex, stampMillis, bursts, requesters, 0, 0);
  }

  /** An entry without changes that takes all these indices. */
  public static CommittedEntry skip(long firstIndex, long lastIndex, long stampMillis) {
    return new CommittedEntry(
        firstIndex, stampMillis, List.of(), List.of(), lastIndex - firstIndex, 0);
  }

  /** An entry without requesters on this node. */
  public static CommittedEntry of(long firstIndex, long stampMillis, List<Burst> bursts) {
    return new CommittedEntry(firstIndex, stampMillis, bursts, List.of());
  }

  /** An entry without changes that takes one index. */
  public static CommittedEntry empty(long index, long stampMillis) {
    return of(index, stampMillis, List.of());
  }

  /** Returns 0 for the later bursts of a long entry. */
  public static long bitOf(int burst) {
    return burst < Long.SIZE ? 1L << burst : 0;
  }

  long bytes() {
    long bytes = 0;
    for (int i = 0; i < bursts.size(); i++) {
      bytes += bursts.get(i).size();
    }
    return bytes;
  }

  public long lastIndex() {
    long count = 0;
    for (Burst burst : bursts) {
      count += burst.count();
    }
    return firstIndex + Math.max(count, 1) - 1 + skipped;
  }
}
