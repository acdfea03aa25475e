package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends new entries at once only to a majority. The other voters get them in batches, which saves
 * messages and fsyncs. To Raft, a deferred entry is a slow message, so safety does not depend on
 * this.
 */
final class DeferredEntries {
  /** A larger batch would save little more. */
  private static final long MAX_BYTES = 32 << 10;

  /**
   * Smaller differences of round trips are noise. A node's shards should choose the same follower.
   */
  private static final long ROUND_TRIP_NANOS = 2_000_000;

  private DeferredEntries() {}

  /**
   * Sends to the followers that were asked, and to the fastest others until there is a majority.
   * While a voter saves a snapshot, sends to all free followers. They may be dead, so they count
   * only if they have all committed entries.
   */
  static void sendToMajority(StepBuilder s, List<NodeId> asked, List<NodeId> saving) {
    List<NodeId> chosen = new ArrayList<>(asked);
    if (!saving.isEmpty()) {
      s.leader().peers().keySet().stream().filter(id -> !saving.contains(id)).forEach(chosen::add);
    }
    long needed = saving.isEmpty() ? 0 : s.commit;
    while (!s.configuration()
        .majority(
            id -> id.equals(s.self) || (chosen.contains(id) && keepsUp(s.progress(id), needed)))) {
      NodeId next = fastest(s, chosen);
      if (next == null) {
        break;
      }
      chosen.add(next);
    }
    for (Map.Entry<NodeId, Progress> peer : s.leader().peers().entrySet()) {
      Progress progress = peer.getValue();
      if (chosen.contains(peer.getKey())
          || !(progress.mode() instanceof Progress.Mode.Streaming streaming)
          || !s.configuration().isVoter(peer.getKey())
          || s.log.bytesAfter(progress.next() - 1) >= MAX_BYTES) {
        LeaderReplication.send(s, peer.getKey(), false);
      } else if (!streaming.deferred()) {
        s.mode(peer.getKey(), new Progress.Mode.Streaming(streaming.movedAt(), true));
      }
    }
  }

  /**
   * A slow or dead follower is not chosen for long, since the next batch lets another overtake it.
   */
  private static @Nullable NodeId fastest(StepBuilder s, List<NodeId> chosen) {
    Map.Entry<NodeId, Progress> best = null;
    for (Map.Entry<NodeId, Progress> peer : s.leader().peers().entrySet()) {
      if (!chosen.contains(peer.getKey())
          && (best == null || isFaster(peer.getValue(), best.getValue()))) {
        best = peer;
      }
    }
    return best == null ? null : best.getKey();
  }

  private static boolean isFaster(Progress one, Progress other) {
    return one.match() == other.match()
        ? roundTrip(one) + ROUND_TRIP_NANOS < roundTrip(other)
        : one.match() > other.match();
  }

  private static long roundTrip(Progress progress) {
    return progress.confirmedAt() == RaftCore.NEVER
        ? 0
        : progress.heardAt() - progress.confirmedAt();
  }

  private static boolean keepsUp(Progress progress, long needed) {
    return progress.mode() instanceof Progress.Mode.Streaming && progress.match() >= needed;
  }
}
