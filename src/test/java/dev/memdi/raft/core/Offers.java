package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The offers in one shard. Invariants check the commits of followers against them. */
public final class Offers {
  private record Receiver(NodeId id, long term) {}

  private final Map<Receiver, NavigableMap<Long, Configuration>> made = new HashMap<>();

  /** Whether a follower has committed more in this step than its leader has reported. */
  public static boolean isCommitByOffer(RaftCore before, Input input, StepResult step) {
    long commit = step.next().commit();
    return !before.isLeader()
        && !step.next().isLeader()
        && commit > before.commit()
        && switch (input) {
          case Input.Received(NodeId _, Message.Append append) -> commit > append.commit();
          case Input.Received(NodeId _, Message.SnapshotChunk _) -> false;
          default -> true;
        };
  }

  /** Whether a log has the last entry that {@code follower} has committed. */
  public static boolean hasCommitOf(RaftCore follower, Log log) {
    long index = follower.commit();
    return log.baseIndex() >= index || log.matches(index, follower.log().termAt(index));
  }

  /** Records the offers that a step sends, with the voters of that moment. */
  public void record(StepResult step) {
    for (Effect effect : step.now()) {
      if (effect instanceof Effect.Send(NodeId to, Message message) && indexIn(message) > 0) {
        made.computeIfAbsent(new Receiver(to, message.term()), _ -> new TreeMap<>())
            .putIfAbsent(indexIn(message), step.next().configuration());
      }
    }
  }

  private static long indexIn(Message message) {
    return switch (message) {
      case Message.Append append -> append.offer();
      case Message.Offer offer -> offer.index();
      default -> 0;
    };
  }

  /**
   * Whether an offer covers a follower's commit, and a majority of that offer's voters holds it.
   */
  public boolean isHeld(RaftCore follower, Predicate<NodeId> holds) {
    var offers = made.get(new Receiver(follower.self(), follower.term()));
    return offers != null
        && offers.tailMap(follower.commit()).values().stream()
            .anyMatch(voters -> voters.majority(holds));
  }
}
