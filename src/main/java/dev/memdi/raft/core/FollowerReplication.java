package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Entry;
import java.util.OptionalLong;

/** The follower's part of log replication (Raft paper, figure 2, AppendEntries, receiver). */
final class FollowerReplication {
  private FollowerReplication() {}

  static void receive(StepBuilder d, NodeId from, Message.FromLeader message) {
    if (message.term() < d.term) {
      // Informs a former leader of the new term, so that a replica with a higher term is not stuck
      // (thesis §9.6). The answer does not confirm the leadership, so it must not extend a lease.
      d.reply(send(from, new Message.Rejected(d.term, 0, 0, 0, RaftCore.NEVER)));
      return;
    }
    if (message.term() == d.term && d.leads()) {
      throw new IllegalStateException(
          "%s and %s both lead term %d".formatted(d.self, from, d.term));
    }
    Role.Follower known =
        message.term() == d.term && d.role instanceof Role.Follower f ? f : Role.Follower.OF_NOBODY;
    d.become(message.term(), known.of(from));
    d.answeredLeaderAt = d.now;
    d.effect(new Effect.HeardLeader(from));
    switch (message) {
      case Message.Append append -> {
        hearTime(d, append.shardTime());
        append(d, from, append);
      }
      case Message.SnapshotChunk chunk -> {
        hearTime(d, chunk.shardTime());
        Snapshotting.receive(d, from, chunk);
      }
    }
    TailRecovery.ask(d, from);
  }

  private static void hearTime(StepBuilder d, long shardTime) {
    d.clock = d.clock.heard(shardTime, d.term, d.now, d.parameters.drift());
  }

  private static Effect send(NodeId to, Message message) {
    return new Effect.Send(to, message);
  }

  private static void append(StepBuilder d, NodeId from, Message.Append append) {
    long previous = append.previousIndex();
    boolean compacted = previous < d.log.baseIndex();
    if (!compacted && !d.log.matches(previous, append.previousTerm())) {
      long hint = d.log.lastIndexWithin(append.previousTerm(), previous);
      d.reply(
          send(
              from,
              new Message.Rejected(d.term, previous, hint, d.log.termAt(hint), append.sentAt())));
      return;
    }
    long agreed = previous;
    for (Entry entry : append.entries()) {
      take(d, entry);
      agreed = entry.last();
    }
    if (compacted) {
      // Compacted entries are committed, so every later leader has them (§5.4.3).
      agreed = Math.max(agreed, d.log.baseIndex());
    }
    d.commitTo(d.rules.followerCommit(append.commit(), agreed, d.log.lastIndex()));
    TailRecovery.agreed(d, agreed);
    if (append.entries().isEmpty() && isBehindOnDisk(d)) {
      long told = d.rules.toldAtOnce(agreed);
      d.send(from, new Message.Appended(d.term, told, append.sentAt()));
    }
    d.reply(send(from, new Message.Appended(d.term, agreed, append.sentAt())));
  }

  /**
   * Whether the full answer may take long because of the disk. The term is durable by then, which
   * is all that the leader needs to keep its leadership.
   */
  private static boolean isBehindOnDisk(StepBuilder d) {
    OptionalLong persisted = ((Role.Follower) d.role).persisted();
    return persisted.isPresent() && persisted.getAsLong() < d.log.lastIndex();
  }

  /** The log is durable up to {@code index}, and so is the term. */
  static void persisted(StepBuilder d, long index, long term) {
    if (d.role instanceof Role.Follower follower && d.term == term) {
      d.role = follower.withPersisted(index);
    }
  }

  private static void take(StepBuilder d, Entry entry) {
    if (entry.last() <= d.log.baseIndex()) {
      return;
    }
    if (entry.first() <= d.log.lastIndex()) {
      if (!d.rules.contradicts(d.log, entry)) {
        return;
      }
      if (entry.first() <= d.commit) {
        throw new IllegalStateException(
            "%s is told to replace committed index %d (commit %d)"
                .formatted(d.self, entry.first(), d.commit));
      }
      d.truncateFrom(entry.first());
    }
    d.append(entry);
  }
}
