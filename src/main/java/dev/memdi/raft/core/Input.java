package dev.memdi.raft.core;

import dev.memdi.api.Burst;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.MembershipChange;
import java.util.List;

/** An event that a replica reacts to. */
public sealed interface Input {
  /** The inputs that a replica ignores unless it leads. */
  sealed interface ForLeader extends Input {}

  /** A message from a peer. */
  record Received(NodeId from, Message message) implements Input {}

  /**
   * Writes of clients. The leader appends what it accepts, and accepts none during a leadership
   * transfer.
   *
   * @param asked the followers whose nodes have forwarded some of the writes, and can answer them
   * @param defers whether followers that no write waits for may get the entries later
   * @param saving the voters whose nodes are saving a snapshot, so that no write should wait for
   *     them
   */
  record Propose(List<Burst> bursts, List<NodeId> asked, boolean defers, List<NodeId> saving)
      implements ForLeader {
    /** Writes that the leader answers, and sends to all followers at once. */
    public Propose(List<Burst> bursts) {
      this(bursts, List.of(), false, List.of());
    }
  }

  /** A timer: the leader sends the entries that it has deferred. */
  record SendDeferred() implements ForLeader {}

  /**
   * Linearizable reads, which the caller knows by {@code token}.
   *
   * @param resumedAt the end of the last pause that the clock did not count: leases from before are
   *     not trusted
   * @param conflicts false if no offered entry changes what the reads see
   */
  record Read(long token, long resumedAt, boolean conflicts) implements Input {}

  /** The leader skips the indices up to this one, unless its log has reached it. */
  record SkipTo(long index) implements ForLeader {}

  /** A timer: a leader sends heartbeats, and every replica checks its timeouts. */
  record Heartbeat() implements Input {}

  /** A large message is still in flight to {@code peer}, so nothing that it lacks is lost yet. */
  record InTransit(NodeId peer) implements ForLeader {}

  /** Sends the commit index to all followers, also to those whose acknowledgement is in flight. */
  record AnnounceCommit() implements ForLeader {}

  /**
   * The log is durable up to {@code index}, an entry of {@code entryTerm}, as it was in {@code
   * term}.
   */
  record Persisted(long index, long entryTerm, long term) implements Input {}

  /** A candidate asks for a vote, or for a pre-vote (thesis §9.6). */
  record ConsiderVote(VoteRequest voteRequest, boolean preVote) implements Input {}

  /**
   * The own election coordinator won the pre-vote in {@code term}, and wants to begin the next
   * term.
   */
  record BeginTerm(long term, boolean transfer) implements Input {}

  /**
   * The own election coordinator reports the votes for this replica in {@code term}.
   *
   * @param supporters the voters that have everything they acknowledged
   * @param suspects the voters with a suspect log
   * @param floor see {@link RevisionRules#termSkipsTo}; 0 if the term must not skip indices
   */
  record BecomeLeader(long term, List<NodeId> supporters, List<NodeId> suspects, long floor)
      implements Input {
    public BecomeLeader {
      supporters = List.copyOf(supporters);
      suspects = List.copyOf(suspects);
    }
  }

  /** A peer has this term. */
  record TermSeen(long term) implements Input {}

  /** Another replica has heard that the shard time is at least this, in milliseconds. */
  record ShardTimeSeen(long shardTime) implements Input {}

  record Change(MembershipChange change) implements ForLeader {}

  /** Transfer leadership to {@code target}. */
  record Transfer(NodeId target) implements ForLeader {}

  /** The target of the current transfer, if there is one, will not become leader. */
  record GiveUpTransfer() implements ForLeader {}

  /**
   * The snapshot that {@link Effect.TakeSnapshot} requested is ready.
   *
   * @param windows multiplies {@link Parameters#snapshotWindow} for this snapshot
   */
  record SnapshotTaken(Log.Base base, int chunks, int windows) implements ForLeader {}

  /** A member that lacks compacted entries after this index gets pages, and no snapshot. */
  record OnDisk(long after) implements ForLeader {}

  /** A part of the leader's log, which it has read from its disk in this term for that member. */
  record SendPage(NodeId peer, Log page) implements ForLeader {}

  /** The entries after the leader's snapshot take too much memory. Its members start again. */
  record GiveUpSnapshot() implements ForLeader {}

  /**
   * The log up to {@code index} may be compacted.
   *
   * @param onDisk whether the disk keeps the entries after a snapshot in progress, so that the log
   *     need not
   */
  record Compact(long index, boolean onDisk) implements Input {
    public Compact(long index) {
      this(index, false);
    }
  }
}
