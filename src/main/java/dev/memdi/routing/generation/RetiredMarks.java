package dev.memdi.routing.generation;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.api.resharding.SessionMarks;
import dev.memdi.api.resharding.ShardStatus;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Caches which writes of Java clients a retired generation may have applied. Only that generation
 * has their outcomes, so their retries go there first. All other writes skip it.
 */
final class RetiredMarks {
  enum Coverage {
    NONE,
    COVERED,
    /** A shard of the write has not reported its marks yet. */
    UNKNOWN
  }

  /** It waits for a lock of the whole shard, which the query of the status does not. */
  private static final Operation ANY_READ = new Operation.Names(Bytes.EMPTY, Optional.empty(), 1);

  private final GenerationRouter router;
  private final GenerationSwitch generations;
  private final AtomicBoolean started = new AtomicBoolean();

  // Guarded by the lock of the switch.
  private final Map<Integer, SessionMarks> byShard = new HashMap<>();
  private final BitSet emptied = new BitSet(); // they have lost their logs, and would accept writes

  RetiredMarks(GenerationRouter router, GenerationSwitch generations) {
    this.router = router;
    this.generations = generations;
  }

  boolean isIdle() {
    return !started.get();
  }

  void load() {
    if (!started.getAndSet(true)) {
      IntStream.range(0, router.shards()).forEach(this::query);
    }
  }

  private void query(int shard) {
    generations.askUntilAnswered(
        router,
        shard,
        ShardStatus.QUERY,
        outcome -> {
          ShardStatus status = ShardStatus.in(outcome).orElseThrow();
          if (status.lifecycle().isOpen()
              && generations.follows(Rule.MARKS_ARE_READ_AFTER_RETIREMENT)) {
            awaitRetirement(shard);
          } else {
            generations.change(() -> byShard.put(shard, status.marks()));
          }
        });
  }

  /** A shard is locked from before the switch until it retires, so an intact one serves no read. */
  private void awaitRetirement(int shard) {
    generations.askUntilAnswered(
        router,
        shard,
        ANY_READ,
        outcome -> {
          if (outcome instanceof Outcome.Done) {
            generations.change(() -> emptied.set(shard));
          } else {
            query(shard);
          }
        });
  }

  /** Considers only the shards that a write can reach, so that no other one delays it. */
  Coverage coverage(Operation write, WriteNumber number) {
    BitSet shards = new BitSet();
    write.keys().forEach(key -> shards.set(router.shardOf(key)));
    if (shards.isEmpty() || router.own().needsCoordinator(write)) {
      shards.set(0);
    }
    if (shards.intersects(emptied)) {
      return Coverage.NONE;
    }
    boolean covered = false;
    for (int shard = shards.nextSetBit(0); shard >= 0; shard = shards.nextSetBit(shard + 1)) {
      SessionMarks marks = byShard.get(shard);
      if (marks == null) {
        return Coverage.UNKNOWN;
      }
      covered |= marks.covers(number.session(), number.logged());
    }
    return covered ? Coverage.COVERED : Coverage.NONE;
  }
}
