package dev.memdi.raft;

import static dev.memdi.raft.LoneReplica.bootstraps;
import static dev.memdi.raft.LoneReplica.declare;
import static dev.memdi.raft.LoneReplica.hears;
import static dev.memdi.raft.LoneReplica.preVote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.durable.IncompleteLogException;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica with a log: restarts, and failures of the log. */
@Tag("long")
class ShardReplicaLogTest {
  private static final ShardBootstrap.InitialVoters ALONE = Stage.initialVoters(Stage.SELF);

  /** An earlier run of this node. */
  private static final Peer EARLIER =
      new Peer(new NodeId(Stage.SELF.id().name(), 99L << 32), "127.0.0.1:99");

  private static final ShardBootstrap.InitialVoters EARLIER_ALL =
      Stage.initialVoters(EARLIER, Stage.OTHER, Stage.THIRD);
  private static final DurableChange CREATED_EARLIER = Stage.created(EARLIER, EARLIER_ALL);
  private static final DurableChange TERM_3 = new DurableChange.TermAdvanced(3, Optional.empty());
  private static final Duration ALMOST_THE_PAUSE = Duration.ofMillis(950);
  private static final Duration A_LITTLE = Duration.ofMillis(100);

  /** Each test has its own journal, which may still write after the actors have stopped. */
  private final ActorTestKit kit = ActorTestKit.create(MemoryLog.CONFIG);

  private final PersistenceTestKit journal = PersistenceTestKit.create(kit.system());
  private Optional<LoneReplica> started = Optional.empty();

  @AfterEach
  void stop() {
    started.ifPresent(LoneReplica::stop);
    kit.shutdownTestKit();
  }

  private LoneReplica replica() {
    LoneReplica replica = new LoneReplica(kit, Optional.of(MemoryLog.PLUGINS));
    started = Optional.of(replica);
    return replica;
  }

  /** A shard of this replica alone, created in this run. */
  private LoneReplica created() {
    LoneReplica replica = replica();
    replica.awaitBlank();
    replica.tell(declare(1, ALONE));
    replica.awaitCreated(Duration.ZERO);
    return replica;
  }

  private List<DurableChange> persisted() {
    return MemoryLog.persisted(journal, LoneReplica.LOG);
  }

  private void earlier(DurableChange... changes) {
    MemoryLog.hold(journal, LoneReplica.LOG, changes);
  }

  private static ShardReplica.Dismiss dismiss(
      ShardBootstrap.InitialVoters initialVoters, long term) {
    return new ShardReplica.Dismiss(Stage.SELF.id(), initialVoters.lineage(), term);
  }

  /** Until a message to its replicator, and whatever that says to the replica, has arrived. */
  private static void awaitReplicator(LoneReplica replica) {
    replica
        .replicator()
        .tell(
            new Replicator.Write(
                1, LoneReplicator.burst(10), List.of(), replica.anyone(), replica.anyone()));
    replica.await(RejectedBurst.class);
  }

  @Test
  void theOnlyMemberOfItsShardCampaignsAtOnceWhenItComesBack() {
    earlier(Stage.created(EARLIER, Stage.initialVoters(EARLIER)), TERM_3);
    replica().awaitCampaign();
  }

  @Test
  void aReplicaThatComesBackIsWhatItWas() {
    earlier(CREATED_EARLIER, TERM_3);
    LoneReplica replica = replica();
    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(EARLIER_ALL);

    Message beat = new Message.Append(3, 0, 0, List.of(), 0, 0, 0, 0);
    long lineage = EARLIER_ALL.lineage();
    replica.replicator().tell(new Replicator.FromPeer(Stage.OTHER, Stage.SELF.id(), lineage, beat));
    replica.replicator().tell(new Replicator.FromPeer(Stage.THIRD, EARLIER.id(), lineage, beat));

    // under the identity that its log has, where its node is now; to the other one it is deaf
    assertThat(replica.await(Replicator.FromPeer.class))
        .isEqualTo(
            new Replicator.FromPeer(
                new Peer(EARLIER.id(), Stage.SELF.address()),
                Stage.THIRD.id(),
                lineage,
                new Message.Appended(3, 0, 0)));
    assertThat(persisted()).containsExactly(CREATED_EARLIER, TERM_3);
  }

