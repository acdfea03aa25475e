package dev.memdi.cluster.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.NodeId;
import dev.memdi.api.feature.OldestRelease;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions of several nodes, without actors. */
class AdmissionTest {
  private static final int EXPECT = 3;
  private static final NodeUsers NO_USERS = new NodeUsers(NodeUsers.Own.NOTHING, false);
  private static final NodeUsers PASSWORD = new NodeUsers(NodeUsers.Own.NOTHING, true);
  private static final NodeUsers FILE = new NodeUsers(NodeUsers.Own.FILE, true);
  private static final NodeUsers FILE_AND_SECRET = new NodeUsers(NodeUsers.Own.FILE, false);

  private final List<Node> nodes = new ArrayList<>();
  private Duration now = Duration.ZERO;
  private long incarnations;

  /** A machine with its disk, and the process that runs on it. */
  private final class Node {
    final String name;
    String address;
    String clusterName = "";
    Identity disk = Identity.NONE;
    boolean runs;
    boolean isSilent;
    boolean holdsData = true;
    NodeUsers users = NO_USERS;
    int level = ClusterView.Node.LATEST;
    boolean isReleased; // 0.6.0 or older: it accepts nodes of any level, and reports none
    Duration begun = Duration.ZERO;
    KnownPeers peers;
    Admission admission;
    Optional<Identity> writing = Optional.empty();
    long number;

    Node(String name) {
      this.name = name;
      this.address = name + ":" + nodes.size();
      nodes.add(this);
    }

    Node start() {
      NodeId id = new NodeId(name, ++incarnations * 0x9E3779B97F4A7C15L);
      peers = new KnownPeers(id, AdmissionRules.SOUND);
      var own =
          new Handshake(
              id,
              address,
              clusterName,
              incarnations,
              Handshake.Stage.WAITING,
              disk,
              holdsData,
              users);
      admission = new Admission(AdmissionRules.SOUND, peers, own, EXPECT, false);
      writing = Optional.empty();
      begun = now;
      runs = true;
      return this;
    }

    void review() {
      admission.review(now.minus(begun));
      writing = writing.or(() -> admission.toSave(now.minus(begun)));
    }

    /** A write that fails may have reached the disk all the same. */
    void finishWrite(boolean reachesDisk, boolean succeeds) {
      writing.ifPresent(identity -> {
        disk = reachesDisk ? identity : disk;
        admission.saved(reachesDisk && succeeds);
      });
      writing = Optional.empty();
    }

    String handshake() {
      String text = new Handshake.Message(++number, 0, false, admission.own()).text();
      return isReleased ? text.replaceFirst("\nlevel .*", "") : text;
    }

    void hear(String text) {
      peers.hear(Handshake.Message.parse(text).orElseThrow());
      review();
    }

    Node released(int itsLevel) {
      level = itsLevel;
      isReleased = true;
      return this;
    }

    Node with(NodeUsers now) {
      users = now;
      if (runs) {
        admission.usersAre(now);
      }
      return this;
    }

    Node upgrade() {
      disk = Identity.parse(handshake()).orElseThrow();
      level = ClusterView.Node.LATEST;
      isReleased = false;
      return start();
    }

    boolean maySendTo(Node other) {
      Handshake own = admission.own();
      return new AdmittedView(peers).decisions(own, peers.trust(own)).trust().get(other.address)
          == Trust.TRUSTED;
    }

    Trust trusts(Node other) {
      return peers.trust(admission.own()).get(other.address);
    }

    ClusterView.Node member(boolean reachable) {
      return member(reachable, level);
    }

    ClusterView.Node member(boolean reachable, int shownLevel) {
      return new ClusterView.Node(
          admission.own().process(),
          address,
          Optional.empty(),
          Optional.empty(),
          reachable,
          false,
          Long.MAX_VALUE,
          false,
          shownLevel,
          holdsData,
          Long.MAX_VALUE);
    }
  }

  private List<Node> running() {
    return nodes.stream().filter(node -> node.runs).toList();
  }

  private ClusterView view() {
    return new ClusterView(running().stream().map(node -> node.member(true)).toList());
  }

  private ClusterView viewOf(Node viewer) {
    return viewer.isReleased
        ? new ClusterView(
            running().stream().map(node -> node.member(true, OldestRelease.LEVEL)).toList())
        : view();
  }

