package dev.memdi.admin;

import static dev.memdi.admin.Reports.follower;
import static dev.memdi.admin.Reports.id;
import static dev.memdi.admin.Reports.leader;
import static dev.memdi.admin.Reports.node;
import static dev.memdi.admin.Reports.there;
import static dev.memdi.admin.Reports.unborn;
import static dev.memdi.admin.Reports.view;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Revision;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.testing.Usages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The administrator of node a, among colleagues that say what the test wants. */
@Tag("long")
class AdministratorTest {
  private static final ClusterView THREE = view("a", "b", "c");

  private final ActorTestKit kit =
      ActorTestKit.create(ManualTime.config().withFallback(ConfigFactory.load()));
  private final ManualTime time = ManualTime.get(kit.system());
  private final TreeMap<String, TestProbe<Administrator.Command>> colleagues = new TreeMap<>();
  private final TestProbe<Replicator.Command> replicators =
      kit.createTestProbe(Replicator.Command.class);
  private final AtomicLong passed = new AtomicLong();
  private final LinkedBlockingQueue<Object> told = new LinkedBlockingQueue<>();
  private volatile Status.Node board =
      node("a", leader(0, 1, "a", "b", "c"), follower(1, 1, "b", "a", "b", "c"));
  private volatile SpaceReport shares = SpaceReport.NONE;
  private volatile Runnable shortageChanged = () -> {};
  private volatile Map<String, SpaceReport> fullNodes = Map.of();
  private final Findings findings = new Findings();
  private final ActorRef<Administrator.Command> administrator =
      kit.spawn(
          Administrator.create(
              new Administrator.Parts(
                  new Peer(id("a"), Reports.address("a")),
                  new SlowClock(),
                  Reports.SETTINGS,
                  new Board(),
                  () -> losses("a"),
                  StoredData.Source.NONE,
                  told::add,
                  new Notes(),
                  new Whereabouts())));
  private final AdministratorClient client = new AdministratorClient(administrator);

  private final class Board implements StubReport {
    @Override
    public Status.Node node() {
      return board;
    }

    @Override
    public Findings findings() {
      return findings;
    }

    @Override
    public SpaceReport shortage() {
      return shares;
    }

    @Override
    public void onShortage(Runnable changed) {
      shortageChanged = changed;
    }

    @Override
    public void fullNodes(Map<String, SpaceReport> byNode) {
      fullNodes = Map.copyOf(byNode);
    }
  }

  private final class SlowClock implements Clock {
    @Override
    public long nanos() {
      return passed.get() - 5;
    }

    @Override
    public long epochMillis() {
      return 0;
    }
  }

  private final class Notes implements MembershipActions {
    @Override
    public void leave() {
      told.add("leave");
    }

    @Override
    public void stop() {
      told.add("stop");
    }

    @Override
    public void stopAsUnfit(String why) {
      stop();
    }

    @Override
    public void remove(String address) {
      told.add("remove " + address);
    }
  }

  private final class Whereabouts implements NodeRefs {
    @Override
    public ActorRef<Administrator.Command> administrator(String address) {
      return colleague(address.substring(0, address.indexOf(':'))).getRef();
    }

    @Override
    public ActorRef<Replicator.Command> replicator(int shard, Peer peer) {
      told.add("replicator of shard " + shard + " at " + peer.address());
      return replicators.getRef();
    }
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private synchronized TestProbe<Administrator.Command> colleague(String name) {
    return colleagues.computeIfAbsent(
        name, n -> kit.createTestProbe(n, Administrator.Command.class));
  }

  private void see(ClusterView view) {
    administrator.tell(new Administrator.ViewChanged(view));
  }

  /** The colleague is asked how its node is, and says this. */
  private void answer(String name, Status.Replica... replicas) {
    Administrator.Describe asked = colleague(name).expectMessageClass(Administrator.Describe.class);
    asked.replyTo().tell(new Administrator.Report(asked.query(), node(name, replicas), List.of()));
  }

