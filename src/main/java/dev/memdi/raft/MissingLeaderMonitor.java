package dev.memdi.raft;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.StartupGrace;
import dev.memdi.raft.core.campaign.LeaderWait;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Reports that a shard has had no leader for long, and when it has one again. */
final class MissingLeaderMonitor {
  /** A failover usually ends within this many election timeouts. */
  private static final int ELECTIONS = 5;

  private final ReplicaEnvironment environment;
  private final NodeId self;
  private final int shard;
  private final Logger log;
  private final long usual;
  private final long started;
  private LeaderWait wait = LeaderWait.NONE;

  /** The level at which the current wait was logged. */
  private @Nullable Level reported;

  MissingLeaderMonitor(ReplicaEnvironment environment, NodeId self, int shard, Logger log) {
    this.environment = environment;
    this.self = self;
    this.shard = shard;
    this.log = log;
    this.usual = environment.raft().suspectAfter().max().multipliedBy(ELECTIONS).toNanos();
    this.started = environment.clock().nanos();
  }

  /** The replica asks for votes, for the first time or again. */
  void asking() {
    long now = environment.clock().nanos();
    wait = wait.asking(now);
    if (wait.isLong(now, usual)) {
      String reason = wait.reason(self, now, usual);
      Level level = StartupGrace.level(Duration.ofNanos(now - started));
      if (level != reported) {
        log.atLevel(level)
            .log("{}: no leader for {} s: {}", Keyspaces.nameOf(shard), seconds(now), reason);
      }
      reported = level;
      environment.listener().leaderMissing(shard, Optional.of(reason));
    }
  }

  void voters(Configuration latest) {
    wait = wait.of(latest);
  }

  void answeredBy(NodeId member) {
    wait = wait.answeredBy(member, environment.clock().nanos());
  }

  void leaderHeard() {
    if (reported != null) {
      log.info(
          "{}: has a leader again after {} s",
          Keyspaces.nameOf(shard),
          seconds(environment.clock().nanos()));
    }
    end();
  }

  /** The replica stops waiting for a leader. */
  void end() {
    if (reported != null) {
      environment.listener().leaderMissing(shard, Optional.empty());
    }
    reported = null;
    wait = LeaderWait.NONE;
  }

  private long seconds(long now) {
    return Duration.ofNanos(now - wait.since()).toSeconds();
  }
}
