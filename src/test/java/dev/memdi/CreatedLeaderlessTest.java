package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Siblings;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration.Verdict;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keyspaces without leaders that come and go while three nodes with data in memory run. */
@Tag("cluster")
@Tag("long")
class CreatedLeaderlessTest extends OperatedCluster {
  private static LeaderlessKeyspace wanted(String name, int copies) {
    return new LeaderlessKeyspace(
        name, 0, Durability.MEMORY, Ack.QUORUM, Consistency.ONE, Siblings.HIDDEN, copies);
  }

  private void create(int node, LeaderlessKeyspace wanted) throws Exception {
    assertThat(
            get(
                cluster
                    .node(node)
                    .clusterAdministration()
                    .execute(
                        new AdminCommand.CreateLeaderlessKeyspace(wanted, EngineNames.MEMORY))))
        .isEqualTo(new Verdict.Accepted("keyspace %s is created".formatted(wanted.name())));
  }

  private void drop(int node, String name) throws Exception {
    assertThat(
            get(
                cluster
                    .node(node)
                    .clusterAdministration()
                    .execute(new AdminCommand.DropKeyspace(name))))
        .isEqualTo(new Verdict.Accepted("keyspace %s is dropped".formatted(name)));
  }

  private KeyValues store(int node, String name) {
    return cluster.node(node).keyspace(name);
  }

  private void awaitValue(int node, String name, Key key, Bytes value) {
    eventually(
        () -> assertThat(get(store(node, name).get(key)).orElseThrow().value()).isEqualTo(value));
  }

  /** The number of partitions of which the sequencer has conditional writes. */
  private long decisions() throws Exception {
    return get(cluster.node(0).clusterAdministration().usage()).stream()
        .flatMap(node -> node.leads().stream())
        .filter(shard -> shard.shard() >= Keyspaces.FIRST_CREATED)
        .mapToLong(NodeUsage.ShardSize::keys)
        .sum();
  }

  @Test
  void everyNodeServesItAtOnce() throws Exception {
    create(1, wanted("carts", LeaderlessKeyspace.EVERYWHERE));
    KeyValues carts = cluster.node(1).keyspace("carts");
    get(carts.with(Ack.ONE).set(KEY, VALUE));
    get(carts.set(Key.utf8("quorum"), VALUE));
    for (int node = 0; node < 3; node++) {
      awaitValue(node, "carts", KEY, VALUE);
    }
    get(store(2, "carts").with(Ack.ALL).set(KEY, Bytes.utf8("w")));
    awaitValue(0, "carts", KEY, Bytes.utf8("w"));
    Key lock = Key.utf8("lock");
    get(store(0, "carts").setIf(Condition.ABSENT, lock, VALUE));
    KeyValues last = store(2, "carts");
    assertThatThrownBy(() -> get(last.setIf(Condition.ABSENT, lock, VALUE)))
        .hasMessageContaining("does not hold");
    assertThat(decisions()).isPositive();
    drop(0, "carts");
    eventually(() -> assertThat(decisions()).isZero());
  }

  @Test
  void aDroppedKeyspaceIsGoneAndComesBackEmpty() throws Exception {
    create(0, wanted("brief", LeaderlessKeyspace.EVERYWHERE));
    KeyValues kept = store(1, "brief");
    get(kept.with(Ack.ALL).set(KEY, VALUE));

    drop(2, "brief");
    eventually(() ->
        assertThatThrownBy(() -> get(kept.get(KEY)))
            .hasRootCauseMessage("there is no keyspace 'brief'"));

    create(2, wanted("brief", LeaderlessKeyspace.EVERYWHERE));
    assertThat(get(kept.get(KEY))).isEmpty();
    drop(2, "brief");
  }

  @Test
  void aRestartedNodeHasItAgain() throws Exception {
    create(0, wanted("kept", LeaderlessKeyspace.EVERYWHERE));
    get(store(1, "kept").with(Ack.ALL).set(KEY, VALUE));
    cluster.kill(2);
    create(1, wanted("late", LeaderlessKeyspace.EVERYWHERE));
    get(store(1, "late").set(KEY, VALUE));
    cluster.restart(2);
    awaitValue(2, "kept", KEY, VALUE);
    awaitValue(2, "late", KEY, VALUE);
    drop(2, "kept");
    drop(2, "late");
  }

  @Test
  void itsDefaultsForRequestsCanChange() throws Exception {
    create(0, wanted("changed", LeaderlessKeyspace.EVERYWHERE));
    store(2, "changed");
    ClusterAdministration operator = cluster.node(2).clusterAdministration();
    eventually(
        () -> // this node hears of the keyspace a little later
        assertThat(
                    get(
                        operator.execute(
                            new AdminCommand.ChangeSetting(
                                "memdi.keyspaces.changed.ack", Optional.of("leader")))))
                .isInstanceOfSatisfying(
                    Verdict.Impossible.class,
                    told ->
                        assertThat(told.message())
                            .contains("needs a leader: use one, quorum or all")));
    assertThat(
            get(
                operator.execute(
                    new AdminCommand.ChangeSetting(
                        "memdi.keyspaces.changed.merge", Optional.of("last")))))
        .isInstanceOfSatisfying(
            Verdict.Impossible.class,
            told ->
                assertThat(told.message())
                    .contains("only ack, read, eviction, on-majority-loss and redeliver"));
    assertThat(
            get(
                operator.execute(
                    new AdminCommand.ChangeSetting(
                        "memdi.keyspaces.changed.ack", Optional.of("all")))))
        .isInstanceOf(Verdict.Accepted.class);
    cluster.kill(1);
    eventually(() ->
        assertThatThrownBy(() -> get(cluster.node(0).keyspace("changed").set(KEY, VALUE)))
            .hasMessageContaining("2 of 3 nodes can be reached, and the request needs 3"));
    cluster.restart(1);
    drop(0, "changed");
  }

  @Test
  void itCanBeOnSomeOfTheNodes() throws Exception {
    create(0, wanted("few", 2));
    for (int i = 0; i < 30; i++) {
      Key key = Key.utf8("k" + i);
      int node = i % 3;
      get(store(node, "few").set(key, VALUE));
      awaitValue((node + 1) % 3, "few", key, VALUE);
    }
    drop(1, "few");
  }
}
