package dev.memdi.api.resharding;

import dev.memdi.api.Changes;
import java.util.List;

/**
 * Where a watch continues when it leaves a generation.
 *
 * @param positions the first revision of each shard after its opening. Empty if changes may be
 *     missing: the watch then starts at the present, and reports a gap.
 */
public record Continuation(ShardGeneration generation, List<Long> positions) {
  /** The {@link Changes#next} of a retired shard's last page: no revision has further changes. */
  public static final long END = Long.MAX_VALUE;

  public Continuation {
    positions = List.copyOf(positions);
    if (!positions.isEmpty() && positions.size() != generation.shards()) {
      throw new IllegalArgumentException(positions.size() + " positions for " + generation);
    }
  }

  public static Continuation atPresent(ShardGeneration generation) {
    return new Continuation(generation, List.of());
  }

  /** Whether this is the last page of a retired shard. */
  public static boolean isLastPage(Changes page) {
    return page.next() == END;
  }

  public boolean isAtPresent() {
    return positions.isEmpty();
  }

  /** The revision to poll from; 0 for the present. */
  public long position(int shard) {
    return isAtPresent() ? 0 : positions.get(shard);
  }
}