  @Test
  void aFailingWriteSuspendsItUntilItComesBackWithWhatIsDurable() {
    LoneReplica replica = created();
    journal.failNextPersisted(LoneReplica.LOG, new IOException("no space left"));

    replica.replicator().tell(new Replicator.BeginTerm(0, true));

    replica.await(LeaderChange.noReplica(0)::equals, Duration.ZERO);
    assertThat(LoneReplicator.only(LoneReplica.Suspended.class, replica.said)).hasSize(1);
    assertThat(bootstraps(replica.tell(preVote(9, ALONE)))).isEmpty();
    replica.pass(ALMOST_THE_PAUSE);
    assertThat(bootstraps(replica.tell(preVote(9, ALONE)))).isEmpty();
    replica.pass(A_LITTLE);
    assertThat(replica.awaitCreated(A_LITTLE)).isEqualTo(ALONE);
    assertThat(persisted())
        .containsExactly(new DurableChange.Created(Stage.SELF.id(), ALONE, true));
    // it knows nothing of the vote that was not durable, and can begin that term again
    replica.replicator().tell(new Replicator.BeginTerm(0, true));
    replica.await(new LeaderChange(0, 1, Optional.of(Stage.SELF))::equals, Duration.ZERO);
    assertThat(persisted())
        .contains(new DurableChange.TermAdvanced(1, Optional.of(Stage.SELF.id())));
  }

  @Test
  void replicaThatSteppedAsideBeginsNoTermAfterItsLogFailed() {
    LoneReplica replica = created();
    replica.tell(
        new ShardReplica.StepAside(), new ShardReplica.LogFailed(new IOException("no space left")));
    replica.awaitCreated(A_LITTLE);

    replica.replicator().tell(new Replicator.BeginTerm(0, true));

    awaitReplicator(replica);
    assertThat(LoneReplicator.only(LeaderChange.class, replica.said))
        .containsExactly(LeaderChange.noReplica(0));
  }

  @Test
  void bootstrapThatCouldNotBeWrittenDidNotHappen() {
    LoneReplica replica = replica();
    replica.awaitBlank();
    journal.failNextPersisted(LoneReplica.LOG, new IOException("no space left"));

    replica.ref.tell(declare(1, ALONE));

    replica.await(LoneReplica.Suspended.class);
    replica.awaitBlank();
    assertThat(bootstraps(replica.tell(preVote(2, ALONE))))
        .filteredOn(
            said -> !(said instanceof ShardBootstrap.Message.Blank)) // said again from time to time
        .hasOnlyElementsOfType(ShardBootstrap.Message.Promise.class);
    assertThat(persisted()).isEmpty();
  }

  @Test
  void aLogThatCannotBeReadForAWhileIsTriedAgain() {
    earlier(CREATED_EARLIER);
    journal.failNextRead(LoneReplica.LOG, new IOException("a disk that is not there"));
    LoneReplica replica = replica();

    replica.await(LoneReplica.Suspended.class);

    assertThat(bootstraps(replica.tell(preVote(9, EARLIER_ALL)))).isEmpty();
    assertThat(replica.awaitCreated(A_LITTLE)).isEqualTo(EARLIER_ALL);
    assertThat(LoneReplicator.only(LoneReplica.Failed.class, replica.said)).isEmpty();
    assertThat(persisted()).containsExactly(CREATED_EARLIER);
  }

  @Test
  void damagedLogOfAnEarlierRunIsDiscarded() {
    Entry behindAGap = new Entry(3, 5, 0, Payload.NO_OP);
    earlier(CREATED_EARLIER, TERM_3, new DurableChange.EntriesAppended(List.of(behindAGap)));
    LoneReplica replica = replica();

    replica.awaitBlank();

    assertThat(LoneReplicator.only(LoneReplica.Suspended.class, replica.said)).isNotEmpty();
    assertThat(LoneReplicator.only(LoneReplica.Failed.class, replica.said)).isEmpty();
    assertThat(persisted()).containsExactly(new DurableChange.Discarded());
    // what it promised or voted for is lost: it takes no part in a bootstrap, and needs another
    // identity
    assertThat(bootstraps(replica.tell(preVote(9, EARLIER_ALL)))).isEmpty();
    replica.tell(
        new ShardReplica.Invite(EARLIER_ALL, Stage.OTHER, EARLIER.id()),
        new ShardReplica.Invite(EARLIER_ALL, Stage.OTHER, Stage.SELF.id()));
    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(EARLIER_ALL);
    assertThat(persisted())
        .containsExactly(
            new DurableChange.Discarded(),
            new DurableChange.Created(Stage.SELF.id(), EARLIER_ALL, false));
  }

