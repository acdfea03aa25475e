package dev.memdi.raft.core.campaign;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.log.Configuration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks how long a replica has asked for votes without hearing from a leader, and which voters
 * answer. A failover takes a few elections. A longer wait needs an operator, so the replica reports
 * it.
 *
 * @param since when it began to ask, or {@link RaftCore#NEVER}
 * @param voters the members whose votes count
 * @param answers when each member answered last
 */
public record LeaderWait(long since, Configuration voters, SortedMap<NodeId, Long> answers) {
  /** There is a leader, or there was one until now. */
  public static final LeaderWait NONE =
      new LeaderWait(RaftCore.NEVER, Configuration.NONE, new TreeMap<>());

  public LeaderWait {
    answers = Collections.unmodifiableSortedMap(new TreeMap<>(answers));
  }

  /** The replica asks for votes, for the first time or again. */
  public LeaderWait asking(long now) {
    return since == RaftCore.NEVER ? new LeaderWait(now, voters, answers) : this;
  }

  public LeaderWait of(Configuration latest) {
    return new LeaderWait(since, latest, answers);
  }

  /** A member answered, with any result. */
  public LeaderWait answeredBy(NodeId member, long now) {
    SortedMap<NodeId, Long> more = new TreeMap<>(answers);
    more.put(member, now);
    return new LeaderWait(since, voters, more);
  }

  /** Whether the wait is longer than {@code usual}. */
  public boolean isLong(long now, long usual) {
    return since != RaftCore.NEVER && now - since > usual;
  }

  /**
   * Describes what the replica waits for.
   *
   * @param usual a voter that has not answered for this long counts as silent
   */
  public String reason(NodeId self, long now, long usual) {
    if (voters.voters().isEmpty()) {
      return "it does not know the other members";
    }
    List<String> silent =
        voters
            .voterIds()
            .filter(id -> !id.equals(self) && isSilent(id, now, usual))
            .map(NodeId::name)
            .toList();
    return silent.isEmpty()
        ? "all voters answer, but none gets a majority"
        : "no answer from " + String.join(", ", silent);
  }

  private boolean isSilent(NodeId voter, long now, long usual) {
    Long last = answers.get(voter);
    return last == null || now - last > usual;
  }
}
