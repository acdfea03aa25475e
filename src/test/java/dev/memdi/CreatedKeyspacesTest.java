package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Quota;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.testing.SharedClusters;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keyspaces that come and go while three nodes with data in memory run. */
@Tag("cluster")
class CreatedKeyspacesTest extends OperatedCluster {
  @Override
  String settings() {
    return SharedClusters.STEADY;
  }

  private static Keyspace wanted(String name, int shards) {
    return new Keyspace(
        name,
        Keyspaces.FIRST_CREATED,
        shards,
        Durability.MEMORY,
        OnMajorityLoss.WAIT,
        Ack.QUORUM,
        Consistency.LINEARIZABLE);
  }

  private Verdict create(int node, String name, int shards) throws Exception {
    return get(
        cluster
            .node(node)
            .clusterAdministration()
            .execute(new AdminCommand.CreateKeyspace(wanted(name, shards))));
  }

  private Verdict drop(int node, String name) throws Exception {
    return get(
        cluster.node(node).clusterAdministration().execute(new AdminCommand.DropKeyspace(name)));
  }

  /** Returns when all nodes apply the quota. */
  private void limit(String name, Quota quota) throws Exception {
    assertThat(
            get(
                cluster
                    .node(2)
                    .clusterAdministration()
                    .execute(new AdminCommand.LimitKeyspace(name, quota))))
        .isInstanceOf(Verdict.Accepted.class);
    for (int i = 0; i < cluster.size(); i++) {
      int node = i;
      eventually(() ->
          assertThat(cluster.node(node).routers().home(name).keyspace().quota()).isEqualTo(quota));
    }
  }

  private KeyValues store(int node, String name) {
    return cluster.node(node).keyspace(name);
  }

  @Test
  void everyNodeServesAKeyspaceThatWasJustCreated() throws Exception {
    assertThat(create(0, "cache", 2)).isEqualTo(new Verdict.Accepted("keyspace cache is created"));

    get(store(1, "cache").set(KEY, VALUE));
    assertThat(get(store(2, "cache").get(KEY)).orElseThrow().value()).isEqualTo(VALUE);
    assertThat(get(cluster.keyValues(2).get(KEY))).isEmpty();
    assertThat(create(1, "cache", 2))
        .isEqualTo(new Verdict.Accepted("keyspace cache exists already"));
    assertThat(create(1, "cache", 3)).isInstanceOf(Verdict.Impossible.class);
  }

  @Test
  void aKeyspaceAtItsQuotaTakesOnlyWhatMakesItNoLarger() throws Exception {
    create(0, "small", 1);
    KeyValues store = store(1, "small");
    get(store.set(KEY, VALUE));
    limit("small", new Quota(0, 1, 0));

    Key other = Key.utf8("other");
    assertThatThrownBy(() -> get(store.set(other, VALUE)))
        .hasRootCauseMessage(
            "the quota of the keyspace is used up: delete keys, or raise the quota");
    get(store.set(KEY, Bytes.utf8("w")));
    for (int i = 0; i < 90; i++) { // through the leader and both followers
      assertThat(get(store(i % 3, "small").delete(KEY))).isTrue();
      get(store(i % 3, "small").set(KEY, VALUE));
    }
    assertThat(get(store.delete(KEY))).isTrue();
    get(store.set(other, VALUE));

    limit("small", new Quota(0, 0, 1));
    eventually(
        () -> // on a slow machine a second may pass between the two
        assertThatThrownBy(
                    () -> {
                      get(store.set(other, VALUE));
                      get(store.set(other, VALUE));
                    })
                .hasRootCauseMessage(
                    "the quota of the keyspace for writes per second is full: try again later"));
    assertThat(get(store.get(other))).isPresent();
  }

  @Test
  void aConfiguredKeyspaceCanHaveAQuotaToo() throws Exception {
    KeyValues store = cluster.keyValues(1);
    get(store.set(KEY, VALUE));
    var limited = cluster.node(2).clusterAdministration();
    assertThat(get(limited.execute(new AdminCommand.LimitKeyspace("default", new Quota(0, 1, 0)))))
        .isEqualTo(new Verdict.Accepted("keyspace default has a quota of 1 key"));

    AtomicInteger number = new AtomicInteger(); // the first ones may come before the quota
    eventually(() ->
        assertThatThrownBy(() -> get(store.set(Key.utf8("new-" + number.incrementAndGet()), VALUE)))
            .hasRootCauseMessage(
                "the quota of the keyspace is used up: delete keys, or raise the quota"));
    get(store.set(KEY, Bytes.utf8("w")));

    assertThat(get(limited.execute(new AdminCommand.LimitKeyspace("default", Quota.NONE))))
        .isEqualTo(new Verdict.Accepted("keyspace default has no quota"));
    eventually(() -> get(store.set(Key.utf8("last"), VALUE)));
    assertThat(get(store.delete(KEY))).isTrue();
  }

  @Test
  void aDroppedKeyspaceIsGoneAndComesBackEmpty() throws Exception {
    create(0, "brief", 2);
    KeyValues kept = store(1, "brief");
    get(kept.set(KEY, VALUE));

    assertThat(drop(2, "brief")).isEqualTo(new Verdict.Accepted("keyspace brief is dropped"));
    eventually(() ->
        assertThatThrownBy(() -> get(kept.get(KEY)))
            .hasRootCauseMessage("there is no keyspace 'brief'"));
    assertThat(drop(2, "brief")).isInstanceOf(Verdict.NotFound.class);

    create(0, "brief", 2);
    assertThat(get(kept.get(KEY))).isEmpty();

    drop(2, "brief");
    create(0, "brief", 1);
    assertThat(get(kept.get(KEY))).isEmpty();
    assertThat(get(store(1, "brief").get(KEY))).isEmpty();
  }
}
