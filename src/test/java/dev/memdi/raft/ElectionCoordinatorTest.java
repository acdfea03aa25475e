package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Clock;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.SaveTurns;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.BootstrapGate;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.MovePace;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.raft.environment.UnreadyIndexes;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.capacity.KeyspaceUse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/** When a replica campaigns. */
class ElectionCoordinatorTest {
  /** Time stands still, so nothing is tried again. */
  private static final ActorTestKit KIT = ActorTestKit.create(ManualTime.config());

  private static final Peer SELF = new Peer(new NodeId("a", 1), "127.0.0.1:1");
  private static final Peer OTHER = new Peer(new NodeId("b", 2), "127.0.0.1:2");
  private static final Configuration BOTH =
      Configuration.of(List.of(Member.voter(SELF), Member.voter(OTHER)));

  private static final AtomicLong NANOS = new AtomicLong();

  private final TestProbe<Replicator.Command> replicator = KIT.createTestProbe();
  private final TestProbe<Optional<String>> missing = KIT.createTestProbe();
  private final ActorRef<ElectionCoordinator.Command> coordinator =
      KIT.spawn(
          ElectionCoordinator.create(
              environment(),
              new ReplicaRefs(KIT.system(), 0),
              new ElectionCoordinator.Start(SELF, 7, replicator.getRef())));

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  @Test
  void suspicionAsksTheReplicatorWhatItWouldStandWith() {
    coordinator.tell(new ElectionCoordinator.Suspect());
    replicator.expectMessageClass(Replicator.DescribeCandidate.class);
  }

  @Test
  void theSupportOfAMajorityBeginsATerm() {
    coordinator.tell(new ElectionCoordinator.Suspect());
    replicator.expectMessageClass(Replicator.DescribeCandidate.class);
    coordinator.tell(new ElectionCoordinator.Candidate(voteRequest(), true, BOTH));
    coordinator.tell(
        new ElectionCoordinator.Answer(
            OTHER, SELF.id(), 7, voteRequest().term(), true, true, true, 4, OptionalLong.of(12)));
    replicator.expectMessage(new Replicator.ShardTimeSeen(12));
    replicator.expectMessage(new Replicator.BeginTerm(4, false));
  }

  @Test
  void messageForAnotherIncarnationOrShardIsIgnored() {
    coordinator.tell(
        new ElectionCoordinator.Ask(OTHER, new NodeId("a", 99), 7, voteRequest(), true));
    coordinator.tell(new ElectionCoordinator.Ask(OTHER, SELF.id(), 8, voteRequest(), true));
    coordinator.tell(new ElectionCoordinator.Ask(OTHER, SELF.id(), 7, voteRequest(), true));
    assertThat(replicator.expectMessageClass(Replicator.ConsiderVote.class).candidate())
        .isEqualTo(OTHER);
    replicator.expectNoMessage();
  }

  /** It once stayed in progress without a retry, and so was deaf to every later suspicion. */
  @Test
  void aLeaderHeardMeanwhileEndsTheCampaignForGood() {
    coordinator.tell(new ElectionCoordinator.Suspect());
    replicator.expectMessageClass(Replicator.DescribeCandidate.class);
    coordinator.tell(new ElectionCoordinator.LeaderHeard());
    coordinator.tell(new ElectionCoordinator.Candidate(voteRequest(), true, BOTH));
    coordinator.tell(new ElectionCoordinator.Suspect());
    replicator.expectMessageClass(Replicator.DescribeCandidate.class);
  }

  @Test
  void longWaitForALeaderIsReportedAndSoIsItsEnd() {
    coordinator.tell(new ElectionCoordinator.Suspect());
    replicator.expectMessageClass(Replicator.DescribeCandidate.class);
    coordinator.tell(new ElectionCoordinator.Candidate(voteRequest(), true, BOTH));
    missing.expectNoMessage();

    NANOS.addAndGet(Duration.ofSeconds(30).toNanos());
    ManualTime.get(KIT.system()).timePasses(Duration.ofSeconds(1)); // it asks again

    assertThat(missing.receiveMessage()).contains("no answer from b");
    coordinator.tell(new ElectionCoordinator.LeaderHeard());
    assertThat(
            missing.fishForMessage(
                Duration.ofSeconds(3),
                told ->
                    told.isEmpty()
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore()))
        .isNotEmpty();
  }

  @Test
  void missingLeaderIsWarnedOfOnceAndNotDuringTheStart() {
    Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    EventRecordingLogger log =
        new EventRecordingLogger(new SubstituteLogger("elections", events, false), events);
    var monitor = new MissingLeaderMonitor(environment(), SELF.id(), Keyspaces.SYSTEM_SHARD, log);
    monitor.voters(BOTH);

    for (int second = 0; second < 600; second += 10) {
      monitor.asking();
      NANOS.addAndGet(Duration.ofSeconds(10).toNanos());
    }

    assertThat(events)
        .extracting(event ->
            event.getLevel()
                + " "
                + MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
        .containsExactly(
            "INFO the catalog: no leader for 10 s: no answer from b",
            "WARN the catalog: no leader for 120 s: no answer from b");
  }

  private static VoteRequest voteRequest() {
    return new VoteRequest(SELF.id(), 5, 4, 10, false);
  }

  private ReplicaEnvironment environment() {
    Settings settings = Settings.from(ConfigFactory.empty());
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return NANOS.get();
          }

          @Override
          public long epochMillis() {
            return 0;
          }
        };
    return new ReplicaEnvironment(
        SELF,
        clock,
        new SplittableRandom(1),
        new MessageSender(KIT.system()),
        settings.raft(),
        LiveSettings.fixed(settings),
        settings.cluster().keyspaces().byDefault(),
        Optional.empty(),
        BootstrapGate.OPEN,
        /* orderlyStart= */ false,
        SafetyRules.RAFT,
        new ReplicaListener() {
          @Override
          public void stepped(int shard, RaftCore before, Input input, StepResult step) {}

          @Override
          public void leaderMissing(int shard, Optional<String> reason) {
            missing.getRef().tell(reason);
          }
        },
        new DataMemory(Long.MAX_VALUE),
        KeyspaceUse.unlimited(),
        new CacheBudget(settings.limits(), settings.raft(), 0, Accounts.ample()),
        new MovePace(clock, () -> Long.MAX_VALUE),
        new AtomicReference<>(SaveTurns.NONE),
        Stage.noGroups(),
        /* revisions= */ Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        (_, _, _) -> {},
        new UnreadyIndexes());
  }
}
