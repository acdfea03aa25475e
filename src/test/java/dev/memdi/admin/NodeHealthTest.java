package dev.memdi.admin;

import static dev.memdi.admin.Reports.follower;
import static dev.memdi.admin.Reports.leader;
import static dev.memdi.admin.Reports.node;
import static dev.memdi.admin.Reports.unborn;
import static dev.memdi.admin.Reports.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.raft.environment.UnreadyIndexes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class NodeHealthTest {
  private static final String FULL = "the log of shard 0 can't be used: No space left on device";

  /** What else the node waits for is a consequence, and leads its operator astray. */
  @Test
  void nodeThatIsNotReadyNamesTheFailureOfItsLog() {
    Status.Node node = judged(node("a", unborn(0), unborn(1)));

    assertThat(node.ready()).isFalse();
    assertThat(node.readiness()).isEqualTo(FULL);
  }

  @Test
  void nodeThatServesIsReadyWhateverItsLogSaidBefore() {
    Status.Node node = judged(node("a", leader(0, 1, "a", "b"), follower(1, 1, "b", "a", "b")));

    assertThat(node.readiness()).isEqualTo("serving");
  }

  @Test
  void nodeWhoseShardMissesItsLeaderIsNotReadyAndNamesSilentNodes() {
    Status.Node node = node("a", leader(0, 1, "a", "b"), follower(1, 1, "b", "a", "b"));
    NodeReport report =
        new StubReport() {
          @Override
          public Status.Node node() {
            return node;
          }

          @Override
          public Optional<String> leaderMissing(int shard) {
            return shard == 1 ? Optional.of("no answer from b") : Optional.empty();
          }
        };

    Status.Node judged =
        new NodeHealth(node.id(), new MachineClock(), Reports.SETTINGS, report)
            .node(view("a", "b", "c"), new TreeSet<>());

    assertThat(judged.ready()).isFalse();
    assertThat(judged.readiness()).isEqualTo("shard 1 has no leader: no answer from b");
  }

  @Test
  void startingNodeIsNotReadyWhileItBuildsAnIndexThatItsLeaderHas() {
    Status.Replica building = follower(1, 1, "b", "a", "b");
    Status.Node node = node("a", leader(0, 1, "a", "b"), building);
    UnreadyIndexes unready = new UnreadyIndexes();
    NodeReport report =
        new StubReport() {
          @Override
          public Status.Node node() {
            return node;
          }

          @Override
          public UnreadyIndexes unreadyIndexes() {
            return unready;
          }

          @Override
          public boolean isBuildingIndex(int shard) {
            return shard == 1;
          }

          @Override
          public ReplicaIndexes indexes(int shard) {
            return new ReplicaIndexes(1, 1, 0, 425, 0);
          }
        };
    NodeHealth health = new NodeHealth(node.id(), new MachineClock(), Reports.SETTINGS, report);
    Supplier<String> readiness =
        () -> health.node(view("a", "b", "c"), new TreeSet<>()).readiness();
    NodeId leader = building.leader().orElseThrow();

    assertThat(readiness.get()).isEqualTo("building its search indexes: 42 %");
    unready.handle(leader, new PeerNote(PeerNote.Topic.UNREADY_INDEXES, 1, 1, Bytes.EMPTY));
    assertThat(readiness.get()).as("while the leader builds too").isEqualTo("serving");
    unready.forget(leader);
    assertThat(readiness.get()).as("once it has been ready").isEqualTo("serving");
  }

  /** Each report costs every node of the cluster something. */
  @Test
  void spareNodeAsksForReportsWhenTheClusterChangesAndSeldomOtherwise() {
    AtomicLong now = new AtomicLong(1);
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return now.get();
          }

          @Override
          public long epochMillis() {
            return 0;
          }
        };
    Status.Node spare = node("d", unborn(0), unborn(1));
    NodeHealth health =
        new NodeHealth(spare.id(), clock, Reports.SETTINGS, (StubReport) () -> spare);
    ClusterView four = view("a", "b", "c", "d");
    assertThat(health.needsReports(four)).as("it knows nothing").isTrue();

    Status.Replica first = leader(0, 1, "a", "b", "c");
    Status.Replica second = leader(1, 1, "a", "b", "c");
    health.found(report(four, node("a", first, second)), four);
    assertThat(health.node(four, new TreeSet<>()).ready()).isTrue();
    now.addAndGet(NodeHealth.RENEWAL.toNanos() - 1);
    assertThat(health.needsReports(four)).isFalse();

    assertThat(health.needsReports(view("a", "b", "c", "d", "e"))).as("a new node").isTrue();
    now.incrementAndGet();
    assertThat(health.needsReports(four)).as("the reports are old").isTrue();

    health.found(report(four, node("a", first, unborn(1))), four);
    assertThat(health.needsReports(four)).as("a shard has no leader").isTrue();
  }

  /** If it were ready at once, a rolling restart could end the next node too early. */
  @Test
  void nodeIsNotReadyBeforeItHasTheKeyspacesThatWereCreatedWhileItWasAway() {
    int created = Keyspaces.FIRST_CREATED;
    Status.Replica first = follower(0, 1, "a", "a", "b");
    Status.Replica second = follower(1, 1, "a", "a", "b");
    AtomicReference<Status.Node> own = new AtomicReference<>(node("b", first, second));
    NodeReport report =
        new StubReport() {
          @Override
          public Status.Node node() {
            return own.get();
          }

          @Override
          public boolean knowsAllKeyspaces() {
            return false;
          }
        };
    ClusterView two = view("a", "b");
    NodeHealth health =
        new NodeHealth(own.get().id(), new MachineClock(), Reports.SETTINGS, report);
    health.found(report(ClusterView.EMPTY, own.get()), ClusterView.EMPTY); // before it has joined
    assertThat(health.node(two, new TreeSet<>()).readiness())
        .isEqualTo("asking the other nodes for their keyspaces");
    assertThat(health.needsReports(two)).isTrue();

    Status.Node other =
        node("a", leader(0, 1, "a", "b"), leader(1, 1, "a", "b"), leader(created, 1, "a"));
    health.found(new ClusterReport(2, two, Map.of(own.get().id(), own.get())), two);
    assertThat(health.node(two, new TreeSet<>()).ready()).as("a has not answered").isFalse();
    Map<NodeId, Status.Node> both = Map.of(own.get().id(), own.get(), other.id(), other);
    health.found(new ClusterReport(2, two, both), two);
    assertThat(health.node(two, new TreeSet<>()).ready()).as("it lacks a shard").isFalse();

    own.set(node("b", first, second, unborn(created)));
    health.found(new ClusterReport(2, two, both), two);
    assertThat(health.node(two, new TreeSet<>()).readiness())
        .isEqualTo("waiting for shard 1024 to add this node");
    own.set(node("b", first, second, follower(created, 1, "a", "a", "b")));
    assertThat(health.node(two, new TreeSet<>()).readiness()).isEqualTo("serving");
  }

  @Test
  void queryFromBeforeTheJoinShowsNoCreatedShardAsNew() {
    Status.Node own =
        node("b", follower(0, 1, "a", "a", "b"), follower(1, 1, "a", "a", "b"), unborn(1024));
    NodeHealth health =
        new NodeHealth(own.id(), new MachineClock(), Reports.SETTINGS, (StubReport) () -> own);

    health.found(report(ClusterView.EMPTY, own), ClusterView.EMPTY);

    assertThat(health.node(view("a", "b", "c"), new TreeSet<>()).readiness())
        .isEqualTo("waiting for shard 1024 to add this node");
  }

  /** A node whose shards are well, and which has no catalog at first. */
  private static final class Starting implements StubReport, Clock {
    private final NodeHealth health = new NodeHealth(Reports.id("b"), this, Reports.SETTINGS, this);
    private Optional<Seats> assignment = Optional.empty();
    private boolean votes;
    private long nanos = Duration.ofHours(1).toNanos();

    @Override
    public Status.Node node() {
      return Reports.node("b", follower(0, 1, "a", "a", "b"), follower(1, 1, "a", "a", "b"));
    }

    @Override
    public Optional<Seats> catalogAssignment() {
      return assignment;
    }

    void cachesCatalogAssignedTo(String... nodes) {
      assignment = Optional.of(new Seats(new TreeSet<>(List.of(nodes))));
    }

    @Override
    public boolean votesInCatalog() {
      return votes;
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long epochMillis() {
      return 0;
    }

    String readiness(ClusterView view) {
      return health.node(view, new TreeSet<>()).readiness();
    }
  }

  @Test
  void startingNodeIsReadyWhenItHasTheCatalogAndStaysReadyWithoutIt() {
    Starting node = new Starting();
    ClusterView two = view("a", "b");

    assertThat(node.readiness(two)).isEqualTo("waiting for the catalog");
    node.cachesCatalogAssignedTo();
    assertThat(node.readiness(two)).as("no voter yet").isEqualTo("waiting for the catalog");
    node.votes = true;
    assertThat(node.readiness(two)).isEqualTo("serving");
    node.votes = false;
    assertThat(node.readiness(two)).isEqualTo("serving");
  }

  @Test
  void spareNodeNeedsOnlyTheCachedCatalog() {
    Starting node = new Starting();
    ClusterView four = view("a", "b", "c", "d");

    assertThat(node.readiness(four)).isEqualTo("waiting for the catalog");
    node.cachesCatalogAssignedTo();
    assertThat(node.readiness(four)).as("it may be needed").isEqualTo("waiting for the catalog");
    node.cachesCatalogAssignedTo("a", "c", "d");
    assertThat(node.readiness(four)).isEqualTo("serving");
  }

  /** Otherwise the next step of a rolling restart leaves the catalog with one voter of three. */
  @Test
  void nodeThatIsAssignedTheCatalogWaitsForItsVoteBesideSpareNodes() {
    Starting node = new Starting();
    ClusterView four = view("a", "b", "c", "d");
    node.cachesCatalogAssignedTo("a", "b", "c");

    assertThat(node.readiness(four)).isEqualTo("waiting for the catalog");
    node.votes = true;
    assertThat(node.readiness(four)).isEqualTo("serving");
  }

  @Test
  void nodeWaitsLongerForItsVoteThanForALostCatalogButNotForEver() {
    Starting node = new Starting();
    ClusterView three = view("a", "b", "c");
    node.cachesCatalogAssignedTo("a", "b", "c");
    node.readiness(three);

    node.nanos += CatalogWait.MAX_WAIT_FOR_VOTE.toNanos() - 1;
    assertThat(node.readiness(three)).isEqualTo("waiting for the catalog");
    node.nanos++;
    assertThat(node.readiness(three)).isEqualTo("serving");
  }

  @Test
  void startingNodeGetsReadyWithoutALostCatalog() {
    Starting node = new Starting();
    ClusterView two = view("a", "b");
    node.readiness(two);

    node.nanos += CatalogWait.MAX_WAIT.toNanos() - 1;
    assertThat(node.readiness(two)).isEqualTo("waiting for the catalog");
    node.nanos++;
    assertThat(node.readiness(two)).isEqualTo("serving");
  }

  private static ClusterReport report(ClusterView view, Status.Node node) {
    return new ClusterReport(2, view, Map.of(node.id(), node));
  }

  private static Status.Node judged(Status.Node node) {
    NodeReport report =
        new StubReport() {
          @Override
          public Status.Node node() {
            return node;
          }

          @Override
          public Optional<String> logFailure() {
            return Optional.of(FULL);
          }
        };
    return new NodeHealth(node.id(), new MachineClock(), Reports.SETTINGS, report)
        .node(view("a", "b", "c"), new TreeSet<>());
  }
}
