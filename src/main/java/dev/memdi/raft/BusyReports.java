package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.codec.Allowance;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Reports to the edges that a replica's store runs a long command, or that commits wait for a voter
 * that catches up. They then wait, and do not retry. A replica that is cut off from its shard
 * reports nothing, so their requests time out.
 */
final class BusyReports {
  /** An edge with a request in flight retries it within this time, unless it gets reports. */
  private static final long REMEMBERED_NANOS = 10_000_000_000L;

  private final ReplicaEnvironment environment;
  private final CoreDriver driver;
  private final Answers report;
  private final Map<ActorRef<Answers>, long[]> edges = new LinkedHashMap<>(); // last contacts
  private long commit; // at the last heartbeat
  private long unstalledAt; // when no entry had waited for a whole heartbeat interval
  private long caughtUp; // the entries and chunks that the lagging voters had at the last heartbeat

  BusyReports(ReplicatorContext shared, CoreDriver driver) {
    this.environment = shared.environment;
    this.driver = driver;
    this.report = new Answers(shared.shard, Answers.Progress.LONG_COMMAND);
    shared.actors.publishedTable().onBusy(toOwnSession -> shared.run(() -> send(toOwnSession)));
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

  /** After another voter has stopped, the majority may need one that lags by many seconds. */
  void reportCatchUp() {
    RaftCore core = driver.core();
    long now = environment.clock().nanos();
    long before = caughtUp;
    caughtUp = 0;
    if (core.role() instanceof Role.Leader leader
        && core.commit() == commit
        && commit < core.log().lastIndex()) {
      leader
          .peers()
          .forEach((id, peer) -> {
            if (core.configuration().isVoter(id) && peer.match() < commit) {
              caughtUp += peer.match() + peer.chunksHeld();
            }
          });
    } else {
      commit = core.commit();
      unstalledAt = now;
    }
    if (before > 0
        && caughtUp > before
        && now - unstalledAt > core.parameters().quorumNanos() / 2) {
      send(() -> {});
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
