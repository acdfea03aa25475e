package dev.memdi.cluster.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The decisions of several nodes, without actors. */
class AdmissionTest {
  private static final int EXPECT = 3;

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
    boolean holdsData = true;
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
              id, address, clusterName, incarnations, Handshake.Stage.WAITING, disk, holdsData);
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
      return new Handshake.Message(++number, 0, false, admission.own()).text();
    }

    void hear(String text) {
      peers.hear(Handshake.Message.parse(text).orElseThrow());
      review();
    }

    Trust trusts(Node other) {
      return peers.trust(admission.own()).get(other.address);
    }

    ClusterView.Node member(boolean reachable) {
      return new ClusterView.Node(
          admission.own().process(),
          address,
          Optional.empty(),
          Optional.empty(),
          reachable,
          false,
          Optional.empty(),
          false,
          ClusterView.Node.LATEST,
          holdsData);
    }
  }

  private List<Node> running() {
    return nodes.stream().filter(node -> node.runs).toList();
  }

  private ClusterView view() {
    return new ClusterView(running().stream().map(node -> node.member(true)).toList());
  }

  /** All nodes see and hear each other for some seconds. */
  private void settle() {
    for (int round = 0; round < 8; round++) {
      now = now.plusSeconds(1);
      for (Node node : running()) {
        node.peers.viewChanged(view());
        node.review();
        node.finishWrite(true, true);
        running().forEach(other -> other.hear(node.handshake()));
      }
    }
  }

  private List<Node> cluster() {
    List<Node> three = IntStream.range(0, 3).mapToObj(i -> new Node("n" + i).start()).toList();
    settle();
    return three;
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
