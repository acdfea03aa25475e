package dev.memdi.raft;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.environment.GroupCommit;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Writes that are not in the log yet, and the edges that wait for an answer to those that are. */
final class WriteQueue {
  /** {@code follower} is on the edge's node. It may commit the burst by itself if it is offered. */
  private record Waiting(
      Burst burst,
      Optional<Replicator.Write> write,
      @Nullable NodeId follower,
      boolean isOffered,
      long since) {
    @Nullable NodeId asked() {
      return isOffered ? follower : null;
    }
  }

  /**
   * The edge that waits for a burst, and the follower on its node, if that can answer all the
   * writes.
   *
   * @param commitAt the burst's index if a coordinator has sent it, and else 0. The follower then
   *     answers only the requests that it commits.
   */
  private record Requester(
      Optional<ActorRef<Answers>> edge, @Nullable NodeId follower, long commitAt) {}

  /** A larger entry saves little more, and takes too long for other shards to wait for it. */
  private static final long FULL_BYTES = 32 << 10;

  private final int shard;
  private final long limit;
  private final MessageSender sender;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final Map<Long, List<Requester>> requesters = new HashMap<>();
  private final PublishedTable table;
  private long waitingBytes;
  private int waitingWrites;
  private int ackedByLeader; // those of them that need no commit for their answer
  private long oversized; // the last burst above the limit, while it may be pending
  private long mayLockUntil; // no later entry of the log can have a lock
  private long releaseAt; // the last entry that releases a lock or evicts, until it is committed

