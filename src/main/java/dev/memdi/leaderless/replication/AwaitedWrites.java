package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Waits until this replica has all writes that a quorum had. Then it has every element that the
 * quorum knew, and not just those that a request names.
 */
public final class AwaitedWrites {
  private record Wait(DotSet writes, LongPredicate isOver, Runnable whenHere) {}

  private final PartitionState state;
  private final List<Wait> waits = new ArrayList<>();

  public AwaitedWrites(PartitionState state) {
    this.state = state;
  }

  boolean isEmpty() {
    return waits.isEmpty();
  }

  /**
   * Runs {@code whenHere} when the writes are here, or when the wait is over.
   *
   * @param isOver whether that is so at a time
   */
  public void await(DotSet writes, LongPredicate isOver, Runnable whenHere) {
    if (state.versionVector().containsAll(writes)) {
      whenHere.run();
    } else {
      waits.add(new Wait(writes, isOver, whenHere));
    }
  }

  public void review(long now) {
    if (waits.isEmpty()) {
      return;
    }
    List<Wait> ended =
        waits.stream()
            .filter(
                wait -> state.versionVector().containsAll(wait.writes()) || wait.isOver().test(now))
            .toList();
    waits.removeAll(ended);
    ended.forEach(wait -> wait.whenHere().run());
  }
}