  @Test
  void damagedLogOfThisRunIsReplacedUnderAnotherIdentity() {
    LoneReplica replica = created();
    journal.failNextPersisted(LoneReplica.LOG, new IOException("no space left"));
    replica.replicator().tell(new Replicator.BeginTerm(0, true));
    replica.await(LeaderChange.noReplica(0)::equals, Duration.ZERO);
    journal.failNextRead(
        LoneReplica.LOG, new IncompleteLogException("a gap", new IOException("a hole")));

    replica.awaitBlank();

    assertThat(persisted()).containsExactly(new DurableChange.Discarded());
    NodeId next = ReplicaIdentity.next(Stage.SELF.id());
    replica.tell(
        new ShardReplica.Invite(EARLIER_ALL, Stage.OTHER, Stage.SELF.id()),
        new ShardReplica.Invite(EARLIER_ALL, Stage.OTHER, next));
    assertThat(replica.awaitCreated(Duration.ZERO)).isEqualTo(EARLIER_ALL);
    assertThat(persisted()).endsWith(new DurableChange.Created(next, EARLIER_ALL, false));
  }

  /** Later incarnations of the other initial voters. */
  private static final Peer OTHER_LATER = new Peer(new NodeId("b", 20), "127.0.0.1:20");

  private static final Peer THIRD_LATER = new Peer(new NodeId("c", 30), "127.0.0.1:30");

  private static ShardReplica.BootstrapMessage isBlank(Peer peer) {
    return hears(new ShardBootstrap.Message.Blank(peer));
  }

  /** Of the initial voters' disks, only this one's knows of the bootstrap. */
  private LoneReplica cutShort(DurableChange... changes) {
    earlier(changes);
    LoneReplica replica = replica();
    replica.awaitCreated(Duration.ZERO);
    replica.tell(LoneReplica.view(Stage.SELF, OTHER_LATER, THIRD_LATER));
    return replica;
  }

  @Test
  void bootstrapOnAMinorityOfDisksIsRolledBackAndRetried() {
    LoneReplica replica = cutShort(CREATED_EARLIER);
    assertThat(bootstraps(replica.tell(isBlank(OTHER_LATER))))
        .as("whoever hears of the shard notes that for good")
        .isEmpty();
    assertThat(persisted()).containsExactly(CREATED_EARLIER);

    replica.tell(isBlank(THIRD_LATER));
    replica.awaitBlank();

    assertThat(persisted()).isEmpty();
    ShardBootstrap.InitialVoters now = Stage.initialVoters(Stage.SELF, OTHER_LATER, THIRD_LATER);
    assertThat(bootstraps(replica.tell(preVote(9, now))))
        .filteredOn(said -> !(said instanceof ShardBootstrap.Message.Blank))
        .hasOnlyElementsOfType(ShardBootstrap.Message.Promise.class);
    replica.tell(declare(9, now));
    replica.await(
        said ->
            said instanceof ShardReplica.BootstrapMessage about
                && about.message() instanceof ShardBootstrap.Message.Exists bootstrapped
                && bootstrapped.initialVoters().equals(now),
        Duration.ZERO,
        isBlank(OTHER_LATER));
    assertThat(persisted()).containsExactly(Stage.created(Stage.SELF, now));
  }

  @Test
  void replicaWaitsForAMajorityThatMayHaveBootstrapped() {
    LoneReplica replica = cutShort(CREATED_EARLIER);

    replica.tell(isBlank(OTHER_LATER), isBlank(OTHER_LATER));
    replica.tell(LoneReplica.view(Stage.SELF, OTHER_LATER));
    replica.tell(isBlank(THIRD_LATER)); // of a run that is over, or not seen yet

    assertStaysCreated(replica);
    assertThat(persisted()).containsExactly(CREATED_EARLIER);
  }

