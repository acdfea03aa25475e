package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The timers of a replica. For a leader, they trigger heartbeats. For a follower, they detect a
 * leader that is silent or whose connection has closed. Safety does not depend on them.
 */
final class HeartbeatMonitor {
  sealed interface Command {}

  /** This replica became leader. */
  record Lead() implements Command {}

  /** This replica is a follower. */
  record Follow() implements Command {}

  /** A message from the leader arrived. */
  record LeaderHeard(NodeId leader) implements Command {}

  /**
   * The connection to a node closed. If the node was the leader, that is reason enough for a
   * pre-vote.
   */
  record ConnectionLost(NodeId node) implements Command {}

  /** A request has been waiting for the leader, which would send heartbeats often if it lived. */
  record LeaderAwaited() implements Command {}

  /** This replica leads, and has more to do than to send heartbeats. */
  record Busy() implements Command {}

  /** This replica leads, and a member has not answered its last heartbeats. */
  record MemberMissing() implements Command {}

  private record HeartbeatDue() implements Command {}

  private record CheckSilence() implements Command {}

  private static final String TIMER = "beat-or-silence";

  private final ReplicaEnvironment environment;
  private final TimerScheduler<Command> timers;
  private final ActorRef<Replicator.Command> replicator;
  private final ActorRef<ElectionCoordinator.Command> elections;
  private final Duration betweenChecks;
  private Optional<NodeId> leader = Optional.empty();
  private long heardAt;
  private long lastPause; // between the last two messages of the leader, in nanoseconds
  private boolean awaited; // by a request, since its last message
  private Duration silence = Duration.ZERO; // the silence after which it suspects the leader

  private HeartbeatMonitor(
      ReplicaEnvironment environment,
      TimerScheduler<Command> timers,
      ActorRef<Replicator.Command> replicator,
      ActorRef<ElectionCoordinator.Command> elections) {
    this.environment = environment;
    this.timers = timers;
    this.replicator = replicator;
    this.elections = elections;
    this.betweenChecks = HeartbeatSchedule.restInterval(environment.raft());
  }

  static Behavior<Command> create(
      ReplicaEnvironment environment,
      ActorRef<Replicator.Command> replicator,
      ActorRef<ElectionCoordinator.Command> elections) {
    return Behaviors.withTimers(
        timers -> new HeartbeatMonitor(environment, timers, replicator, elections).follow());
  }

  private Behavior<Command> lead() {
    HeartbeatSchedule schedule = new HeartbeatSchedule(environment.raft());
    awaitHeartbeat(schedule);
    return Behaviors.receiveMessage(command -> {
      switch (command) {
        case HeartbeatDue due -> {
          replicator.tell(new Replicator.Heartbeat());
          schedule.afterHeartbeat();
          awaitHeartbeat(schedule);
        }
        case Busy busy -> {
          if (schedule.busy()) {
            awaitHeartbeat(schedule);
          }
        }
        case MemberMissing missing -> {
          if (schedule.missesMember()) {
            awaitHeartbeat(schedule);
          }
        }
        case Follow _ -> {
          return follow();
        }
        case Lead _, LeaderHeard _, ConnectionLost _, LeaderAwaited _, CheckSilence _ -> {}
      }
      return Behaviors.same();
    });
  }

  private void awaitHeartbeat(HeartbeatSchedule schedule) {
    timers.startSingleTimer(
        TIMER, new HeartbeatDue(), schedule.untilNext(environment.clock().nanos()));
  }

  private Behavior<Command> follow() {
    leader = Optional.empty();
    listen(drawn());
    return Behaviors.receiveMessage(command -> {
      switch (command) {
        case LeaderHeard heard -> {
          long now = environment.clock().nanos();
          leader = Optional.of(heard.leader());
          lastPause = now - heardAt;
          heardAt = now;
          awaited = false;
        }
        case LeaderAwaited waits -> {
          if (!awaited && leaderRests()) {
            awaited = true;
            awaitCheck();
          }
        }
        case CheckSilence check -> check();
        case ConnectionLost lost -> {
          if (leader.filter(id -> id.name().equals(lost.node().name())).isPresent()) {
            elections.tell(new ElectionCoordinator.Suspect());
            // messages that the leader sent before it died may still arrive and end the campaign:
            // check again
            listen(environment.raft().beatInterval().multipliedBy(2));
          }
        }
        case Lead _ -> {
          return lead();
        }
        case Follow _, HeartbeatDue _, Busy _, MemberMissing _ -> {}
      }
      return Behaviors.same();
    });
  }

  /**
   * How long the leader may be silent. One at rest is given as much time after its next heartbeat
   * was due as a busy one, since a pause of its process is as long for both. But no request waits
   * for that.
   */
  private Duration allowedSilence() {
    return leaderRests() && !awaited
        ? silence
            .plus(HeartbeatSchedule.restInterval(environment.raft()))
            .minus(environment.raft().beatInterval())
        : silence;
  }

  private boolean leaderRests() {
    return lastPause > environment.raft().lease().toNanos();
  }

  private void check() {
    if (environment.clock().nanos() - heardAt >= allowedSilence().toNanos()) {
      elections.tell(new ElectionCoordinator.Suspect());
      listen(drawn());
    } else {
      if (silence.compareTo(environment.raft().suspectAfter().min()) < 0) {
        silence = drawn(); // the leader was heard after its connection was lost
      }
      awaitCheck();
    }
  }

  private Duration drawn() {
    return environment.between(
        environment.raft().suspectAfter().min(), environment.raft().suspectAfter().max());
  }

  /** Sets the silence after which the leader is suspected. */
  private void listen(Duration suspicious) {
    heardAt = environment.clock().nanos();
    lastPause = 0;
    awaited = false;
    silence = suspicious;
    awaitCheck();
  }

  /**
   * Schedules the next check for the end of that silence, or for the node's common check before it.
   * A heartbeat that arrives by then postpones the first, and the thread does not wake for each
   * shard separately.
   */
  private void awaitCheck() {
    long now = environment.clock().nanos();
    Duration left = allowedSilence().minusNanos(now - heardAt);
    Duration together = HeartbeatSchedule.untilMultiple(betweenChecks, now);
    timers.startSingleTimer(
        TIMER, new CheckSilence(), left.compareTo(together) < 0 ? left : together);
  }
}
