package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Entry;
import java.util.OptionalLong;

/** The follower's part of log replication (Raft paper, figure 2, AppendEntries, receiver). */
final class FollowerReplication {
  private FollowerReplication() {}

  static void receive(StepBuilder s, NodeId from, Message.FromLeader message) {
    if (message.term() < s.term) {
      // Informs a former leader of the new term, so that a replica with a higher term is not stuck
      // (thesis §9.6). The answer does not confirm the leadership, so it must not extend a lease.
      s.reply(from, new Message.Rejected(s.term, 0, 0, 0, RaftCore.NEVER));
      return;
    }
    if (message.term() == s.term && s.leads()) {
      throw new IllegalStateException(
          "%s and %s both lead term %d".formatted(s.self, from, s.term));
    }
    Role.Follower known =
        message.term() == s.term && s.role instanceof Role.Follower f
            ? f
            : Role.Follower.WITHOUT_LEADER;
    s.become(message.term(), known.of(from));
    s.answeredLeaderAt = s.now;
    s.effect(new Effect.HeardLeader(from));
    s.clock = s.clock.heard(message.shardTime(), s.term, s.now, s.parameters.drift());
    switch (message) {
      case Message.Append append -> append(s, from, append);
      case Message.SnapshotChunk chunk -> Snapshotting.receive(s, from, chunk);
    }
    TailRecovery.ask(s, from);
  }

  private static void append(StepBuilder s, NodeId from, Message.Append append) {
    long previous = append.previousIndex();
    boolean compacted = previous < s.log.baseIndex();
    if (!compacted && !s.log.matches(previous, append.previousTerm())) {
      long hint = s.log.lastIndexWithin(append.previousTerm(), previous);
      s.reply(
          from, new Message.Rejected(s.term, previous, hint, s.log.termAt(hint), append.sentAt()));
      return;
    }
    long agreed = previous;
    for (Entry entry : append.entries()) {
      take(s, entry);
      agreed = entry.last();
    }
    if (compacted) {
      // Compacted entries are committed, so every later leader has them (§5.4.3).
      agreed = Math.max(agreed, s.log.baseIndex());
    }
    s.commitTo(s.rules.followerCommit(append.commit(), agreed, s.log.lastIndex()));
    FollowerCommit.offered(s, append.term(), append.offer());
    if (s.parameters.inMemory()) {
      FollowerCommit.stored(s, s.log.lastIndex(), s.log.lastTerm());
    }
    TailRecovery.agreed(s, agreed);
    if (append.entries().isEmpty() && !s.parameters.inMemory() && isBehindOnDisk(s)) {
      long told = s.rules.acknowledgedAtOnce(agreed);
      s.send(from, new Message.Appended(s.term, told, append.sentAt()));
    }
    s.reply(from, new Message.Appended(s.term, agreed, append.sentAt()));
  }

  /**
   * Whether the full answer may take long because of the disk. The term is durable by then, which
   * is all that the leader needs to keep its leadership.
   */
  private static boolean isBehindOnDisk(StepBuilder s) {
    OptionalLong persisted = ((Role.Follower) s.role).persisted();
    return persisted.isPresent() && persisted.getAsLong() < s.log.lastIndex();
  }

  /** The log is durable up to {@code index}, and so is the term. */
  static void persisted(StepBuilder s, long index, long term) {
    if (s.role instanceof Role.Follower follower && s.term == term) {
      s.role = follower.withPersisted(index);
    }
  }

  private static void take(StepBuilder s, Entry entry) {
    if (entry.last() <= s.log.baseIndex()) {
      return;
    }
    if (entry.first() <= s.log.lastIndex()) {
      if (!s.rules.contradicts(s.log, entry)) {
        return;
      }
      if (entry.first() <= s.commit) {
        throw new IllegalStateException(
            "%s is told to replace committed index %d (commit %d)"
                .formatted(s.self, entry.first(), s.commit));
      }
      s.truncateFrom(entry.first());
    }
    s.append(entry);
  }
}
