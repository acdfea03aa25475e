package dev.memdi.raft;

import static dev.memdi.raft.LoneReplica.bootstraps;
import static dev.memdi.raft.LoneReplica.declare;
import static dev.memdi.raft.LoneReplica.hears;
import static dev.memdi.raft.LoneReplica.preVote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.storage.LogEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.persistence.testkit.ProcessingSuccess;
import org.apache.pekko.persistence.testkit.WriteEvents;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a replica comes to be, in memory and on disk. */
class ShardReplicaTest {
  private static final ShardBootstrap.InitialVoters ALL =
      Stage.initialVoters(Stage.SELF, Stage.OTHER, Stage.THIRD);

  private static final NodeId FOURTH = new NodeId("d", 4);

  /** Each test has its own journal, which may still write after the actors have stopped. */
  private final ActorTestKit kit = ActorTestKit.create(MemoryLog.CONFIG);

  private final PersistenceTestKit journal = PersistenceTestKit.create(kit.system());
  private Optional<LoneReplica> started = Optional.empty();

  private void stop() {
    started.ifPresent(LoneReplica::stop);
    started = Optional.empty();
    journal.resetPolicy();
  }

  @AfterEach
  void shutDown() {
    stop();
    kit.shutdownTestKit();
  }

  private LoneReplica inMemory() {
    return start(new LoneReplica(kit, Optional.empty()));
  }

  private LoneReplica onDisk() {
    return start(new LoneReplica(kit, Optional.of(MemoryLog.PLUGINS)));
  }

  private LoneReplica start(LoneReplica replica) {
    stop();
    started = Optional.of(replica);
    return replica;
  }

  private List<DurableChange> persisted() {
    return MemoryLog.persisted(journal, LoneReplica.LOG);
  }

  @Test
  void blankReplicaAnswersAtOnceThatItHasNoData() {
    TestProbe<Changes> pieces = kit.createTestProbe();

    inMemory().tell(new ShardReplica.ReadChanges(Bytes.EMPTY, 5, pieces.getRef()));

    assertThat(pieces.receiveMessage()).isEqualTo(new Changes(0, 5, 0, false, List.of()));
  }