  WriteQueue(int shard, ReplicaEnvironment environment, PublishedTable table) {
    this.table = table;
    this.sender = environment.sender();
    this.shard = shard;
    this.limit = environment.raft().pendingBytes();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Adds a write. Returns false, and adds nothing, if it would exceed the limit together with
   * {@code pending} bytes in the log. One message of a coordinator may exceed it, since keys stay
   * locked until that is applied. So may a burst that would never fit. Smaller ones then have the
   * limit beside it.
   */
  boolean add(
      Replicator.Write write, @Nullable NodeId follower, boolean mayOffer, long pending, long now) {
    int bytes = write.burst().size();
    boolean mayExceed =
        bytes > limit || BurstContent.of(write.burst()) == BurstContent.COORDINATION;
    long used = pending + waitingBytes;
    oversized = used < oversized ? 0 : oversized;
    if (used - (bytes > limit ? 0 : oversized) + (mayExceed ? 0 : bytes) > limit) {
      return false;
    }
    oversized = bytes > limit ? bytes : oversized;
    waiting.add(new Waiting(write.burst(), Optional.of(write), follower, mayOffer, now));
    waitingBytes += bytes;
    waitingWrites += write.burst().count();
    ackedByLeader += write.ackLeader().size();
    return true;
  }

  void addOwn(Burst burst, long now) {
    waiting.add(new Waiting(burst, Optional.empty(), null, false, now));
    waitingBytes += burst.size();
    waitingWrites += burst.count();
  }

  long bytes() {
    return waitingBytes;
  }

  int count() {
    return waitingWrites;
  }

  /** Whether the waiting writes neither wait for a {@link GroupCommit}, nor delay one. */
  boolean areUrgent() {
    return waitingBytes >= FULL_BYTES || ackedByLeader > 0;
  }

  /** How long the oldest write has waited, in nanoseconds. */
  long waited(long now) {
    return waiting.isEmpty() ? 0 : now - waiting.getFirst().since();
  }

  /** Proposes the oldest bursts. Only the last one may exceed {@code budget} bytes. */
  Input.Propose proposal(long budget, boolean defers, List<NodeId> saving) {
    List<Burst> bursts = new ArrayList<>();
    List<NodeId> asked = new ArrayList<>();
    for (var all = waiting.iterator(); all.hasNext() && budget > 0; ) {
      Waiting next = all.next();
      bursts.add(next.burst());
      budget -= next.burst().size();
      NodeId follower = next.asked();
      if (follower != null && !asked.contains(follower)) {
        asked.add(follower);
      }
      defers &= follower != null || !isOfRemoteCoordinator(next);
    }
    return new Input.Propose(bursts, asked, defers, saving);
  }

  /** A coordinator reads the replica on its own node, so that must not lag. */
  private static boolean isOfRemoteCoordinator(Waiting one) {
    return one.write().isPresent()
        && one.write().get().replyTo().path().address().hasGlobalScope()
        && BurstContent.of(one.burst()) == BurstContent.COORDINATION;
  }

  /**
   * Records the edges that wait for the entries that a step appended. The entries hold the waiting
   * bursts in order.
   */
  void appended(List<DurableChange> durables) {
    for (DurableChange durable : durables) {
      if (durable instanceof DurableChange.EntriesAppended appended) {
        appended.entries().forEach(this::recordRequesters);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // compares identity: an equal burst may be another one
  private void recordRequesters(Entry entry) {
    if (!(entry.payload() instanceof Payload.Commands commands)
        || waiting.isEmpty()
        || commands.bursts().getFirst() != waiting.getFirst().burst()) {
      return; // an entry of another leader, which this replica follows
    }
    List<Requester> replies = new ArrayList<>();
    long index = entry.first();
    for (Burst burst : commands.bursts()) {
      Waiting next = waiting.removeFirst();
      waitingBytes -= burst.size();
      waitingWrites -= burst.count();
      ackedByLeader -= next.write().isPresent() ? next.write().get().ackLeader().size() : 0;
      boolean ofCoordinator = BurstContent.of(burst) == BurstContent.COORDINATION;
      NodeId follower = !ofCoordinator && mayBeLocked() ? null : next.follower();
      replies.add(
          new Requester(
              next.write().map(Replicator.Write::replyTo), follower, ofCoordinator ? index : 0));
      if (ofCoordinator) {
        mayLockUntil = entry.last();
        releaseAt = isRelease(burst) ? entry.last() : releaseAt;
      } else if (BurstEncoder.isEvict(burst)) {
        releaseAt = entry.last(); // the leaders of other shards must see that there is free memory
      } else if (next.write().isPresent() && !mayBeLocked()) {
        acknowledgeAtOnce(next.write().get(), index);
      }
      index += burst.count();
    }
    requesters.put(entry.first(), replies);
  }

  /** This replica now leads, with a log up to that index. */
  void lead(long lastIndex) {
    mayLockUntil = lastIndex;
  }

  /** A write that meets a lock must be retried, and an edge that has its answer would not. */
  private boolean mayBeLocked() {
    return table.appliedIndex() < mayLockUntil || table.delaysAcks();
  }

  private static boolean isRelease(Burst burst) {
    return TransactionCodec.isRelease(BurstContent.startOfMessage(burst));
  }

  /** Tells the edges whose writes wait here that the shard works. */
  void reportProgress() {
    Set<ActorRef<Answers>> edges = new LinkedHashSet<>();
    requesters.values().forEach(all -> all.forEach(one -> one.edge().ifPresent(edges::add)));
    waiting.forEach(one -> one.write().ifPresent(write -> edges.add(write.replyTo())));
    Answers report = new Answers(shard, Answers.Progress.LONG_COMMAND);
    edges.forEach(edge -> sender.send(edge, report, MessageSize.of(report)));
  }

  /** Whether the last release of a lock, or eviction, was committed since the last call. */
  boolean takeRelease(long commit) {
    boolean committed = releaseAt != 0 && releaseAt <= commit;
    releaseAt = committed ? 0 : releaseAt;
    return committed;
  }

  /** Answers writes with {@code ack=leader}. */
  private void acknowledgeAtOnce(Replicator.Write write, long firstIndex) {
    if (write.ackLeader().isEmpty()) {
      return;
    }
    List<Answers.Answer> answers = new ArrayList<>();
    long index = firstIndex;
    for (long sequence : write.ackLeader()) {
      answers.add(
          new Answers.Answer(
              sequence,
              new Outcome.Done(
                  new Result.Written(new Revision(index++), false),
                  new Assurance.Acknowledged(Ack.LEADER))));
    }
    Answers all = new Answers(shard, answers);
    sender.send(write.replyTo(), all, MessageSize.of(all));
  }

  /** Returns an entry with the edges that this replica must answer, and removes them. */
  CommittedEntry takeRequesters(Entry entry, long stampMillis, List<Burst> bursts, RaftCore core) {
    List<Requester> waited = requesters.isEmpty() ? null : requesters.remove(entry.first());
    if (waited == null) {
      int count = core.isLeader() ? bursts.size() : 0;
      return new CommittedEntry(
          entry.first(), stampMillis, bursts, Collections.nCopies(count, Optional.empty()));
    }
    List<Optional<ActorRef<Answers>>> edges = new ArrayList<>(bursts.size());
    long answeredTwice = 0;
    for (Requester one : waited) {
      NodeId follower = one.follower();
      boolean answers = follower != null && core.commitsByItself(follower, entry.last());
      if (answers && one.commitAt() != 0) {
        table.followerAnswers(one.commitAt());
      } else if (!answers && follower != null && one.commitAt() == 0 && core.keepsUp(follower)) {
        answeredTwice |= CommittedEntry.bitOf(edges.size());
      }
      edges.add(answers && one.commitAt() == 0 ? Optional.empty() : one.edge());
    }
    return new CommittedEntry(entry.first(), stampMillis, bursts, edges, 0, answeredTwice);
  }

  /**
   * Forgets the waiting edges. Their writes in the log may still be committed, but under another
   * leader: the edges ask that one.
   */
  void dropRequesters() {
    requesters.clear();
  }

  /** Returns writes that are not in the log to their edges. */
  void rejectRest(LongFunction<RejectedBurst> rejection) {
    for (Waiting rest : waiting) {
      rest.write().ifPresent(write -> write.rejectTo().tell(rejection.apply(write.number())));
    }
    waiting.clear();
    waitingBytes = 0;
    waitingWrites = 0;
    ackedByLeader = 0;
  }
}
