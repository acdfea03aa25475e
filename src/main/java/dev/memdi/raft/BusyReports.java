package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.codec.Allowance;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.store.PublishedTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Reports to the edges that a replica's store runs a long command. They then wait, and do not
 * retry. A replica that is cut off from its shard reports nothing, so their requests time out.
 */
final class BusyReports {
  /** An edge with a request in flight retries it within this time, unless it gets reports. */
  private static final long REMEMBERED_NANOS = 10_000_000_000L;

  private final ReplicaEnvironment environment;
  private final CoreDriver driver;
  private final Answers report;
  private final Map<ActorRef<Answers>, long[]> edges = new LinkedHashMap<>(); // last contacts

  /**
   * @param thread runs tasks on the thread that calls this object
   */
  BusyReports(
      ReplicaEnvironment environment,
      int shard,
      CoreDriver driver,
      PublishedTable table,
      Executor thread) {
    this.environment = environment;
    this.driver = driver;
    this.report = new Answers(shard, Answers.Progress.LONG_COMMAND);
    table.onBusy(toOwnSession -> thread.execute(() -> send(toOwnSession)));
  }

  void askedBy(ActorRef<Answers> edge) {
    long now = environment.clock().nanos();
    long[] contact = edges.get(edge);
    if (contact == null) {
      forgetSilent(now);
      edges.put(edge, new long[] {now});
    } else {
      contact[0] = now;
    }
  }

  /** Only sessions give reads an allowance. Other senders would take a report for their answer. */
  void askedBy(Replicator.ReadLocal read) {
    if (read.reads().stream().anyMatch(one -> Allowance.of(one.sequence()) != Allowance.ANY)) {
      askedBy(read.replyTo());
    }
  }

  /**
   * @param toOwnSession reports to this node's session, whose writes a follower answers
   */
  void send(Runnable toOwnSession) {
    long now = environment.clock().nanos();
    if (driver.core().isLeader() || hearsLeader(now)) {
      toOwnSession.run();
      forgetSilent(now);
      edges.forEach((edge, contact) -> {
        contact[0] = now;
        environment.sender().send(edge, report, MessageSize.of(report));
      });
    }
  }

  private boolean hearsLeader(long now) {
    long heardAt = driver.leaderHeardAt();
    return driver.core().leader().isPresent()
        && heardAt != RaftCore.NEVER
        && now - heardAt < 2 * HeartbeatSchedule.restInterval(environment.raft()).toNanos();
  }

  private void forgetSilent(long now) {
    edges.values().removeIf(contact -> now - contact[0] > REMEMBERED_NANOS);
  }
}