  /** All nodes see and hear each other for some seconds. */
  private void settle() {
    for (int round = 0; round < 8; round++) {
      now = now.plusSeconds(1);
      for (Node node : running()) {
        node.peers.viewChanged(viewOf(node));
        node.review();
        node.finishWrite(true, true);
        if (!node.isSilent) {
          running().forEach(other -> other.hear(node.handshake()));
        }
      }
    }
  }

  private List<Node> cluster() {
    List<Node> three = IntStream.range(0, 3).mapToObj(i -> new Node("n" + i).start()).toList();
    settle();
    return three;
  }

  private List<Node> clusterWith(NodeUsers users) {
    List<Node> three = cluster();
    three.forEach(node -> node.with(users));
    settle();
    return three;
  }

  private void assertAllWorkTogether() {
    settle();
    for (Node node : running()) {
      assertThat(node.admission.refusal()).isEmpty();
      assertThat(running()).allMatch(node::maySendTo);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newNodeStopsBesideAPasswordWithoutASecret(boolean hasOwnUsers) {
    List<Node> three = clusterWith(PASSWORD);
    Node stranger = new Node("x").with(hasOwnUsers ? FILE : NO_USERS).start();
    settle();
    assertThat(stranger.admission.refusal().orElseThrow()).contains("MEMDI_CLUSTER_SECRET");
    assertThat(stranger.disk.hasCluster()).isFalse();
    assertThat(three).noneMatch(node -> node.maySendTo(stranger) || node.disk.knowsName("x"));
  }

  /** It does not stop by itself, and may have the cluster's ID from a member of its release. */
  @Test
  void newNodeOfTheLastReleaseIsExcludedUnlessItHasProvenItself() {
    List<Node> three = clusterWith(FILE);
    Node stranger = new Node("x").with(NodeUsers.UNKNOWN);
    stranger.disk = Identity.NONE.inCluster(three.getFirst().disk.cluster());
    stranger.start();
    settle();
    assertThat(three).allMatch(node -> node.trusts(stranger) == Trust.STRANGER);
    assertThat(three).noneMatch(node -> node.disk.knowsName("x"));

    three.forEach(node -> node.with(FILE_AND_SECRET));
    assertAllWorkTogether();
  }

  @Test
  void nodeOfTheLastReleaseGetsAHandshakeOnlyOnceItIsKnownToBeNoStranger() {
    List<Node> three = clusterWith(FILE);
    Node member = three.getFirst();
    Node known = three.getLast().released(OldestRelease.LEVEL).with(NodeUsers.UNKNOWN).start();
    Node stranger = new Node("x").released(OldestRelease.LEVEL).with(NodeUsers.UNKNOWN).start();
    member.peers.viewChanged(view());
    List<String> sent = new ArrayList<>();
    var sender = new HandshakeSender(member.peers, member.admission.own(), (to, _) -> sent.add(to));

    sender.ask(List.of(known.address, stranger.address));
    assertThat(sent).isEmpty();
    for (Node node : List.of(known, stranger)) {
      member.hear(node.handshake());
      sender.answer(node.address);
    }
    assertThat(sent).containsExactly(known.address);
  }

  @Test
  void secretDoesNotReplaceTheFileOfUsersEvenUnderAKnownName() {
    Node lost = clusterWith(FILE_AND_SECRET).getLast();
    lost.disk = Identity.NONE;
    lost.with(NO_USERS).start();
    settle();
    assertThat(lost.admission.refusal().orElseThrow()).contains("memdi.access.file");
  }

  /**
   * It may have the cluster's ID from a member without a file, and then does not stop by itself.
   */
  @Test
  void nodeWithoutDataAndUsersIsExcludedUnlessItRanBeforeTheMember() {
    List<Node> three = clusterWith(FILE);
    Node edge = new Node("edge");
    edge.holdsData = false;
    edge.disk = Identity.NONE.inCluster(three.getFirst().disk.cluster());
    edge.start();
    settle();
    assertThat(three).allMatch(node -> node.trusts(edge) == Trust.STRANGER);

    three.forEach(Node::start);
    assertAllWorkTogether();
  }

  @Test
  void membersRestartAndAreReplaced() {
    List<Node> three = clusterWith(PASSWORD);
    three.get(0).with(NodeUsers.UNKNOWN).start();
    assertAllWorkTogether();
    three.get(1).disk = Identity.NONE;
    three.get(1).with(NO_USERS).start();
    assertAllWorkTogether();
    Node edge = new Node("edge");
    edge.holdsData = false;
    edge.start();
    assertAllWorkTogether();
  }

  @Test
  void memberThatWasDownTrustsANodeThatTheOthersKnow() {
    Node absent = cluster().getLast();
    absent.runs = false;
    new Node("x").start();
    settle();
    absent.with(FILE).start();
    assertAllWorkTogether();
  }

  @Test
  void nodesWithoutDataCountInNoMajority() {
    List<Node> without = List.of(new Node("a"), new Node("b"));
    without.forEach(node -> node.holdsData = false);
    without.forEach(Node::start);
    Node first = new Node("n0").start();
    settle();
    assertThat(nodes)
        .allSatisfy(node -> {
          assertThat(node.admission.own().cluster()).isEmpty();
          assertThat(node.admission.own().isConfirmed()).isFalse();
        });

    new Node("n1").start();
    new Node("n2").start();
    settle();
    assertThat(nodes)
        .allSatisfy(node -> {
          assertThat(node.disk.cluster()).isNotEmpty().isEqualTo(first.disk.cluster());
          assertThat(node.peers.trust(node.admission.own()).values()).containsOnly(Trust.TRUSTED);
        });
  }

  @Test
  void nodesAgreeOnOneIdWhateverFailsAtWhicheverStep() {
    for (long run = 0; run < TestProfile.count(10, 400); run++) {
      long seed = TestProfile.firstSeed() + run;
      SplittableRandom random = new SplittableRandom(seed);
      nodes.clear();
      IntStream.range(0, 3 + random.nextInt(3)).forEach(i -> new Node("n" + i));
      boolean isUpgrade = random.nextBoolean();
      nodes.forEach(node -> node.disk = isUpgrade ? Identity.INHERITED : Identity.NONE);
      nodes.forEach(node -> node.start().review());
      for (int step = 0; step < 600; step++) {
        disturb(random);
      }
      settle();

      assertThat(nodes)
          .as("seed %d", seed)
          .allSatisfy(node -> {
            assertThat(node.admission.refusal()).isEmpty();
            assertThat(node.disk.cluster()).isNotEmpty().isEqualTo(nodes.getFirst().disk.cluster());
            assertThat(node.peers.trust(node.admission.own()).values()).containsOnly(Trust.TRUSTED);
          });
    }
  }

  private void disturb(SplittableRandom random) {
    Node node = nodes.get(random.nextInt(nodes.size()));
    Node other = nodes.get(random.nextInt(nodes.size()));
    now = now.plusMillis(random.nextInt(100));
    int choice = random.nextInt(100);
    if (choice < 2) { // the power fails, perhaps in the middle of a write
      node.finishWrite(random.nextBoolean(), false);
      assertThat(node.admission.refusal()).isEmpty();
      node.start();
    } else if (choice < 20) {
      node.finishWrite(random.nextInt(10) > 0, random.nextInt(10) > 0);
    } else if (choice < 40) { // it may not see all yet
      List<ClusterView.Node> seen = new ArrayList<>(view().nodes());
      if (other != node && random.nextBoolean()) {
        seen.remove(other.member(true));
      }
      node.peers.viewChanged(new ClusterView(seen));
    } else if (choice < 45) {
      node.admission.wrote();
    } else {
      node.hear(other.handshake());
    }
    node.review();
  }

  @Test
  void ofTwoCopiesThatStartAtOnceTheOneAtTheOldAddressContinues() {
    Node original = cluster().getLast();
    Node copy = new Node(original.name);
    copy.disk = original.disk;
    copy.start();
    original.start();
    settle();

    assertThat(copy.admission.refusal()).get().asString().contains("is a copy");
    assertThat(original.admission.refusal()).isEmpty();
  }

  @Test
  void ofTwoCopiesThatBothHadAMajorityOneStopsWhenTheyMeet() {
    List<Node> three = cluster();
    Node original = three.getLast();
    Node copy = new Node(original.name);
    copy.disk = original.disk;
    original.runs = three.get(0).runs = false;
    copy.start();
    settle();
    assertThat(copy.admission.own().isConfirmed()).isTrue();

    original.runs = three.get(0).runs = true;
    settle();

    assertThat(nodes)
        .filteredOn(node -> node.admission.refusal().isPresent())
        .containsExactly(original);
  }

  @Test
  void copyOfAWholeClusterUnderAnotherNameLeavesTheOriginalAlone() {
    List<Node> originals = cluster();
    for (Node original : originals) {
      Node copy = new Node(original.name);
      copy.disk = original.disk;
      copy.clusterName = "staging";
      copy.start();
    }
    settle();

    assertThat(nodes).allMatch(node -> node.admission.own().isConfirmed());
    assertThat(originals.getFirst().trusts(nodes.getLast())).isEqualTo(Trust.OTHER_NAME);
    assertThat(nodes.getLast().trusts(originals.getFirst())).isEqualTo(Trust.OTHER_NAME);
  }

  @Test
  void foreignDirectoryThatStartsFirstWaitsAndIsRefused() {
    Identity foreign = cluster().getFirst().disk;
    nodes.forEach(node -> node.runs = false);
    List<Node> own = cluster();
    own.forEach(node -> node.runs = false);

    Node first = own.getFirst();
    first.disk = foreign;
    first.start();
    settle();
    own.get(1).start();
    settle();
    assertThat(running()).allMatch(node -> node.admission.refusal().isEmpty());
    own.get(2).start();
    settle();

    assertThat(first.admission.refusal()).get().asString().contains("belongs to another cluster");
    assertThat(first.disk).isEqualTo(foreign);
    assertThat(own.subList(1, 3)).allMatch(node -> node.admission.own().isConfirmed());
  }

  @Test
  void emptiedFirstNodeTakesTheIdOfTheOthers() {
    List<Node> three = cluster();
    String id = three.getFirst().disk.cluster();
    three.forEach(node -> node.runs = false);
    three.getFirst().disk = Identity.NONE;
    for (Node node : three) {
      node.start();
      settle();
    }

    assertThat(three).allMatch(node -> node.disk.cluster().equals(id));
  }

  @Test
  void nodeAloneAtItsOldAddressServesAfterAWhile() {
    List<Node> three = cluster();
    three.forEach(node -> node.runs = false);
    Node alone = three.getFirst().start();
    alone.review();
    assertThat(alone.admission.obstacle(Duration.ZERO)).isPresent();
    settle();

    assertThat(alone.admission.own().stage()).isEqualTo(Handshake.Stage.ADMITTED);
  }

  @Test
  void laterNodeOfTheSameNameSupersedesASilentOne() {
    List<Node> three = cluster();
    Node lost = three.getLast();
    Node witness = three.getFirst();
    NodeId silent = lost.admission.own().process();
    assertThat(witness.peers.isSuperseded(silent, witness.admission.own())).isFalse();
    Node successor = new Node(lost.name).start();
    settle();

    assertThat(witness.peers.isSuperseded(silent, witness.admission.own())).isTrue();
    assertThat(
            witness.peers.isSuperseded(
                successor.admission.own().process(), witness.admission.own()))
        .isFalse();
  }

  private List<Node> releasedCluster(int... levels) {
    List<Node> all =
        IntStream.range(0, levels.length)
            .mapToObj(i -> new Node("n" + i).released(levels[i]).start())
            .toList();
    settle();
    return all;
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 11})
  void upgradedNodeStopsBesideAnOlderRelease(int levelOfTheThird) {
    Node upgraded = releasedCluster(10, levelOfTheThird, 10).getLast().upgrade();
    Identity before = upgraded.disk;
    settle();

    assertThat(upgraded.admission.refusal())
        .get()
        .asString()
        .contains("node n0 at n0:0", "to 0.6.0 first, or stop all nodes");
    assertThat(upgraded.admission.hasStarted()).isFalse();
    assertThat(upgraded.disk.level()).isEqualTo(before.level()).isZero();
  }

  @Test
  void endedProcessesOfAnOlderReleaseStopNoNode() {
    List<Node> three = releasedCluster(10, 11, 10);
    Node last = three.getLast();
    ClusterView.Node predecessor = last.member(true);
    last.upgrade()
        .peers
        .viewChanged(
            new ClusterView(
                List.of(
                    three.get(0).member(false),
                    three.get(1).member(true),
                    predecessor,
                    last.member(true))));
    last.hear(three.get(1).handshake());

    assertThat(last.admission.refusal()).isEmpty();
    assertThat(last.admission.hasStarted()).isTrue();
  }

  @Test
  void stoppedClusterOfAnOlderReleaseUpgradesDirectly() {
    List<Node> three = releasedCluster(7, 7, 7);
    three.forEach(Node::upgrade);
    settle();

    assertThat(three).allMatch(node -> node.admission.own().isConfirmed());
  }

  @Test
  void olderReleaseThatJoinsLaterIsLeftOutAndReported() {
    List<Node> three = cluster();
    Node old = new Node("a").released(10).start();
    settle();

    for (Node node : three) {
      Handshake own = node.admission.own();
      Map<String, Trust> trust = node.peers.trust(own);
      assertThat(own.isConfirmed()).isTrue();
      assertThat(node.maySendTo(old)).isFalse();
      assertThat(new AdmittedView(node.peers).view(trust, now).orElseThrow().nodes())
          .containsExactlyElementsOf(three.stream().map(each -> each.member(true)).toList());

      Findings findings = new Findings();
      new AdmissionReport(node.peers, findings, false)
          .review(own, trust, Optional.empty(), List.of(), now);
      assertThat(findings.current())
          .singleElement()
          .matches(finding -> finding.kind() == Finding.Kind.OLD_RELEASE)
          .extracting(Finding::text)
          .asString()
          .contains("node a at a:3 runs a release before 0.6.0");
    }
  }

  @Test
  void releaseWithoutHandshakesNeitherIsTrustedNorDelaysTheClusterId() {
    List<Node> three = IntStream.range(0, 3).mapToObj(i -> new Node("n" + i).start()).toList();
    three.forEach(node -> {
      node.peers.viewChanged(view());
      node.review();
    });
    Node old = new Node("a").released(0).start();
    old.isSilent = true;
    settle();

    assertThat(three).allMatch(node -> node.disk.hasCluster() && !node.maySendTo(old));
  }

  @Test
  void nodesRestartBesideAnOlderReleaseThatHasJoinedLater() {
    List<Node> three = cluster();
    new Node("a").released(10).start();
    settle();

    three.forEach(node -> node.runs = false);
    for (Node node : three) {
      node.start();
      settle();
    }

    assertThat(three).allMatch(node -> node.admission.own().isConfirmed());
  }

  @Test
  void emptyNodeAsksTheOthersWhetherAnOlderReleaseHasJoinedLater() {
    cluster();
    new Node("a").released(10).start();
    settle();

    Node added = new Node("n3").start();
    added.peers.viewChanged(view());
    added.review();
    assertThat(added.admission.hasStarted()).isFalse();
    settle();

    assertThat(added.admission.hasStarted()).isTrue();
    assertThat(added.admission.own().isConfirmed()).isTrue();
  }

  /** Its handshake does not show its release, and the leader would send it entries at once. */
  @Test
  void formerMemberOfUnknownReleaseGetsNothingBeforeItJoins() {
    List<Node> three = releasedCluster(11, 11, 11);
    Node late = three.getLast();
    late.runs = false;
    Node first = three.get(0).upgrade();
    Node second = three.get(1).upgrade();
    settle();

    first.hear(late.start().handshake());
    assertThat(first.maySendTo(late)).isFalse();
    assertThat(first.trusts(late)).as("the memberships may merge").isEqualTo(Trust.TRUSTED);
    settle();
    assertThat(first.maySendTo(late)).isTrue();

    first.hear(second.start().handshake());
    assertThat(first.maySendTo(second)).as("its handshake has the level").isTrue();
  }

  @Test
  void handshakesOfLaterReleasesAreReadAndOtherTextsAreNot() {
    String text = cluster().getFirst().handshake();
    String later = text.replaceFirst("\n", " more\n") + "zone a\n";

    assertThat(Handshake.Message.parse(later)).isPresent().isEqualTo(Handshake.Message.parse(text));
    for (int length = 0; length < text.indexOf("version"); length++) {
      assertThat(Handshake.Message.parse(text.substring(0, length))).isEmpty();
    }
  }
}
