package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Message.SaveClaim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whose turn it is to save a snapshot, from the claims that a node has heard. A save slows
 * its whole node, so a claim for one shard counts for all. Nobody grants a turn, so there is
 * nothing to recover after a crash or a change of leader. Safety does not depend on turns.
 */
public record SaveTurns(List<Heard> claims) {
  public static final SaveTurns NONE = new SaveTurns(List.of());

  /** A replica repeats its claim at this interval. */
  public static final Duration INTERVAL = Duration.ofMillis(250);

  /** A claim that is not repeated ends after this time, so that nobody waits for a silent node. */
  public static final long EXPIRY_NANOS = 8 * INTERVAL.toNanos();

  /** Claims that were made at the same time have crossed by then, even if one message is lost. */
  private static final long LISTEN_NANOS = 2 * INTERVAL.toNanos();

  /** The latest claim of a replica, and when it arrived. */
  public record Heard(String node, int shard, SaveClaim claim, long at) {}

  /** With fewer than three voters, no majority is free during any save. */
  public static boolean areTakenBy(RaftCore core, long tableBytes) {
    return tableBytes >= core.rules().minTableBytesForTurns()
        && core.configuration().voterCount() > 2
        && core.configuration().isVoter(core.self());
  }

  public SaveTurns with(Heard heard) {
    List<Heard> next = new ArrayList<>(claims);
    next.removeIf(old -> old.node.equals(heard.node) && old.shard == heard.shard);
    next.add(heard);
    next.removeIf(it -> it.claim.state() == SaveClaim.State.IDLE || isExpired(it, heard.at));
    return new SaveTurns(List.copyOf(next));
  }

  /** Whether the replica with that ticket may begin, after it has listened since that time. */
  public boolean isTurnOf(RaftCore core, long ticket, long listensSince, long now) {
    String self = core.self().name();
    Predicate<Heard> isAhead =
        it ->
            it.claim.state() == SaveClaim.State.SAVING
                || it.claim.ticket() < ticket
                || (it.claim.ticket() == ticket && it.node.compareTo(self) < 0);
    int ahead = voters(core, now, isAhead.and(it -> !it.node.equals(self))).size();
    return now - listensSince >= LISTEN_NANOS
        && core.rules().leavesMajorityFree(ahead, core.configuration().voterCount());
  }

  /** The voters whose nodes are saving a snapshot of any shard. */
  public List<NodeId> saving(RaftCore core, long now) {
    return claims.isEmpty()
        ? List.of()
        : voters(core, now, it -> it.claim.state() == SaveClaim.State.SAVING);
  }

  private List<NodeId> voters(RaftCore core, long now, Predicate<Heard> counts) {
    List<String> nodes =
        claims.stream().filter(counts.and(it -> !isExpired(it, now))).map(Heard::node).toList();
    return core.configuration().voterIds().filter(id -> nodes.contains(id.name())).toList();
  }

  private static boolean isExpired(Heard heard, long now) {
    return now - heard.at > EXPIRY_NANOS;
  }
}
