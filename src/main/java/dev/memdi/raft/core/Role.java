package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Log;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/** The role of a replica in its term. */
public sealed interface Role {
  /**
   * Follows {@code leader}, once it knows one.
   *
   * @param arriving the snapshot that is arriving, if there is one
   * @param persisted the last known index up to which the own log is durable; empty if the term may
   *     not be durable yet
   * @param stored the own log is stored up to this index, and equals the leader's
   * @param offered the highest index of the leader's {@link Message.Offer}s
   */
  record Follower(
      Optional<NodeId> leader,
      Optional<Arriving> arriving,
      OptionalLong persisted,
      long stored,
      long offered)
      implements Role {
    public static final Follower WITHOUT_LEADER =
        new Follower(Optional.empty(), Optional.empty(), OptionalLong.empty(), 0, 0);

    Follower of(NodeId other) {
      return new Follower(Optional.of(other), arriving, persisted, stored, offered);
    }

    Follower receiving(Arriving snapshot) {
      return new Follower(leader, Optional.of(snapshot), persisted, stored, offered);
    }

    /** The snapshot has arrived, but is not stored yet. */
    Follower installed() {
      return new Follower(
          leader,
          Optional.empty(),
          persisted.isPresent() ? OptionalLong.of(0) : OptionalLong.empty(),
          0,
          offered);
    }

    Follower withPersisted(long index) {
      return new Follower(leader, arriving, OptionalLong.of(index), stored, offered);
    }

    Follower withStored(long index) {
      return new Follower(leader, arriving, persisted, Math.max(stored, index), offered);
    }

    Follower withOffered(long index) {
      return new Follower(leader, arriving, persisted, stored, Math.max(offered, index));
    }
  }

  /** Has voted for itself in this term and waits for other votes. */
  record Candidate() implements Role {}

  /**
   * Was elected in this term.
   *
   * @param firstIndex the index of the term's no-op: no read is served before it is committed
   * @param persisted the own log is durable up to this index
   * @param peers the progress of each other member
   * @param reads reads that wait for their round of heartbeats, oldest first
   * @param snapshot the snapshot for members that lack compacted entries
   * @param transfer the current leadership transfer
   * @param leaseForfeited whether a transfer was started in this term: no lease of the term is
   *     valid after that
   * @param offered the highest index that was offered to any follower
   * @param onDiskAfter see {@link Input.OnDisk}
   */
  record Leader(
      long firstIndex,
      long persisted,
      SortedMap<NodeId, Progress> peers,
      List<PendingRead> reads,
      SnapshotState snapshot,
      Optional<TransferState> transfer,
      boolean leaseForfeited,
      long offered,
      long onDiskAfter)
      implements Role {

    /** The entries after this index can be sent, from memory or from disk. */
    long sendsAfter(Log log) {
      return Math.min(log.baseIndex(), onDiskAfter);
    }

    /** Whether only the disk has the next entries for that member. */
    public boolean sendsFromDisk(Progress member, Log log) {
      return member.next() <= log.baseIndex()
          && member.next() > onDiskAfter
          && !(member.mode() instanceof Progress.Mode.Installing);
    }

    Leader withOnDiskAfter(long index) {
      return withIndices(persisted, offered, index);
    }

    Leader withPersisted(long index) {
      return withIndices(index, offered, onDiskAfter);
    }

    Leader withOffered(long index) {
      return withIndices(persisted, Math.max(offered, index), onDiskAfter);
    }

    private Leader withIndices(long persisted, long offered, long onDiskAfter) {
      return new Leader(
          firstIndex,
          persisted,
          peers,
          reads,
          snapshot,
          transfer,
          leaseForfeited,
          offered,
          onDiskAfter);
    }

    Leader withPeers(SortedMap<NodeId, Progress> progresses) {
      return with(progresses, reads, snapshot);
    }

    Leader withReads(List<PendingRead> waiting) {
      return with(peers, List.copyOf(waiting), snapshot);
    }

    Leader withSnapshot(SnapshotState state) {
      return with(peers, reads, state);
    }

    private Leader with(
        SortedMap<NodeId, Progress> peers, List<PendingRead> reads, SnapshotState snapshot) {
      return new Leader(
          firstIndex,
          persisted,
          peers,
          reads,
          snapshot,
          transfer,
          leaseForfeited,
          offered,
          onDiskAfter);
    }

    Leader withTransfer(Optional<TransferState> state) {
      boolean forfeited = leaseForfeited || state.map(TransferState::told).orElse(false);
      return new Leader(
          firstIndex, persisted, peers, reads, snapshot, state, forfeited, offered, onDiskAfter);
    }
  }

  /** An arriving snapshot: the chunks before {@code nextChunk} are there. */
  record Arriving(NodeId from, Log.Base base, int nextChunk) {}

  /**
   * A read that waits.
   *
   * @param requestedAt a majority must confirm the leadership as of this time; {@link
   *     RaftCore#NEVER} under a lease
   * @param index the log must be committed up to here
   */
  record PendingRead(long token, long requestedAt, long index) {}

  record TransferState(NodeId target, long startedAt, boolean told) {}

  /** The leader's snapshot for members that lack compacted entries. */
  sealed interface SnapshotState {
    record None() implements SnapshotState {}

    record Capturing() implements SnapshotState {}

    /** See {@link Input.SnapshotTaken}. */
    record Ready(Log.Base base, int chunks, int windows) implements SnapshotState {}
  }
}
