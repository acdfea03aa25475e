package dev.memdi.edge.resp.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.LeaderDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutagesTest {
  private static final NodeId SELF = new NodeId("a", 1);
  private static final NodeId OTHER = new NodeId("b", 1);
  private static final Keyspace HOME = Keyspaces.single(2, Durability.MEMORY).byDefault();

  private final LeaderDirectory leaders = new LeaderDirectory();
  private final List<CompletableFuture<Optional<String>>> probes = new ArrayList<>();
  private Keyspace serving = HOME;
  private final Outages outages =
      new Outages(
          _ -> {
            probes.add(new CompletableFuture<>());
            return probes.getLast();
          },
          SELF,
          leaders,
          () -> serving,
          () -> Duration.ZERO);

  private void ledBy(NodeId leader) {
    leaders.leaderChanged(new LeaderChange(1, 1, Optional.of(new Peer(leader, "h:1"))));
  }

  private void check() {
    var _ = outages.check(List.of(), _ -> Optional.of(serving));
  }

  private void answer(int times, boolean passes) {
    for (int i = 0; i < times; i++) {
      check();
      probes.getLast().complete(passes ? Optional.empty() : Optional.of("no leader"));
    }
  }

  @Test
  void outageNeedsFailuresInARowAndEndsWithOneSuccess() {
    ledBy(OTHER);
    answer(1, true);
    answer(Outages.FAILURES - 1, false);
    answer(1, true);
    answer(Outages.FAILURES - 1, false);
    assertThat(outages.isInTouch()).isTrue();
    answer(1, false);
    assertThat(outages.exist()).isTrue();
    assertThat(outages.isInTouch()).isFalse();
    answer(1, true);
    assertThat(outages.exist()).isFalse();
  }

  @Test
  void nodeAsksOnceThatAnotherBecomesThePrimary() {
    List<String> asking = new ArrayList<>();
    leaders.primary().follow(request -> asking.add(request.from()));
    ledBy(OTHER);
    answer(1, true);
    answer(Outages.FAILURES - 1, false);
    assertThat(asking).isEmpty();
    answer(3, false);
    assertThat(asking).containsExactly(SELF.name());
  }

  @Test
  void sickNodeSendsItsClientsAwayOnceASoundNodeIsThePrimary() {
    ClusterView view =
        new ClusterView(
            Stream.of(SELF, OTHER, new NodeId("c", 1))
                .map(id -> ViewNodes.of(id, "h:1", true, false))
                .toList());
    leaders.viewChanged(view.withSick(Map.of(SELF.name(), Sickness.STARVED)));
    leaders.primary().catalogNames(Optional.of(SELF.name()));
    answer(2, true);
    assertThat(outages.moves()).isZero();

    leaders.primary().catalogNames(Optional.of(OTHER.name()));
    answer(3, true);
    assertThat(outages.moves()).isOne();
    assertThat(outages.exist()).isFalse();

    leaders.viewChanged(view);
    answer(1, true);
    assertThat(outages.givesWay()).isFalse();
  }

  @Test
  void nodeThatRestartsAloneHasNoOutage() {
    answer(1, true);
    answer(2 * Outages.FAILURES_WITHOUT_REPLICA, false);
    assertThat(outages.exist()).isFalse();
    assertThat(outages.isInTouch()).isFalse();
  }

  @Test
  void nodeThatKnowsALeaderBeforeItCanServeHasNoOutage() {
    ledBy(OTHER);
    answer(2 * Outages.FAILURES, false);
    assertThat(outages.exist()).isFalse();
  }

  @Test
  void nodeWithoutAReplicaWaitsLonger() {
    leaders.viewChanged(
        new ClusterView(
            Stream.of(SELF, OTHER).map(id -> ViewNodes.of(id, "h:1", true, false)).toList()));
    answer(1, true);
    answer(Outages.FAILURES_WITHOUT_REPLICA - 1, false);
    assertThat(outages.isInTouch()).isTrue();
    answer(1, false);
    assertThat(outages.exist()).isTrue();
  }

  @Test
  void checksThatPileUpInAPauseCountOnce() {
    ledBy(OTHER);
    answer(1, true);
    for (int i = 0; i < 2 * Outages.FAILURES; i++) {
      check();
    }
    probes.forEach(probe -> probe.complete(Optional.of("no leader")));
    assertThat(outages.exist()).isFalse();
  }

  @Test
  void leaderAsksNobody() {
    ledBy(SELF);
    check();
    assertThat(probes).isEmpty();
    assertThat(outages.isInTouch()).isTrue();
  }

  /** A new cluster gets its automatic shards just before its nodes are ready. */
  @Test
  void nodeIsInTouchWithNewShardsBeforeItsNextCheck() {
    answer(1, false);
    serving = new ShardGeneration(1024, 1).applyTo(HOME);
    assertThat(outages.isInTouch()).isFalse();

    leaders.leaderChanged(new LeaderChange(1024, 1, Optional.of(new Peer(OTHER, "h:1"))));

    assertThat(outages.isInTouch()).isTrue();
  }

  @Test
  void leadingARetiredShardHidesNoOutage() {
    ledBy(SELF);
    check();
    serving = new ShardGeneration(1024, 3).applyTo(HOME);
    answer(Outages.FAILURES, false);
    assertThat(outages.exist()).isTrue();
  }
}