  private static <T> T result(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /** Until it has done all that it was told, timers set included. */
  private void awaitAdministrator() throws Exception {
    result(client.node());
  }

  private Object nextTold() throws InterruptedException {
    Object next = told.poll(60, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  private void expectUnwanted(String name, String... unwanted) {
    List<NodeId> nodes = new ArrayList<>();
    for (String one : unwanted) {
      nodes.add(id(one));
    }
    SortedSet<NodeId> said = colleague(name).expectMessageClass(Administrator.Unwant.class).nodes();
    assertThat(said).containsExactlyElementsOf(nodes);
  }

  private static Status.NodeLosses losses(String name) {
    Status.Loss loss =
        new Status.Loss(1, Key.utf8("k"), new Revision(7), 3, 4, 5, true, name + " knows why");
    return new Status.NodeLosses(id(name), 1, 2, List.of(loss));
  }

  // ---- usage

  private static NodeUsage usage(String name) {
    return Usages.idle(
        id(name), new Status.Memory(5, 9), 3, List.of(new NodeUsage.ShardSize(0, 1, 2)));
  }

  @Test
  void fullNodeReportsItsShardsToTheOtherNodes() throws Exception {
    shares = new SpaceReport(Map.of(0, 100L), Set.of(), false);
    see(view("a", "b", "c", "d"));
    awaitAdministrator();

    time.timePasses(Administrator.TICK);

    colleague("b").expectMessage(new Administrator.Full(id("a"), shares));
    colleague("c").expectMessage(new Administrator.Full(id("a"), shares));
  }

  @Test
  void fullDiskIsReportedAtOnceAndAtEachTickAndItsEndAtOnce() throws Exception {
    see(THREE);
    awaitAdministrator();

    shares = new SpaceReport(Map.of(), Set.of(0), true);
    shortageChanged.run();
    colleague("b").expectMessage(new Administrator.Full(id("a"), shares));
    awaitAdministrator();
    time.timePasses(Administrator.TICK);
    colleague("b").expectMessage(new Administrator.Full(id("a"), shares));

    shares = SpaceReport.NONE;
    shortageChanged.run();
    colleague("b").expectMessage(new Administrator.Full(id("a"), shares));
  }

  @Test
  void endOfAFullHeapIsReportedAtOnce() throws Exception {
    shares = new SpaceReport(Map.of(0, 100L), Set.of(), false);
    see(THREE);
    awaitAdministrator();
    time.timePasses(Administrator.TICK);
    colleague("b").expectMessage(new Administrator.Full(id("a"), shares));

    shares = SpaceReport.NONE;
    shortageChanged.run();
    shortageChanged.run();

    colleague("b").expectMessage(new Administrator.Full(id("a"), SpaceReport.NONE));
    awaitAdministrator();
    colleague("b").expectNoMessage(Duration.ZERO);
  }

  @Test
  void reportOfAFullNodeEndsUnlessItIsRepeated() throws Exception {
    see(THREE);
    administrator.tell(
        new Administrator.Full(id("b"), new SpaceReport(Map.of(0, 100L), Set.of(), false)));
    for (int i = 0; i < FullNodes.TICKS; i++) {
      awaitAdministrator();
      assertThat(fullNodes).containsOnlyKeys("b");
      time.timePasses(Administrator.TICK);
    }
    awaitAdministrator();
    assertThat(fullNodes).isEmpty();
  }

  @Test
  void healthHasTheFindingsOfAllNodes() throws Exception {
    Finding unused = new Finding(Finding.Kind.UNUSED_DATA, "carts is unused");
    Finding failed = new Finding(Finding.Kind.REPLICA_FAILED, "a replica has failed");
    findings.raise("carts", unused);
    see(THREE);

    CompletionStage<ClusterHealth> health = client.health(3);
    Administrator.Describe toB = colleague("b").expectMessageClass(Administrator.Describe.class);
    Administrator.Describe toC = colleague("c").expectMessageClass(Administrator.Describe.class);
    Status.Node ofB = node("b", follower(0, 1, "a", "a", "b", "c"), leader(1, 1, "a", "b", "c"));
    Status.Node ofC =
        node("c", follower(0, 1, "a", "a", "b", "c"), follower(1, 1, "b", "a", "b", "c"));
    administrator.tell(new Administrator.Report(toB.query(), ofB, List.of(unused, failed)));
    administrator.tell(new Administrator.Report(toC.query(), ofC, List.of()));

    assertThat(result(health).problems()).containsExactly("b: a replica has failed");
    assertThat(result(health).warnings()).containsExactly("a, b: carts is unused");
  }

  @Test
  void reportHasTheFindingsOfItsNode() {
    findings.raise("carts", new Finding(Finding.Kind.UNUSED_DATA, "carts is unused"));

    administrator.tell(new Administrator.Describe(2, colleague("b").getRef()));

    assertThat(colleague("b").expectMessageClass(Administrator.Report.class).findings()).hasSize(1);
  }

  @Test
  void itCollectsWhatTheDataOfAllNodesTakes() throws Exception {
    see(Reports.view("a", "b"));
    CompletionStage<List<NodeUsage>> stage = client.usage();
    Administrator.DescribeUsage asked =
        colleague("b").expectMessageClass(Administrator.DescribeUsage.class);
    asked.replyTo().tell(new Administrator.UsageReport(asked.query(), usage("b")));

    assertThat(result(stage))
        .containsExactly(Usages.idle(id("a"), Status.Memory.UNKNOWN, 0, List.of()), usage("b"));
  }

  // ---- losses

  @Test
  void gathersWhatWasLostAndNamesSilentNodes() throws Exception {
    see(THREE);
    CompletionStage<Status.Losses> stage = client.losses();
    Administrator.DescribeLosses asked =
        colleague("b").expectMessageClass(Administrator.DescribeLosses.class);
    asked.replyTo().tell(new Administrator.LossReport(asked.query(), losses("b")));
    colleague("c").expectMessageClass(Administrator.DescribeLosses.class);
    awaitAdministrator();
    assertThat(stage.toCompletableFuture()).isNotDone();

    time.timePasses(StatusQueries.TIMEOUT);

    assertThat(result(stage))
        .isEqualTo(new Status.Losses(List.of(losses("a"), losses("b")), List.of(id("c"))));
  }

  @Test
  void waitsForNobodyOnceAllHaveToldWhatWasLost() throws Exception {
    see(view("a", "b"));
    CompletionStage<Status.Losses> stage = client.losses();
    Administrator.DescribeLosses asked =
        colleague("b").expectMessageClass(Administrator.DescribeLosses.class);
    asked.replyTo().tell(new Administrator.LossReport(asked.query(), losses("b")));

    assertThat(result(stage).silent()).isEmpty();
  }

  @Test
  void tellsColleaguesWhatWasLostHere() {
    TestProbe<Administrator.Command> asking = kit.createTestProbe(Administrator.Command.class);
    administrator.tell(new Administrator.DescribeLosses(18, asking.getRef()));

    asking.expectMessage(new Administrator.LossReport(18, losses("a")));
  }

  // ---- status

  @Test
  void tellsOfItsOwnNode() throws Exception {
    see(THREE);

    Status.Node node = result(client.node());

    assertThat(node.ready()).isTrue();
    assertThat(node.readiness()).isEqualTo("serving");
  }

  @Test
  void tellsColleaguesOfItsNode() {
    TestProbe<Administrator.Command> asking = kit.createTestProbe(Administrator.Command.class);
    administrator.tell(new Administrator.Describe(17, asking.getRef()));

    Administrator.Report report = asking.expectMessageClass(Administrator.Report.class);
    assertThat(report.query()).isEqualTo(17);
    assertThat(report.node().id()).isEqualTo(id("a"));
  }

  @Test
  void laysReportsSideBySide() throws Exception {
    see(THREE);
    CompletionStage<Status.Cluster> stage = client.cluster();
    answer("b", follower(0, 1, "a", "a", "b", "c"), leader(1, 2, "b", "a", "c"));
    answer("c", follower(0, 1, "a", "a", "b", "c"), leader(1, 1, "c", "a", "b"));

    Status.Cluster cluster = result(stage);

    assertThat(cluster.nodes()).extracting(Status.Member::state).containsExactly("up", "up", "up");
    assertThat(cluster.shards())
        .extracting(shard -> shard.leader().orElseThrow())
        .containsExactly(id("a"), id("b"));
    assertThat(cluster.shards().get(1).term()).isEqualTo(2);
  }

  @Test
  void doesNotWaitForeverForASilentColleague() throws Exception {
    see(THREE);
    CompletionStage<Status.Cluster> stage = client.cluster();
    answer("b", follower(0, 1, "a", "a", "b", "c"), unborn(1));
    colleague("c").expectMessageClass(Administrator.Describe.class);
    awaitAdministrator();
    assertThat(stage.toCompletableFuture()).isNotDone();

    time.timePasses(StatusQueries.TIMEOUT);

    assertThat(result(stage).shards().get(1).leader()).isEmpty();
  }

  @Test
  void clusterIsNotWellIfANodeIsSilentThatMembershipStillTrusts() throws Exception {
    see(THREE);
    CompletionStage<ClusterHealth> health = client.health(3);
    answer("b", follower(0, 1, "a", "a", "b", "c"), leader(1, 1, "b", "a", "c"));
    colleague("c").expectMessageClass(Administrator.Describe.class);
    awaitAdministrator();

    time.timePasses(StatusQueries.TIMEOUT);

    assertThat(result(health).summary()).startsWith("Not well: c does not answer");
  }

  @Test
  void keyspaceServesWhenTheQueryShowsALeaderOfEachShard() throws Exception {
    Keyspace keyspace = Reports.SETTINGS.keyspaces().byDefault();
    see(view("a", "b"));

    CompletionStage<Boolean> before = client.isServing(keyspace);
    answer("b", follower(0, 1, "a", "a", "b"), unborn(1));
    assertThat(result(before)).isFalse();

    CompletionStage<Boolean> after = client.isServing(keyspace);
    answer("b", follower(0, 1, "a", "a", "b"), leader(1, 1, "b", "a"));
    assertThat(result(after)).isTrue();
  }

  @Test
  void doesNotWaitAtAllForTheUnreachable() throws Exception {
    see(new ClusterView(List.of(there("a", true, false), there("b", false, true))));

    Status.Cluster cluster = result(client.cluster());

    assertThat(cluster.nodes().get(1).reachable()).isFalse();
    assertThat(cluster.nodes().get(1).state()).isEqualTo("leaving");
  }

  private void theOthersHaveAllCopies() {
    answer("b", leader(0, 1, "b", "c", "d"), leader(1, 1, "b", "c", "d"));
    answer("c", follower(0, 1, "b", "b", "c", "d"), follower(1, 1, "b", "b", "c", "d"));
    answer("d", follower(0, 1, "b", "b", "c", "d"), follower(1, 1, "b", "b", "c", "d"));
  }

  @Test
  void aSpareNodeFindsOutThatItIsOne() throws Exception {
    board = node("a", unborn(0), unborn(1));
    see(view("a", "b", "c", "d"));
    assertThat(result(client.node()).ready()).isFalse();

    time.timePasses(Administrator.TICK);
    theOthersHaveAllCopies();

    // the answer stands behind the last report in the administrator's mailbox
    assertThat(result(client.node()).ready()).isTrue();
  }

  @Test
  void aSpareNodeStaysReadyForItContinuesAsking() throws Exception {
    board = node("a", unborn(0), unborn(1));
    see(view("a", "b", "c", "d"));
    for (int i = 0; i < 8; i++) {
      passed.addAndGet(NodeHealth.RENEWAL.toNanos());
      assertThat(result(client.node()).ready()).as("query %d", i).isEqualTo(i > 0);
      time.timePasses(Administrator.TICK);
      theOthersHaveAllCopies();
      assertThat(result(client.node()).ready()).isTrue();
    }
  }

  @Test
  void nodeThatNeedsNobodyToBeReadyAsksNobody() {
    see(view("a", "b", "c", "d"));

    time.timePasses(Administrator.TICK);

    colleague("b").expectNoMessage();
  }

  // ---- leadership

  private Verdict transfer(int shard, String to) throws Exception {
    see(view("a", "b", "c", "d"));
    CompletionStage<Verdict> stage = client.execute(new AdminCommand.TransferLeadership(shard, to));
    Status.Replica withLearner =
        Reports.replica(1, Status.Role.LEADER, 2, "b", List.of("a", "b"), List.of("c"));
    answer("b", follower(0, 1, "a", "a", "b", "c"), withLearner);
    answer("c");
    answer("d");
    return result(stage);
  }

  @Test
  void asksTheLeaderToHandOver() throws Exception {
    assertThat(transfer(1, "a"))
        .isEqualTo(new Verdict.Accepted("b was asked to transfer the leadership of shard 1 to a"));

    assertThat(nextTold()).isEqualTo("replicator of shard 1 at a:1");
    replicators.expectMessage(new Replicator.TransferLeadership(Optional.of(id("a"))));
    assertThat(nextTold()).isEqualTo("replicator of shard 1 at b:1");
    replicators.expectMessage(new Replicator.TransferLeadership(Optional.of(id("a"))));
  }

  @Test
  void nodeThatLeadsAlreadyIsToldThatItWasChosen() throws Exception {
    assertThat(transfer(1, "b")).isEqualTo(new Verdict.Accepted("b already leads shard 1"));
    assertThat(nextTold()).isEqualTo("replicator of shard 1 at b:1");
    replicators.expectMessage(new Replicator.TransferLeadership(Optional.of(id("b"))));
    assertThat(told).isEmpty();
  }

  /** Node c has restarted, and shard 0 knows it by its incarnation from before. */
  private Verdict transferToRestarted(Status.Replica replicaOfC) {
    NodeId restarted = new NodeId("c", 1L << 40);
    Status.Node report =
        new Status.Node(restarted, "1", Duration.ZERO, true, "", List.of(replicaOfC));
    ClusterView view =
        new ClusterView(
            List.of(Reports.there("a", true, false), ViewNodes.of(restarted, "c:1", true, false)));
    var reports = Map.of(id("a"), node("a", leader(0, 1, "a", "b", "c")), restarted, report);
    return LeadershipTransfer.start(
        0, restarted, view, new ClusterReport(1, view, reports), new Whereabouts());
  }

  @Test
  void nodeThatRestartedCanLeadOnlyIfItKeptItsLog() {
    assertThat(transferToRestarted(follower(0, 1, "a", "a", "b", "c")))
        .isEqualTo(new Verdict.Accepted("a was asked to transfer the leadership of shard 0 to c"));
    assertThat(transferToRestarted(Reports.unborn(0)))
        .isEqualTo(new Verdict.Impossible("c is not a member of shard 0"));
  }

  @Test
  void sickNodeIsNotAskedToLead() {
    ClusterView view = view("a", "b").withSick(Map.of("b", Sickness.HUNG_DISK));
    var report = new ClusterReport(1, view, Map.of(id("a"), node("a", leader(0, 1, "a", "b"))));

    assertThat(LeadershipTransfer.start(0, id("b"), view, report, new Whereabouts()))
        .isEqualTo(new Verdict.Impossible("b can't lead, because its disk hangs"));
  }

  @Test
  void onlyAVoterCanLead() throws Exception {
    assertThat(transfer(1, "c")).isInstanceOf(Verdict.Impossible.class);
    assertThat(transfer(1, "d")).isEqualTo(new Verdict.Impossible("d is not a member of shard 1"));
    assertThat(told).isEmpty();
  }

  @Test
  void nobodyIsAskedOfWhatDoesNotExist() throws Exception {
    see(THREE);
    assertThat(result(client.execute(new AdminCommand.TransferLeadership(2, "a"))))
        .isEqualTo(new Verdict.NotFound("there is no shard 2"));
    assertThat(result(client.execute(new AdminCommand.TransferLeadership(-1, "a"))))
        .isInstanceOf(Verdict.NotFound.class);
    assertThat(result(client.execute(new AdminCommand.TransferLeadership(0, "z"))))
        .isEqualTo(new Verdict.NotFound("there is no node z"));
    colleague("b").expectNoMessage();
  }

  // ---- removal

  private void answerWithC() {
    answer("b", follower(0, 1, "a", "a", "b", "c"), leader(1, 1, "b", "a", "c"));
  }

  private void answerWithoutC() {
    answer("b", follower(0, 1, "a", "a", "b"), leader(1, 1, "b", "a"));
  }

  private void beginToRemoveC() throws Exception {
    see(THREE);
    CompletionStage<Verdict> verdict = client.removeNode("c");
    answerWithC();
    answer("c", follower(0, 1, "a", "a", "b", "c"), follower(1, 1, "b", "a", "b", "c"));
    assertThat(result(verdict)).isEqualTo(new Verdict.Accepted("2 of 2 shards still have c"));
    expectUnwanted("b", "c");
    expectUnwanted("c", "c");
    assertThat(nextTold()).isEqualTo(new TreeSet<>(List.of(id("c"))));
  }

  private void nobodyHasC() {
    board = node("a", leader(0, 1, "a", "b"), follower(1, 1, "b", "a", "b"));
  }

  @Test
  void aNodeIsToldToLeaveOnceNoShardHasIt() throws Exception {
    beginToRemoveC();

    time.timePasses(Administrator.TICK);
    expectUnwanted("b", "c"); // again, for it may have been away
    expectUnwanted("c", "c");
    answerWithC();
    answer("c", unborn(0), unborn(1));

    nobodyHasC();
    time.timePasses(Administrator.TICK);
    expectUnwanted("b", "c");
    expectUnwanted("c", "c");
    answerWithoutC();
    answer("c", unborn(0), unborn(1));

    colleague("c").expectMessage(new Administrator.Leave(id("c")));
    assertThat(told).isEmpty();
  }

  @Test
  void nodeThatDoesNotAnswerIsTakenOut() throws Exception {
    beginToRemoveC();
    nobodyHasC();
    see(
        new ClusterView(
            List.of(there("a", true, false), there("b", true, false), there("c", false, false))));

    time.timePasses(Administrator.TICK);
    expectUnwanted("b", "c");
    answerWithoutC();

    assertThat(nextTold()).isEqualTo("remove c:1");
  }

  @Test
  void nodeThatIsOnItsWayOutIsMarkedDownOnlyIfItIsSilentForLong() throws Exception {
    beginToRemoveC();
    nobodyHasC();
    for (int tick = 1; tick < 2 * RemovalPlan.SILENT_TICKS; tick++) {
      boolean answers =
          tick == RemovalPlan.SILENT_TICKS; // just in time, so that it is counted anew
      seeCOnItsWayOut(answers);
      time.timePasses(Administrator.TICK);
      expectUnwanted("b", "c");
      answerWithoutC();
      if (answers) {
        expectUnwanted("c", "c");
        answer("c", unborn(0), unborn(1));
      }
      awaitAdministrator();
      assertThat(told).isEmpty();
    }

    time.timePasses(Administrator.TICK);
    expectUnwanted("b", "c");
    answerWithoutC();
    assertThat(nextTold()).isEqualTo("remove c:1");
  }

  private void seeCOnItsWayOut(boolean answers) {
    see(
        new ClusterView(
            List.of(there("a", true, false), there("b", true, false), there("c", answers, true))));
  }

  @Test
  void aRepeatedRequestTellsHowFarItIs() throws Exception {
    beginToRemoveC();
    nobodyHasC();

    CompletionStage<Verdict> verdict = client.removeNode("c");
    answer("b", follower(0, 1, "a", "a", "b"), leader(1, 1, "b", "a", "c"));
    answer("c");

    assertThat(result(verdict)).isEqualTo(new Verdict.Accepted("1 of 2 shards still have c"));
    assertThat(told).isEmpty();
  }

  @Test
  void itIsOverWhenTheNodeIsGone() throws Exception {
    beginToRemoveC();
    nobodyHasC();
    see(view("a", "b"));
    assertThat(nextTold()).isEqualTo(new TreeSet<NodeId>());

    time.timePasses(Administrator.TICK);

    colleague("b").expectNoMessage();
  }

  @Test
  void theLastNodeStays() throws Exception {
    see(view("a"));
    assertThat(result(client.removeNode("a")))
        .isEqualTo(new Verdict.Impossible("a is the last node"));
    assertThat(told).isEmpty();
  }

  @Test
  void aShardsOnlyVoterStays() throws Exception {
    see(THREE);
    CompletionStage<Verdict> verdict = client.removeNode("b");
    answer("b", follower(0, 1, "a", "a", "b", "c"), leader(1, 1, "b"));
    answer("c");

    assertThat(result(verdict))
        .isEqualTo(new Verdict.Impossible("shard 1 would have no voter left without b"));
    assertThat(told).isEmpty();
  }

  @Test
  void nodeThatIsNeededForAMajorityStays() throws Exception {
    see(
        new ClusterView(
            List.of(there("a", true, false), there("b", true, false), there("c", false, false))));
    CompletionStage<Verdict> verdict = client.removeNode("b");
    answerWithC();

    assertThat(result(verdict))
        .isEqualTo(new Verdict.Impossible("shard 0 needs b: too few of its other voters answer"));
    assertThat(told).isEmpty();
  }

  /** b has restarted and is not let in, for c does not answer: no shard has a leader. */
  private void loseTheMajority() {
    board = node("a", follower(0, 1, "", "a", "b", "c"), follower(1, 1, "", "a", "b", "c"));
    see(new ClusterView(List.of(there("a", true, false), there("c", false, false))));
  }

  @Test
  void nodeThatIsGoneIsMarkedDownThoughShardsNeedIt() throws Exception {
    loseTheMajority();
    assertThat(result(client.removeNode("c")))
        .isEqualTo(
            new Verdict.Impossible(
                "shard 0 has no leader now: try again later; if the process of c has ended for"
                    + " good, repeat the request with gone=true"));
    assertThat(told).isEmpty();

    assertThat(result(client.execute(new AdminCommand.RemoveGoneNode("c"))))
        .isEqualTo(
            new Verdict.Accepted(
                "c is marked as down, and other nodes can join; it stays a member of shards 0, 1"
                    + " until a majority of their voters answers without it: are the other nodes"
                    + " running?"));
    assertThat(nextTold()).isEqualTo(new TreeSet<>(List.of(id("c"))));
    assertThat(nextTold()).isEqualTo("remove c:1");
  }

  @Test
  void nodeThatIsMarkedDownIsWantedOutUntilNoShardHasItOrItIsBack() throws Exception {
    loseTheMajority();
    result(client.execute(new AdminCommand.RemoveGoneNode("c")));
    nextTold();
    nextTold();
    see(view("a", "b"));

    time.timePasses(Administrator.TICK);
    expectUnwanted("b", "c"); // which has joined since
    answer("b", follower(0, 1, "", "a", "b", "c"), follower(1, 1, "", "a", "b", "c"));
    awaitAdministrator();
    assertThat(told).isEmpty();

    nobodyHasC();
    time.timePasses(Administrator.TICK);
    assertThat(nextTold()).isEqualTo(new TreeSet<NodeId>());
  }

  @Test
  void anotherLifeOfANodeThatWasMarkedDownIsNotUnwanted() throws Exception {
    loseTheMajority();
    result(client.execute(new AdminCommand.RemoveGoneNode("c")));
    nextTold();
    nextTold();
    ClusterView.Node next = ViewNodes.of(new NodeId("c", 999), "c:1", true, false);
    see(new ClusterView(List.of(there("a", true, false), next)));

    assertThat(nextTold()).isEqualTo(new TreeSet<NodeId>());
  }

  @Test
  void nodeThatAnswersIsNotGone() throws Exception {
    see(THREE);
    CompletionStage<Verdict> verdict = client.execute(new AdminCommand.RemoveGoneNode("c"));
    answerWithC();
    answer("c");

    assertThat(result(verdict))
        .isEqualTo(
            new Verdict.Impossible(
                "c answers, so its process is running: remove it without gone=true"));
    assertThat(told).isEmpty();
  }

  @Test
  void nodeThatIsNeitherInTheClusterNorInAShardIsNotFound() throws Exception {
    see(view("a", "b"));
    CompletionStage<Verdict> verdict = client.removeNode("z");
    answerWithC();

    assertThat(result(verdict)).isEqualTo(new Verdict.NotFound("there is no node z"));
  }

  @Test
  void aNodeThatIsOutOfTheClusterIsUnassigned() throws Exception {
    see(view("a", "b"));
    CompletionStage<Verdict> verdict = client.removeNode("c");
    answerWithC();

    assertThat(result(verdict)).isEqualTo(new Verdict.Accepted("2 of 2 shards still have c"));
    assertThat(nextTold()).isEqualTo(new TreeSet<>(List.of(id("c"))));
  }

  @Test
  void aNodeMayRemoveItself() throws Exception {
    see(THREE);
    CompletionStage<Verdict> verdict = client.removeNode("a");
    answerWithC();
    answer("c");
    result(verdict);
    nextTold();
    expectUnwanted("b", "a");
    assertThat(result(client.node()).readiness()).isEqualTo("an operator is removing this node");

    board = node("a", unborn(0), unborn(1));
    time.timePasses(Administrator.TICK);
    expectUnwanted("b", "a");
    answer("b", leader(0, 2, "b", "c"), leader(1, 1, "b", "c"));
    colleague("c").expectMessageClass(Administrator.Unwant.class);
    colleague("c").expectMessageClass(Administrator.Unwant.class);
    answer("c", follower(0, 2, "b", "b", "c"), follower(1, 1, "b", "b", "c"));

    assertThat(nextTold()).isEqualTo("leave");
  }

  @Test
  void whatAColleagueWantsOutIsKeptWhileItIsThere() throws Exception {
    see(THREE);
    administrator.tell(
        new Administrator.Unwant(new TreeSet<>(List.of(id("b"), new NodeId("b", 999)))));

    assertThat(nextTold()).isEqualTo(new TreeSet<>(List.of(id("b"))));
    administrator.tell(new Administrator.Unwant(new TreeSet<>(List.of(id("b")))));
    board = node("a", leader(0, 1, "a", "c"), leader(1, 2, "a", "c"));
    see(view("a", "c"));
    assertThat(nextTold()).isEqualTo(new TreeSet<NodeId>());
  }

  /** b was asked to remove a node, told the others, and died. */
  private void learnAndLose(String unwanted) throws Exception {
    see(THREE);
    administrator.tell(new Administrator.Unwant(new TreeSet<>(List.of(id(unwanted)))));
    assertThat(nextTold()).isEqualTo(new TreeSet<>(List.of(id(unwanted))));
    see(
        new ClusterView(
            List.of(there("a", true, false), there("b", false, false), there("c", true, false))));
  }

  @Test
  void aRemovalContinuesWithoutTheNodeThatWasAskedForIt() throws Exception {
    learnAndLose("c");
    board = node("a", leader(0, 1, "a", "b"), leader(1, 1, "a"));

    time.timePasses(Administrator.TICK);
    expectUnwanted("c", "c"); // as the one that was asked would, for it may have been away
    answer("c", unborn(0), unborn(1));
    assertThat(result(client.node()).id()).isEqualTo(id("a")); // and so that was handled
    colleague("c").expectNoMessage(Duration.ZERO);
    board = node("a", leader(0, 1, "a"), leader(1, 1, "a"));

    time.timePasses(Administrator.TICK);
    expectUnwanted("c", "c");
    answer("c", unborn(0), unborn(1));
    colleague("c").expectMessage(new Administrator.Leave(id("c")));
  }

  @Test
  void anUnwantedNodeSeesItselfOut() throws Exception {
    learnAndLose("a");
    board = node("a", unborn(0), unborn(1));

    time.timePasses(Administrator.TICK);
    expectUnwanted("c", "a");
    answer("c", leader(0, 2, "c"), leader(1, 2, "c"));

    assertThat(nextTold()).isEqualTo("leave");
  }

  @Test
  void stopsTheNodeThatAnOperatorNames() throws Exception {
    see(THREE);
    CompletionStage<Verdict> stage = client.execute(new AdminCommand.StopNode("b"));
    answer("b", follower(0, 1, "a", "a", "b", "c"), follower(1, 1, "a", "a", "b", "c"));
    answer("c", follower(0, 1, "a", "a", "b", "c"), follower(1, 1, "a", "a", "b", "c"));

    assertThat(result(stage)).isInstanceOf(Verdict.Accepted.class);
    colleague("b").expectMessage(new Administrator.Leave(id("b")));
    assertThat(result(client.execute(new AdminCommand.StopNode("z"))))
        .isEqualTo(new Verdict.NotFound("there is no node z"));
  }

  @Test
  void stopsNoNodeThatDoesNotAnswer() throws Exception {
    see(new ClusterView(List.of(there("a", true, false), there("b", false, false))));

    assertThat(result(client.execute(new AdminCommand.StopNode("b"))))
        .isEqualTo(new Verdict.Impossible("b does not answer"));
  }

  @Test
  void leavesOnlyIfThisVeryLifeIsMeant() throws Exception {
    administrator.tell(new Administrator.Leave(new NodeId("a", 999)));
    administrator.tell(new Administrator.Leave(id("a")));

    assertThat(nextTold()).isEqualTo("stop");
    assertThat(result(client.node()).id()).isEqualTo(id("a")); // and so both were handled
    assertThat(told).isEmpty();
  }

  /**
   * A node that was cut off when it was removed may hear of it late, and has to end with a failure.
   */
  @Test
  void leavesAsARemovedNodeIfItIsUnwanted() throws Exception {
    see(THREE);
    administrator.tell(new Administrator.Unwant(new TreeSet<>(List.of(id("a")))));
    assertThat(nextTold()).isEqualTo(new TreeSet<>(List.of(id("a"))));
    administrator.tell(new Administrator.Leave(id("a")));

    assertThat(nextTold()).isEqualTo("leave");
  }
}