  @Test
  void replicaThatHasVotedDoesNotRollBackItsBootstrap() {
    LoneReplica replica = cutShort(CREATED_EARLIER, TERM_3);

    replica.tell(isBlank(OTHER_LATER), isBlank(THIRD_LATER));

    assertStaysCreated(replica);
    assertThat(persisted()).containsExactly(CREATED_EARLIER, TERM_3);
  }

  @Test
  void replicaThatHasVotedSinceItsRestartDoesNotRollBackItsBootstrap() {
    LoneReplica replica = cutShort(CREATED_EARLIER);
    replica.replicator().tell(new Replicator.BeginTerm(0, true));
    replica.await(said -> persisted().size() == 2, Duration.ZERO, isBlank(Stage.OTHER));

    replica.tell(isBlank(OTHER_LATER), isBlank(THIRD_LATER));

    assertThat(replica.awaitCreated(A_LITTLE)).isEqualTo(EARLIER_ALL);
    assertThat(replica.said).as("its log was read again").contains(LeaderChange.noReplica(0));
    assertThat(persisted())
        .containsExactly(
            CREATED_EARLIER, new DurableChange.TermAdvanced(1, Optional.of(EARLIER.id())));
  }

  @Test
  void dismissedMemberOfAnEarlierRunBecomesBlank() {
    earlier(CREATED_EARLIER, TERM_3);
    LoneReplica replica = replica();
    replica.awaitCreated(Duration.ZERO);

    replica.tell(dismiss(EARLIER_ALL, 3));

    replica.awaitBlank();
    assertThat(replica.isKnownToBeUnborn()).isTrue();
    assertThat(persisted()).containsExactly(CREATED_EARLIER, TERM_3, new DurableChange.Discarded());
    assertThat(bootstraps(replica.tell(preVote(9, EARLIER_ALL)))).isEmpty();
  }

  @Test
  void neitherALeaderOfThePastNorThatOfAnotherShardDismissesIt() {
    earlier(CREATED_EARLIER, TERM_3);
    LoneReplica replica = replica();
    replica.awaitCreated(Duration.ZERO);

    replica.tell(
        dismiss(EARLIER_ALL, 2),
        dismiss(ALONE, 3),
        new ShardReplica.Dismiss(EARLIER.id(), EARLIER_ALL.lineage(), 3));

    assertStaysCreated(replica);
    assertThat(persisted()).containsExactly(CREATED_EARLIER, TERM_3);
  }

  @Test
  void replicaCreatedInThisRunIsNotDismissed() {
    LoneReplica replica = created();

    replica.tell(dismiss(ALONE, 9));

    assertStaysCreated(replica);
    assertThat(persisted())
        .containsExactly(new DurableChange.Created(Stage.SELF.id(), ALONE, true));
  }

  @Test
  void theEdgeHearsThatADismissedReplicaIsNoMore() {
    earlier(CREATED_EARLIER, TERM_3);
    LoneReplica replica = replica();
    replica.awaitCreated(Duration.ZERO);
    replica
        .replicator()
        .tell(
            new Replicator.FromPeer(
                Stage.THIRD,
                EARLIER.id(),
                EARLIER_ALL.lineage(),
                new Message.Append(3, 0, 0, List.of(), 0, 0, 0, 0)));
    replica.await(new LeaderChange(0, 3, Optional.of(Stage.THIRD))::equals, Duration.ZERO);

    replica.await(LeaderChange.noReplica(0)::equals, Duration.ZERO, dismiss(EARLIER_ALL, 3));
  }

  @Test
  void noReplicaIsTheLastLeaderChangeThatTheEdgeGets() {
    LoneReplica replica = created();
    replica.holdReplicatorInNewTerm(true);

    replica.tell(new ShardReplica.LogFailed(new IOException("no space left")));
    replica.letReplicatorGo();

    replica.awaitCreated(A_LITTLE);
    awaitReplicator(replica);
    // the term that it had begun is not on its disk, and those that it will follow may be lower
    assertThat(LoneReplicator.only(LeaderChange.class, replica.said))
        .containsExactly(new LeaderChange(0, 1, Optional.empty()), LeaderChange.noReplica(0));
  }

  private static void assertStaysCreated(LoneReplica replica) {
    awaitReplicator(replica);
    assertThat(bootstraps(replica.tell(hears(new ShardBootstrap.Message.Blank(Stage.OTHER)))))
        .hasOnlyElementsOfType(ShardBootstrap.Message.Exists.class);
  }
}
