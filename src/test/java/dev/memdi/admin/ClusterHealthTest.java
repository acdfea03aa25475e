package dev.memdi.admin;

import static dev.memdi.admin.Reports.follower;
import static dev.memdi.admin.Reports.id;
import static dev.memdi.admin.Reports.leader;
import static dev.memdi.admin.Reports.node;
import static dev.memdi.admin.Reports.unborn;
import static dev.memdi.admin.Reports.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.Finding;
import dev.memdi.api.Finding.Kind;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.codec.Freeze;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node a leads all shards: 0 and 1 of keyspace default, and 2 of cache. */
class ClusterHealthTest {
  private final Map<NodeId, Status.Node> reports = new TreeMap<>();
  private final Map<NodeId, List<Finding>> findings = new TreeMap<>();
  private final Map<String, Freeze.State> freezes = new TreeMap<>();
  private ClusterView view = view("a", "b", "c");
  private boolean startsAlone;
  private boolean isNew;
  private Duration uptime = Duration.ofHours(1);
  private Keyspaces keyspaces = Reports.TWO_KEYSPACES.keyspaces();

  ClusterHealthTest() {
    report("a", led(0), led(1), led(2));
    report("b", followed(0), followed(1), followed(2));
    report("c", followed(0), followed(1), followed(2));
  }

  private static Status.Replica led(int shard) {
    return leader(shard, 1, "a", "b", "c");
  }

  private static Status.Replica followed(int shard) {
    return follower(shard, 1, "a", "a", "b", "c");
  }

  private void report(String name, Status.Replica... replicas) {
    reports.put(id(name), node(name, replicas));
  }

  private void find(String name, Kind kind, String text, String... keyspaces) {
    findings.put(id(name), List.of(new Finding(kind, text, List.of(keyspaces))));
  }

  private ClusterHealth health() {
    ClusterReport report = new ClusterReport(3, view, reports);
    ClusterDiagnosis.Evidence evidence =
        new ClusterDiagnosis.Evidence(
            report::hasReported,
            report::holds,
            findings,
            keyspaces::of,
            List.of("default", "cache", "presence"),
            List.of("presence"),
            freezes,
            startsAlone,
            isNew,
            uptime);
    return new ClusterDiagnosis(NodeHealth.cluster(view, new TreeSet<>(), report), evidence, 3)
        .health();
  }

  @Test
  void warningLeavesTheClusterWell() {
    find("b", Kind.UNUSED_DATA, "carts is unused");

    assertThat(health())
        .isEqualTo(
            new ClusterHealth(
                "All is well: 3 nodes, 3 shards; every shard has a leader and 3 replicas.",
                List.of(),
                List.of("b: carts is unused"),
                List.of(),
                List.of(),
                List.of(),
                false));
  }

  @Test
  void zoneAtRiskIsAWarningOfTheCluster() {
    find("b", Kind.ZONE_LOSS, "the loss of zone x would stop the catalog");

    assertThat(health().isWell()).isTrue();
    assertThat(health().zoneAtRisk()).isTrue();
    assertThat(health().warnings()).containsExactly("the loss of zone x would stop the catalog");
  }

  @Test
  void oneDeadNodeIsOneProblem() {
    reports.remove(id("c"));

    assertThat(health().summary())
        .isEqualTo("Not well: c does not answer. All keys are still served.");
    assertThat(health().silent()).containsExactly("c");
  }

  @Test
  void onlyAnOpenKeyspaceIsServed() {
    reports.remove(id("c"));
    for (Freeze.State state : Freeze.State.values()) {
      freezes.put("cache", state);
      boolean isOpen = state == Freeze.State.OPEN;

      assertThat(health().affected()).isEqualTo(isOpen ? List.of() : List.of("cache"));
      assertThat(health().summary().contains("All keys")).as("%s", state).isEqualTo(isOpen);
    }
  }

  @Test
  void pauseOfAllKeyspacesIsOneProblem() {
    freezes.put("cache", Freeze.State.WRITES_PAUSED);
    freezes.put("default", Freeze.State.WRITES_PAUSED);

    assertThat(health().summary())
        .isEqualTo(
            "Not well: clients are paused (to end that early: CLIENT UNPAUSE). Writes can fail in"
                + " keyspaces cache, default; keyspace presence is still served.");
  }

  @Test
  void oneStoppedNodeIsOneProblem() {
    reports.remove(id("c"));
    view = view("a", "b");

    assertThat(health().problems()).containsExactly("c does not answer");
  }

  @Test
  void nodeThatHasNeverJoinedIsCounted() {
    view = view("a", "b");
    reports.remove(id("c"));
    report("a", leader(0, 1, "a", "b"), leader(1, 1, "a", "b"), leader(2, 1, "a", "b"));

    assertThat(health().problems())
        .containsExactly("2 of the 3 nodes that are needed for 3 replicas are there");
  }

  /** The membership drops a dead node as soon as another one waits to join. */
  @Test
  void deadNodeIsStillNamedAfterAnotherHasRestarted() {
    reports.remove(id("c"));
    view = view("a", "b");
    report("a", follower(0, 1, "", "a", "b", "c"), led(1), led(2));
    report("b", unborn(0), followed(1), followed(2));

    assertThat(health().problems())
        .containsExactly("1 of 3 shards has no leader (shard 0)", "c does not answer");
    assertThat(health().silent()).containsExactly("c");
  }

  @Test
  void reasonForAnAbsenceComesFirst() {
    reports.remove(id("c"));
    view = view("a", "b");
    find("a", Kind.NOT_JOINED, "c runs, but has not joined");

    assertThat(health().summary()).startsWith("Not well: c runs, but has not joined");
  }