  @Test
  void blankReplicaProposesOnceItSeesEnoughNodes() {
    LoneReplica replica = inMemory();
    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER));
    replica.pass(Duration.ofSeconds(1));
    assertThat(bootstraps(replica.tell())).isEmpty();

    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER, Stage.THIRD));

    ShardReplica.BootstrapMessage first =
        (ShardReplica.BootstrapMessage)
            replica.await(ShardReplica.BootstrapMessage.class::isInstance, Duration.ofMillis(200));
    assertThat(first.message())
        .isEqualTo(
            new ShardBootstrap.Message.Prepare(
                new ShardBootstrap.Ballot(1, Stage.SELF.id()), ALL, Stage.SELF));
    assertThat(
            LoneReplicator.only(ShardReplica.BootstrapMessage.class, replica.said).stream()
                .filter(about -> about.message().equals(first.message()))
                .map(ShardReplica.BootstrapMessage::to))
        .containsExactly(Stage.SELF.id(), Stage.OTHER.id(), Stage.THIRD.id());
  }

  @Test
  void aBlankReplicaPromises() {
    assertThat(bootstraps(inMemory().tell(preVote(1, ALL))))
        .containsExactly(
            new ShardBootstrap.Message.Promise(LoneReplica.ballot(1), Stage.SELF.id(), List.of()));
  }

  @Test
  void declaredInitialVoterIsCreatedAndReportsTheShard() {
    List<Object> said = inMemory().tell(declare(1, ALL), preVote(2, ALL));

    assertThat(bootstraps(said))
        .containsExactly(new ShardBootstrap.Message.Exists(LoneReplica.ballot(2), ALL));
  }

  @Test
  void messageForAnotherIncarnationIsIgnored() {
    LoneReplica replica = inMemory();
    NodeId another = new NodeId(Stage.SELF.id().name(), 99);

    replica.tell(
        new ShardReplica.BootstrapMessage(another, declare(1, ALL).message()),
        new ShardReplica.Invite(ALL, Stage.OTHER, another));

    assertThat(bootstraps(replica.tell(preVote(2, ALL))))
        .hasOnlyElementsOfType(ShardBootstrap.Message.Promise.class);
  }

  @Test
  void initialVoterStartsOnceItsCreationIsDurable() {
    LoneReplica replica = onDisk();
    replica.awaitBlank();

    replica.tell(declare(1, ALL));

    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(ALL);
    assertThat(persisted()).containsExactly(new DurableChange.Created(Stage.SELF.id(), ALL, true));
  }

  @Test
  void replicaThatIsBeingCreatedPromisesNothing() {
    LoneReplica replica = onDisk();
    replica.awaitBlank();
    CountDownLatch disk = new CountDownLatch(1);
    journal.withPolicy((id, operation) -> {
      if (operation instanceof WriteEvents) {
        await(disk);
      }
      return ProcessingSuccess.getInstance();
    });
    ShardBootstrap.InitialVoters rivals = Stage.initialVoters(Stage.SELF, Stage.OTHER);
    try {
      List<Object> said =
          replica.tell(declare(1, ALL), preVote(2, rivals), declare(2, rivals), preVote(3, ALL));

      assertThat(bootstraps(said)).isEmpty();
    } finally {
      disk.countDown();
    }
    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(ALL);
    assertThat(bootstraps(replica.said))
        .noneMatch(ShardBootstrap.Message.Promise.class::isInstance);
    assertThat(persisted()).containsExactly(new DurableChange.Created(Stage.SELF.id(), ALL, true));
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void invitedInitialVoterStartsAsOne() {
    LoneReplica replica = onDisk();
    replica.awaitBlank();

    replica.tell(new ShardReplica.Invite(ALL, Stage.OTHER, Stage.SELF.id()));

    replica.awaitCreated(Duration.ZERO);
    assertThat(persisted()).containsExactly(new DurableChange.Created(Stage.SELF.id(), ALL, true));
  }

  @Test
  void laterMemberIsNoInitialVoter() {
    LoneReplica replica = onDisk();
    replica.awaitBlank();
    ShardBootstrap.InitialVoters others = Stage.initialVoters(Stage.OTHER, Stage.THIRD);

    replica.tell(new ShardReplica.Invite(others, Stage.OTHER, Stage.SELF.id()));

    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(others);
    assertThat(persisted())
        .containsExactly(new DurableChange.Created(Stage.SELF.id(), others, false));
  }

  @Test
  void aBlankReplicaThatHearsOfTheShardFoundsNoneEvenAfterARestart() {
    LoneReplica replica = onDisk();
    replica.awaitBlank();
    ShardBootstrap.InitialVoters others = Stage.initialVoters(Stage.OTHER, Stage.THIRD);

    replica.tell(hears(new ShardBootstrap.Message.Exists(LoneReplica.ballot(0), others)));

    assertFoundsNone(replica);
    journal.expectNextPersisted(LoneReplica.LOG, LogEvent.of(new DurableChange.Discarded()));
    LoneReplica restarted = onDisk();
    restarted.awaitBlank();
    assertFoundsNone(restarted);
    assertThat(persisted()).containsExactly(new DurableChange.Discarded());
    // but it may be taken in
    restarted.tell(new ShardReplica.Invite(others, Stage.OTHER, Stage.SELF.id()));
    assertThat(restarted.awaitCreated(Duration.ZERO)).isEqualTo(others);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRemovedReplicaIsReplacedByABlankOneWithAnotherIdentity(boolean hasLog) {
    LoneReplica replica = hasLog ? onDisk() : inMemory();
    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER));
    replica.await(said -> replica.isKnownToBeUnborn(), Duration.ZERO, preVote(1, ALL));
    replica.tell(declare(1, ALL));
    replica.awaitCreated(Duration.ZERO);
    NodeId first = Stage.SELF.id();
    NodeId second = ReplicaIdentity.next(first);

    replica.tell(new ShardReplica.Dismiss(second, ALL.lineage(), 0));
    replica.awaitBlank();

    assertThat(replica.isKnownToBeUnborn()).isTrue();
    assertThat(bootstraps(replica.said))
        .contains(new ShardBootstrap.Message.Blank(new Peer(second, Stage.SELF.address())));
    // whatever was for the removed replica does not revive it
    replica.tell(declare(2, ALL), new ShardReplica.Invite(ALL, Stage.OTHER, first));
    List<ShardBootstrap.Message> answers = bootstraps(replica.tell(preVote(3, ALL)));
    assertThat(answers).noneMatch(ShardBootstrap.Message.Exists.class::isInstance);
    if (!hasLog) { // what all others have forgotten is created again, and that takes its promise
      assertThat(answers)
          .contains(new ShardBootstrap.Message.Promise(LoneReplica.ballot(3), first, List.of()));
    }

    replica.tell(new ShardReplica.Invite(ALL, Stage.OTHER, second));
    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(ALL);
    // and the second one is not the one that was removed
    replica.tell(new ShardReplica.Dismiss(second, ALL.lineage(), 0));
    assertThat(bootstraps(replica.tell(hears(new ShardBootstrap.Message.Blank(Stage.OTHER)))))
        .hasOnlyElementsOfType(ShardBootstrap.Message.Exists.class);
    if (hasLog) {
      assertThat(persisted())
          .containsExactly(
              new DurableChange.Created(first, ALL, true),
              new DurableChange.Discarded(),
              new DurableChange.Created(second, ALL, false));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void aBlankReplicaIsSilentWhileItsShardExistsElsewhere(boolean hasLog) {
    LoneReplica replica = hasLog ? onDisk() : inMemory();
    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER, Stage.THIRD));
    replica.await(ShardReplica.BootstrapMessage.class::isInstance, Duration.ofMillis(200));
    ShardBootstrap.InitialVoters others = Stage.initialVoters(Stage.OTHER, Stage.THIRD);

    replica.tell(hears(new ShardBootstrap.Message.Exists(LoneReplica.ballot(0), others)));

    assertThat(proposesIn(replica, Duration.ofMinutes(1))).isFalse();
    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER, Stage.THIRD));
    assertThat(proposesIn(replica, Duration.ofMinutes(1))).as("nothing has changed").isFalse();

    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER, new Peer(FOURTH, "127.0.0.1:4")));
    assertThat(proposesIn(replica, Duration.ofMillis(200)))
        .as("the cluster changed, but a log records that the shard exists")
        .isEqualTo(!hasLog);

    replica.tell(hears(new ShardBootstrap.Message.Exists(LoneReplica.ballot(0), others)));
    assertThat(proposesIn(replica, Duration.ofMinutes(1))).isFalse();
    if (hasLog) {
      replica.tell(new ShardReplica.Dismiss(Stage.SELF.id(), others.lineage(), 1));
      assertThat(proposesIn(replica, Duration.ofMillis(200))).as("the leader asks").isTrue();
    }
  }

  private static boolean proposesIn(LoneReplica replica, Duration time) {
    replica.tell();
    replica.pass(time);
    return !bootstraps(replica.tell()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaRemovedBeforeItsCreationTakesAnotherIdentity(boolean hasLog) {
    LoneReplica replica = hasLog ? onDisk() : inMemory();
    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER));
    replica.await(said -> replica.isKnownToBeUnborn(), Duration.ZERO, preVote(1, ALL));
    NodeId second = ReplicaIdentity.next(Stage.SELF.id());

    replica.tell(new ShardReplica.Dismiss(second, ALL.lineage(), 0));

    replica.awaitBlank();
    assertThat(bootstraps(replica.said))
        .contains(new ShardBootstrap.Message.Blank(new Peer(second, Stage.SELF.address())));
    replica.tell(new ShardReplica.Invite(ALL, Stage.OTHER, Stage.SELF.id()));
    assertThat(bootstraps(replica.tell(preVote(3, ALL))))
        .noneMatch(ShardBootstrap.Message.Exists.class::isInstance);
    replica.tell(new ShardReplica.Invite(ALL, Stage.OTHER, second));
    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(ALL);
  }

  @Test
  void theEdgeHearsLastThatAReplicaThatHasFailedIsNoMore() {
    LoneReplica replica = inMemory();
    replica.tell(declare(1, Stage.initialVoters(Stage.SELF)));
    replica.awaitCreated(Duration.ZERO);
    replica.holdReplicatorInNewTerm(false);

    replica.failActors();
    replica.letReplicatorGo();

    replica.expectEnd();
    replica.tell();
    List<LeaderChange> heard = LoneReplicator.only(LeaderChange.class, replica.said);
    assertThat(heard).hasSizeGreaterThan(1).endsWith(LeaderChange.noReplica(0));
  }

  private static void assertFoundsNone(LoneReplica replica) {
    assertThat(bootstraps(replica.tell(preVote(1, ALL)))).isEmpty();
    replica.tell(LoneReplica.view(Stage.SELF, Stage.OTHER, Stage.THIRD));
    int before = replica.said.size();
    replica.tell(new ShardReplica.Dismiss(Stage.SELF.id(), ALL.lineage(), 1)); // a leader asks
    replica.await(ShardReplica.BootstrapMessage.class::isInstance, Duration.ofMillis(200));
    assertThat(bootstraps(replica.said.subList(before, replica.said.size())))
        .hasOnlyElementsOfType(ShardBootstrap.Message.Blank.class);
  }
}
