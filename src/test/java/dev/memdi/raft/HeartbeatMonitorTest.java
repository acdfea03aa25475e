package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import java.time.Duration;
import java.util.TreeSet;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** When a heartbeat is due and when a leader is suspected; the test is the clock and the timers. */
class HeartbeatMonitorTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final NodeId LEADER = Stage.OTHER.id();

  private final Stage.HandClock clock = new Stage.HandClock();
  private final TestInbox<Replicator.Command> replicator = TestInbox.create();
  private final TestInbox<ElectionCoordinator.Command> elections = TestInbox.create();

  /** A timer as it was set. */
  private record Timer(
      HeartbeatMonitor.Command message, Duration after, boolean inPlaceOfAnother) {}

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private BehaviorTestKit<HeartbeatMonitor.Command> monitor(long seed) {
    return BehaviorTestKit.create(
        HeartbeatMonitor.create(
            Stage.environment(KIT.system(), clock, seed), replicator.getRef(), elections.getRef()));
  }

  private static Timer timer(BehaviorTestKit<HeartbeatMonitor.Command> monitor) {
    Effect.TimerScheduled<?> scheduled = monitor.expectEffectClass(Effect.TimerScheduled.class);
    return new Timer(
        (HeartbeatMonitor.Command) scheduled.msg(), scheduled.duration(), scheduled.overriding());
  }

  private void ring(BehaviorTestKit<HeartbeatMonitor.Command> monitor, Timer timer) {
    clock.pass(timer.after());
    monitor.run(timer.message());
  }

  private static void assertDrawn(Duration silence) {
    assertThat(silence)
        .isGreaterThanOrEqualTo(Stage.raft().suspectAfter().min())
        .isLessThan(Stage.raft().suspectAfter().max());
  }

  /** Lets time pass without a heartbeat until the leader is suspected; returns how much. */
  private Duration silenceUntilSuspected(BehaviorTestKit<HeartbeatMonitor.Command> monitor) {
    Duration silence = Duration.ZERO;
    while (!elections.hasMessages()) {
      Timer look = timer(monitor);
      silence = silence.plus(look.after());
      ring(monitor, look);
    }
    assertSuspected();
    return silence;
  }

  private void assertSuspected() {
    assertThat(elections.getAllReceived()).containsExactly(new ElectionCoordinator.Suspect());
  }

  @Test
  void aSilenceDrawnFromTheRangeMakesItSuspect() {
    TreeSet<Duration> silences = new TreeSet<>();
    for (long seed = 0; seed < 20; seed++) {
      Duration silence = silenceUntilSuspected(monitor(seed));
      assertDrawn(silence);
      silences.add(silence);
    }
    assertThat(silences).hasSizeGreaterThan(10);
  }

  @Test
  void followerKeepsSuspectingASilentLeader() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    for (int i = 0; i < 3; i++) {
      assertDrawn(silenceUntilSuspected(monitor));
    }
  }

  @Test
  void heartbeatPostponesTheSuspicion() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    ring(monitor, timer(monitor));
    clock.pass(Duration.ofMillis(100));
    Timer look = timer(monitor);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));
    assertThat(monitor.hasEffects()).isFalse(); // costs no timer

    Duration left = look.after().minusMillis(100);
    clock.pass(left);
    monitor.run(look.message());

    assertDrawn(left.plus(silenceUntilSuspected(monitor)));
  }

  @Test
  void followersOfOneNodeLookAtTheSameTimesWhileTheirLeadersLive() {
    TreeSet<Long> looks = new TreeSet<>();
    for (long seed = 0; seed < 8; seed++) {
      clock.pass(Duration.ofMillis(7)); // they don't begin together
      BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(seed);
      looks.add(clock.nanos() + timer(monitor).after().toNanos());
    }
    assertThat(looks).hasSize(1);
  }

  @Test
  void theLostConnectionOfTheLeadersNodeMakesItSuspectAtOnceAndLookAgainSoon() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    timer(monitor);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));

    // by its name: a replica may keep the identity of an earlier run of its node
    monitor.run(new HeartbeatMonitor.ConnectionLost(new NodeId(LEADER.name(), 99)));

    assertSuspected();
    Timer soon = timer(monitor);
    assertThat(soon.after()).isEqualTo(Stage.raft().beatInterval().multipliedBy(2));
    assertThat(soon.inPlaceOfAnother()).isTrue();
    ring(monitor, soon);
    assertSuspected();
    assertDrawn(silenceUntilSuspected(monitor));
  }

  @Test
  void leaderHeardAfterALostConnectionGetsAFullTimeout() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    timer(monitor);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));
    monitor.run(new HeartbeatMonitor.ConnectionLost(LEADER));
    assertSuspected();
    Timer soon = timer(monitor);
    clock.pass(Duration.ofMillis(10));
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));

    Duration left = soon.after().minusMillis(10);
    clock.pass(left);
    monitor.run(soon.message());

    assertThat(elections.hasMessages()).isFalse();
    assertDrawn(left.plus(silenceUntilSuspected(monitor)));
  }

  @Test
  void theLostConnectionOfAnotherNodeIsNoReasonToSuspect() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    timer(monitor);
    monitor.run(new HeartbeatMonitor.ConnectionLost(LEADER)); // not its leader
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));
    monitor.run(new HeartbeatMonitor.ConnectionLost(Stage.THIRD.id()));

    assertThat(elections.hasMessages()).isFalse();
    assertThat(monitor.hasEffects()).isFalse();
  }

  @Test
  void leaderSendsHeartbeatsAtTheIntervalAndSuspectsNobody() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    Timer silence = timer(monitor);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));

    monitor.run(new HeartbeatMonitor.Lead());

    for (int i = 0; i < 2; i++) {
      Timer beat = timer(monitor);
      assertThat(beat.after()).isEqualTo(Stage.raft().beatInterval());
      ring(monitor, beat);
      assertThat(replicator.getAllReceived()).containsExactly(new Replicator.Heartbeat());
    }
    timer(monitor);
    ring(monitor, silence); // on its way when the timer was replaced
    monitor.run(new HeartbeatMonitor.ConnectionLost(LEADER));
    assertThat(elections.hasMessages()).isFalse();
    assertThat(monitor.hasEffects()).isFalse();
  }

  @Test
  void idleLeaderSendsTwoHeartbeatsWithinTheShortestElectionTimeout() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = idleLeader();

    Timer atRest = timer(monitor);

    assertThat(atRest.after())
        .isGreaterThan(Stage.raft().lease())
        .isLessThan(Stage.raft().suspectAfter().min().dividedBy(2));
    monitor.run(new HeartbeatMonitor.Busy());
    assertThat(timer(monitor).after()).isLessThanOrEqualTo(Stage.raft().beatInterval());
  }

  private BehaviorTestKit<HeartbeatMonitor.Command> idleLeader() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    timer(monitor);
    monitor.run(new HeartbeatMonitor.Lead());
    for (int i = 0; i < HeartbeatSchedule.IDLE_AFTER; i++) {
      ring(monitor, timer(monitor));
    }
    ring(monitor, timer(monitor)); // the first at rest comes when the others of the node do
    return monitor;
  }

  /** Or the member, which may not hear the leader, could get the votes of those that do. */
  @Test
  void idleLeaderKeepsItsLeaseWhileAMemberDoesNotAnswer() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = idleLeader();
    timer(monitor);

    monitor.run(new HeartbeatMonitor.MemberMissing());

    assertThat(timer(monitor).after())
        .isGreaterThan(Stage.raft().beatInterval())
        .isLessThan(Stage.raft().lease().multipliedBy(9).dividedBy(10));
  }

  @Test
  void pausesOfIdleAndBusyLeadersMayBeOfTheSameLength() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    Duration rest = HeartbeatSchedule.restInterval(Stage.raft());
    Timer look = timer(monitor);
    clock.pass(rest);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER)); // at rest, its next is due after rest

    clock.pass(look.after().minus(rest));
    monitor.run(look.message());

    Duration silence = look.after().minus(rest).plus(silenceUntilSuspected(monitor));
    assertDrawn(silence.minus(rest).plus(Stage.raft().beatInterval()));
  }

  /** A live leader would have work, and so send heartbeats often. */
  @Test
  void idleLeaderThatARequestWaitsForIsSuspectedAsSoonAsABusyOne() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    Timer look = timer(monitor);
    clock.pass(HeartbeatSchedule.restInterval(Stage.raft()));
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));
    Duration left = look.after().minus(HeartbeatSchedule.restInterval(Stage.raft()));
    clock.pass(left);
    monitor.run(look.message());
    Timer withoutRequest = timer(monitor);

    monitor.run(new HeartbeatMonitor.LeaderAwaited());

    assertThat(withoutRequest.message()).isEqualTo(look.message());
    assertDrawn(left.plus(silenceUntilSuspected(monitor)));
  }

  @Test
  void idleLeaderThatAnswersARequestMayPauseAsLongAsBefore() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    Duration rest = HeartbeatSchedule.restInterval(Stage.raft());
    timer(monitor);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));
    clock.pass(rest);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));
    monitor.run(new HeartbeatMonitor.LeaderAwaited());
    Timer look = timer(monitor);
    clock.pass(rest);

    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));

    clock.pass(look.after().minus(rest));
    monitor.run(look.message());
    Duration silence = look.after().minus(rest).plus(silenceUntilSuspected(monitor));
    assertDrawn(silence.minus(rest).plus(Stage.raft().beatInterval()));
  }

  @Test
  void leadersOfOneNodeSendHeartbeatsTogether() {
    TreeSet<Long> beats = new TreeSet<>();
    for (long seed = 0; seed < 8; seed++) {
      clock.pass(Duration.ofMillis(7)); // they don't begin together
      BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(seed);
      timer(monitor);
      monitor.run(new HeartbeatMonitor.Lead());
      beats.add(clock.nanos() + timer(monitor).after().toNanos());
    }
    assertThat(beats).hasSize(1);
  }

  @Test
  void formerLeaderStopsItsHeartbeatsAndWatchesTheNextLeader() {
    BehaviorTestKit<HeartbeatMonitor.Command> monitor = monitor(1);
    timer(monitor);
    monitor.run(new HeartbeatMonitor.LeaderHeard(LEADER));
    monitor.run(new HeartbeatMonitor.Lead());
    Timer beat = timer(monitor);
    clock.pass(Duration.ofHours(1));

    monitor.run(new HeartbeatMonitor.Follow());

    monitor.run(beat.message()); // on its way when the timer was replaced
    assertThat(replicator.hasMessages()).isFalse();
    monitor.run(new HeartbeatMonitor.ConnectionLost(LEADER)); // its leader before it led itself
    assertThat(elections.hasMessages()).isFalse();
    assertDrawn(silenceUntilSuspected(monitor));
  }
}