  @Test
  void leaderWhoseMajorityHasJustDiedServesNothing() {
    reports.keySet().retainAll(List.of(id("a")));

    assertThat(health().problems())
        .containsExactly("3 of 3 shards have no leader (shards 0, 1, 2)", "b, c do not answer");
    assertThat(health().affected()).containsExactly("cache", "default");
  }

  @Test
  void nodesThatLoadTheirDataAreNotCalledMissing() {
    keyspaces = Keyspaces.single(3, Durability.SYNC);
    report("a", follower(0, 1, "", "a", "b", "c"), led(1), led(2));
    for (String name : List.of("b", "c")) {
      report(name, unborn(0), followed(1), followed(2));
      find(name, Kind.REPLAYING, "loading the snapshot of shard 0: 40 %");
    }

    assertThat(health().problems()).contains("b, c: loading the snapshot of shard 0: 40 %");
    assertThat(health().warnings()).isEmpty();
    findings.clear();
    assertThat(health().warnings()).isNotEmpty();
  }

  @Test
  void salvageIsNamedOnlyIfAMajorityOfDisksIsGone() {
    keyspaces = Keyspaces.single(3, Durability.SYNC);
    report("a", led(0), led(1), followed(2));
    assertThat(health().warnings()).as("an election").isEmpty();

    reports.keySet().retainAll(List.of(id("a")));
    assertThat(health().warnings()).singleElement().asString().contains("memdi salvage");

    report("a");
    assertThat(health().warnings()).as("restarted alone").hasSize(1);

    uptime = Duration.ofMinutes(4);
    assertThat(health().warnings())
        .as("the other nodes may still be starting")
        .containsExactly("a majority of the replicas is missing. Start their nodes");

    isNew = true;
    assertThat(health().warnings()).as("a new cluster waits for its nodes").isEmpty();
    isNew = false;

    keyspaces = Keyspaces.single(3, Durability.MEMORY);
    assertThat(health().warnings()).isEmpty();
  }

  @Test
  void shardWithoutALeaderAffectsOnlyItsKeyspace() {
    report("a", led(0), led(1), followed(2));
    find("b", Kind.NO_LEADER, "no leader for long", "cache");

    assertThat(health().summary())
        .isEqualTo(
            "Not well: 1 of 3 shards has no leader (shard 2). Reads and writes can fail in keyspace"
                + " cache; keyspaces default, presence are still served.");
  }

  @Test
  void nodeThatCannotReachALeaderIsNamed() {
    find("b", Kind.NO_LEADER, "no leader for long", "cache");

    assertThat(health().problems()).containsExactly("b: no leader for long");
  }

  @Test
  void fullMemoryIsOneProblemAndLeavesTheReads() {
    find("a", Kind.MEMORY_FULL, "memory is full", "default", "cache");
    find("b", Kind.MEMORY_FULL, "memory is full", "presence");

    assertThat(health().summary())
        .isEqualTo("Not well: memory is full. Writes can fail in all keyspaces; reads still work.");
  }

  @Test
  void expiredCertificateAffectsAllKeyspaces() {
    find("a", Kind.CERTIFICATE_EXPIRED, "it has expired");

    assertThat(health().summary()).endsWith("Reads and writes can fail in all keyspaces.");
  }

  @Test
  void sequencerAffectsTheWritesOfLeaderlessKeyspaces() {
    find("a", Kind.LOG_STALLED, "it hangs", Keyspace.REFEREE);

    assertThat(health().affected()).containsExactly("presence");
  }

  @Test
  void voterThatHasRestartedEmptyIsNoReplica() {
    report("c", unborn(0), followed(1), followed(2));

    assertThat(health().problems()).containsExactly("1 of 3 shards has 2 of 3 replicas (shard 0)");
  }

  @Test
  void fullDiskOfAFollowerIsOneProblem() {
    report("c", unborn(0), unborn(1), unborn(2));
    find("c", Kind.LOG_FAILED, "the disk is full");

    assertThat(health().summary())
        .isEqualTo("Not well: c: the disk is full. All keys are still served.");
  }

  @Test
  void loneNodeIsWellOnlyIfItsClusterStartsWithOne() {
    view = view("a");
    reports.clear();
    report(
        "a", IntStream.range(0, 3).mapToObj(i -> leader(i, 1, "a")).toArray(Status.Replica[]::new));
    assertThat(health().isWell()).isFalse();

    startsAlone = true;

    assertThat(health().summary())
        .isEqualTo("All is well: 1 node, 3 shards; every shard has a leader and 1 replica.");
    assertThat(health().warnings()).singleElement().asString().contains("memdi.cluster.replicas");
  }

  @Test
  void aReplicaThatIsMadeOrFarBehindDoesNotCount() {
    Status.Peer learner = new Status.Peer(id("c"), false, Optional.empty());
    assertThat(Stream.of(learner, voter("c", 1_000_000)).map(ClusterHealthTest::problemWith))
        .containsOnly("1 of 1 shards has 2 of 3 replicas (shard 0)");
  }

  private static String problemWith(Status.Peer third) {
    List<Status.Member> nodes =
        Stream.of("a", "b", "c")
            .map(name -> new Status.Member(id(name), "", Optional.empty(), "up", true, true))
            .toList();
    Status.Shard shard =
        new Status.Shard(
            0, Optional.of(id("a")), 1, 1, List.of(voter("a", 0), voter("b", 7), third));
    return PlainHealth.of(new Status.Cluster(nodes, List.of(shard)), 3).problems().getFirst();
  }

  private static Status.Peer voter(String name, long lag) {
    return new Status.Peer(id(name), true, Optional.of(lag));
  }
}
