package dev.memdi.raft;

import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.campaign.LeaderWait;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;

/** Reports that a shard has had no leader for long, and when it has one again. */
final class MissingLeaderMonitor {
  /** A failover usually ends within this many election timeouts. */
  private static final int ELECTIONS = 5;

  private final ReplicaEnvironment environment;
  private final NodeId self;
  private final int shard;
  private final Logger log;
  private final long usual;
  private LeaderWait wait = LeaderWait.NONE;
  private boolean reported;

  MissingLeaderMonitor(ReplicaEnvironment environment, NodeId self, int shard, Logger log) {
    this.environment = environment;
    this.self = self;
    this.shard = shard;
    this.log = log;
    this.usual = environment.raft().suspectAfter().max().multipliedBy(ELECTIONS).toNanos();
  }

  /** The replica asks for votes, for the first time or again. */
  void asking() {
    long now = environment.clock().nanos();
    wait = wait.asking(now);
    if (wait.isLong(now, usual)) {
      String reason = wait.reason(self, now, usual);
      if (!reported) {
        log.warn("shard {}: no leader for {} s: {}{}", shard, seconds(now), reason, advice());
      }
      reported = true;
      environment.listener().leaderMissing(shard, Optional.of(reason));
    }
  }

  /** The catalog is the only shard that can be bootstrapped again while the cluster runs. */
  private String advice() {
    Keyspace keyspace = environment.keyspace();
    if (keyspace.name().equals(Keyspace.SYSTEM)) {
      return ". This is the cluster's catalog: clients are served, but settings, moves and keyspaces"
          + " can't change. If those nodes are lost for good: memdi catalog rebuild";
    }
    return keyspace.isOnDisk() && !Keyspace.isInternal(keyspace.name())
        ? ". If a majority of the disks is lost for good: memdi salvage"
        : "";
  }

  void voters(Configuration latest) {
    wait = wait.of(latest);
  }

  void answeredBy(NodeId member) {
    wait = wait.answeredBy(member, environment.clock().nanos());
  }

  void leaderHeard() {
    if (reported) {
      log.info(
          "shard {}: has a leader again after {} s", shard, seconds(environment.clock().nanos()));
    }
    end();
  }

  /** The replica stops waiting for a leader. */
  void end() {
    if (reported) {
      environment.listener().leaderMissing(shard, Optional.empty());
    }
    reported = false;
    wait = LeaderWait.NONE;
  }

  private long seconds(long now) {
    return Duration.ofNanos(now - wait.since()).toSeconds();
  }
}
