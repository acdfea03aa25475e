package dev.memdi.catalog.command;

import static dev.memdi.api.EngineNames.MEMORY;
import static dev.memdi.api.EngineNames.ROCKSDB;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.StandInAdministration;
import dev.memdi.admin.StoredData;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CatalogState;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Expiry;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Quota;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.Departures.Departure;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.Settings;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Commands to create and drop keyspaces in a cluster of four nodes, of which a has most replicas.
 */
class KeyspaceChangesTest {
  private final OneShardRouter router = new OneShardRouter();
  private final FourNodes cluster = new FourNodes();

  private volatile Supplier<CompletionStage<CatalogState>> catalogState =
      () -> cacheOfB(Long.MAX_VALUE);
  private Duration timeout = Duration.ofMinutes(1);

  private final EngineSupport engines =
      new EngineSupport() {
        @Override
        public CompletionStage<Optional<String>> tryToLoad(String engine) {
          return CompletableFuture.completedFuture(
              Optional.of("no such class").filter(_ -> engine.equals("a.Missing")));
        }
      };

  private KeyspaceChanges changes(String durability) {
    return changes(durability, "{name=default}");
  }

  private KeyspaceChanges changes(String durability, String keyspaces) {
    ClusterSettings settings =
        Settings.from(
                ConfigFactory.parseString(
                    """
                    memdi {
                      node.data = d
                      cluster { expect = 3, durability = %s, shards = 8 }
                      keyspaces = [%s]
                    }
                    """
                        .formatted(durability, keyspaces)))
            .cluster();
    return new KeyspaceChanges(
        cluster,
        CatalogClients.of(
            router, CatalogClients.ahead(catalog().entries()), () -> catalogState.get(), timeout),
        settings,
        engines);
  }

  private KeyspaceChanges changes() {
    return changes("sync");
  }

  private static Keyspace wanted(String name, int shards, Durability durability) {
    return new Keyspace(
        name,
        Keyspaces.FIRST_CREATED,
        shards,
        durability,
        OnMajorityLoss.WAIT,
        Ack.QUORUM,
        Consistency.LINEARIZABLE);
  }

  private static Keyspace wanted(String name, int shards) {
    return wanted(name, shards, Durability.SYNC);
  }

  private Verdict create(Keyspace wanted) {
    return changes().create(wanted, MEMORY, Optional.empty(), false).toCompletableFuture().join();
  }

  private Verdict drop(String name) {
    return changes().drop(name).toCompletableFuture().join();
  }

  private Outcome submit(Operation operation) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    router.submit(
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1)),
        outcome::complete);
    return outcome.join();
  }

  /** What a node would have heard of the catalog by now. */
  private ClusterCatalog catalog() {
    Outcome.Done done =
        (Outcome.Done) submit(new Operation.Scan(Bytes.EMPTY, Optional.empty(), 1_000));
    List<Changes.Event> events =
        ((Result.Page) done.result())
            .entries().stream()
                .map(entry ->
                    new Changes.Event(
                        entry.key(), entry.revision(), Optional.of(entry.value()), List.of()))
                .toList();
    return new ClusterCatalog(1, new TreeMap<>()).after(new Changes(0, 0, 1, false, events));
  }

  private static void isImpossible(String why, Verdict verdict) {
    assertThat(verdict)
        .isInstanceOfSatisfying(
            Verdict.Impossible.class, told -> assertThat(told.message()).contains(why));
  }

  @Test
  void theNodesWithTheFewestReplicasBootstrapAKeyspace() {
    assertThat(create(wanted("cache", 4)))
        .isEqualTo(new Verdict.Accepted("keyspace cache is created"));

    CreatedKeyspace created = catalog().keyspaces().named("cache").orElseThrow();
    assertThat(created.keyspace()).isEqualTo(wanted("cache", 4).from(1024));
    assertThat(created.initialVoters())
        .extracting(CreatedKeyspace.InitialVoter::toString)
        .containsExactly("b#2@b:1", "c#2@c:1", "d#2@d:1");
  }

  private void allNodesHaveUnused(String keyspace) {
    for (String node : List.of("a", "b", "c", "d")) {
      cluster.stored.put(node, new StoredData(List.of(), List.of(keyspace)));
    }
  }

  @Test
  void dropOfUnusedDataEndsWhenNoNodeHasAny() {
    allNodesHaveUnused("carts");

    assertThat(drop("carts"))
        .isEqualTo(
            new Verdict.Accepted("the unused data of keyspace carts is deleted from all disks"));
    assertThat(cluster.dropped).containsExactly("carts", "carts");
    assertThat(drop("carts")).isInstanceOf(Verdict.NotFound.class);
  }

  @Test
  void unusedDataStaysUnlessAllNodesCanDeleteIt() {
    allNodesHaveUnused("carts");
    cluster.stored.put("b", new StoredData(List.of("carts"), List.of()));
    isImpossible("memdi.keyspaces has it on disk at b", drop("carts"));

    cluster.stored.remove("b");
    isImpossible("no answer from b", drop("carts"));

    allNodesHaveUnused("carts");
    submit(
        Operation.Set.of(
            ClusterCatalog.keyOfNode("stopped"),
            NodeEntries.left(CatalogEntry.EMPTY, Departure.STOPPED, 1).toBytes()));
    isImpossible("no answer from stopped", drop("carts"));
    assertThat(cluster.dropped).isEmpty();
  }

  @Test
  void dropOfACreatedKeyspaceLeavesUnusedDataOfItsName() {
    allNodesHaveUnused("carts");
    create(wanted("carts", 1));

    assertThat(drop("carts")).isEqualTo(new Verdict.Accepted("keyspace carts is dropped"));
    assertThat(cluster.dropped).isEmpty();
  }

  private static CompletionStage<CatalogState> cacheOfB(long revision) {
    return CompletableFuture.completedFuture(
        new CatalogState(
            true,
            0,
            List.of(
                new CatalogState.Copy("a", 0, Long.MAX_VALUE),
                new CatalogState.Copy("b", 0, revision)),
            List.of("unreachable")));
  }

  private long revisionOf(String keyspace) {
    return catalog().entries().get(ClusterCatalog.keyOfKeyspace(keyspace)).revision().index();
  }

  @Test
  void aCreationIsNotAcceptedWhileANodeLacksTheKeyspace() {
    catalogState = () -> cacheOfB(revisionOf("carts"));

    CompletableFuture<Verdict> verdict = changes().create(CARTS, MEMORY).toCompletableFuture();
    assertThat(verdict).isNotDone();
    assertThat(changes().create(CARTS, MEMORY)).as("a repeated command").isNotDone();
    catalogState = () -> cacheOfB(revisionOf("carts") + 1);

    assertThat(verdict.join()).isEqualTo(new Verdict.Accepted("keyspace carts is created"));
  }

  @Test
  void aCreationWarnsAtItsTimeoutIfAReachableNodeIsSilent() {
    catalogState = CompletableFuture::new;
    timeout = Duration.ofMillis(1);

    assertThat(changes("sync").create(wanted("cache", 4), MEMORY, Optional.empty(), false))
        .succeedsWithin(Duration.ofSeconds(30))
        .isEqualTo(
            new Verdict.Accepted("keyspace cache is created; not all nodes can use all of it yet"));
  }

  @Test
  void itIsCreatedWhenAllNodesCanUseIt() {
    cluster.looksUntilServing = 3;

    assertThat(create(wanted("cache", 4)))
        .isEqualTo(new Verdict.Accepted("keyspace cache is created"));
    assertThat(cluster.looksUntilServing).isZero();
  }

  @Test
  void aNodeThatAnOperatorEmptiesBootstrapsNothingIfThereAreOthers() {
    submit(
        Operation.Set.of(
            ClusterCatalog.keyOfNode("b"),
            NodeEntries.joined(CatalogEntry.EMPTY, new NodeId("b", 2), 1)
                .with("state", "draining")
                .toBytes()));

    create(wanted("cache", 4));

    assertThat(catalog().keyspaces().named("cache").orElseThrow().initialVoters())
        .extracting(voter -> voter.id().name())
        .containsExactlyInAnyOrder("a", "c", "d");
  }

  @Test
  void nodesInDifferentZonesBootstrapAKeyspaceIfThereAreEnough() {
    zone("a", "3");
    zone("b", "1");
    zone("c", "1");
    zone("d", "2");

    create(wanted("cache", 4));

    assertThat(catalog().keyspaces().named("cache").orElseThrow().initialVoters())
        .extracting(voter -> voter.id().name())
        .containsExactlyInAnyOrder("a", "b", "d");
  }

  private void zone(String node, String zone) {
    submit(
        Operation.Set.of(
            ClusterCatalog.keyOfNode(node),
            NodeEntries.joined(CatalogEntry.EMPTY, new NodeId(node, 2), 1)
                .with("zone", zone)
                .toBytes()));
  }

  @Test
  void aKeyspaceThatIsCreatedAgainHasNoSettingsOfTheOneBefore() {
    create(wanted("carts", 1));
    create(wanted("orders", 1));
    set("memdi.keyspaces.carts.ack", "leader");
    set("memdi.keyspaces.orders.ack", "leader");

    drop("carts");
    assertThat(SettingEntries.values(catalog())).containsOnlyKeys("memdi.keyspaces.orders.ack");

    set("memdi.keyspaces.carts.read", "local"); // at a node that had not heard of the drop
    create(wanted("carts", 1));
    assertThat(SettingEntries.values(catalog())).containsOnlyKeys("memdi.keyspaces.orders.ack");
  }

  private void set(String key, String value) {
    submit(Operation.Set.of(SettingEntries.keyOf(key), SettingEntries.entry(value).toBytes()));
  }

  @Test
  void theNumbersOfDroppedShardsAreNotUsedAgain() {
    create(wanted("one", 4));
    create(wanted("two", 2));
    submit(
        new Operation.Set(
            ClusterCatalog.keyOfShard(1025),
            Bytes.utf8("seats=a"),
            Expiry.NEVER,
            Condition.ALWAYS));
    assertThat(drop("one")).isEqualTo(new Verdict.Accepted("keyspace one is dropped"));
    assertThat(catalog().assignments()).isEmpty();
    assertThat(drop("two")).isEqualTo(new Verdict.Accepted("keyspace two is dropped"));
    assertThat(drop("two")).isEqualTo(new Verdict.NotFound("there is no keyspace two"));

    create(wanted("one", 4));

    CreatedKeyspaces present = catalog().keyspaces();
    assertThat(present.inOrder())
        .extracting(created -> created.keyspace().first())
        .containsExactly(1030);
    assertThat(present.next()).isEqualTo(1034);
  }

  @Test
  void aCreatedKeyspaceCanBeDroppedWhereItIsConfiguredToo() {
    create(wanted("carts", 1));

    Verdict dropped =
        changes("sync", "{name=default},{name=carts}").drop("carts").toCompletableFuture().join();

    assertThat(dropped).isEqualTo(new Verdict.Accepted("keyspace carts is dropped"));
    assertThat(catalog().keyspaces().inOrder()).isEmpty();
  }

  @Test
  void ofTwoCommandsAtOnceTheSecondDecidesAgain() {
    cluster.beforeAnswer =
        () -> {
          cluster.beforeAnswer = () -> {};
          create(wanted("other", 2));
        };
    List<Verdict> verdicts = new ArrayList<>();
    router.beforeNextWrite(() -> verdicts.add(create(wanted("cache", 2))));

    verdicts.add(create(wanted("cache", 2)));

    assertThat(verdicts)
        .containsExactly(
            new Verdict.Accepted("keyspace cache is created"),
            new Verdict.Accepted("keyspace cache exists already"));
    assertThat(catalog().keyspaces().inOrder())
        .extracting(created -> created.keyspace().first())
        .containsExactly(1024, 1026);
  }

  @Test
  void aCommandThatCanNotBeCarriedOutSaysWhy() {
    create(wanted("cache", 2));

    isImpossible("exists already with other settings", create(wanted("cache", 3)));
    isImpossible("is in memdi.keyspaces already", create(wanted("default", 3)));
    isImpossible("is in memdi.keyspaces", drop("default"));
    isImpossible("would have 1025 shards; the maximum is 1024", create(wanted("big", 1015)));
    isImpossible(
        "can only be in memory",
        changes("memory")
            .create(wanted("safe", 2), MEMORY, Optional.empty(), false)
            .toCompletableFuture()
            .join());
    cluster.answering = 1;
    isImpossible("needs 2 nodes that answer", create(wanted("late", 2)));
  }

  @Test
  void whatOnlyAProgramCanCommandIsCheckedToo() {
    isImpossible("belongs to memdi itself", create(wanted(Keyspace.SYSTEM, 1)));
    isImpossible("belongs to memdi itself", create(wanted(Keyspace.REFEREE, 2)));
    isImpossible("create it as a LeaderlessKeyspace", create(CARTS.view()));
    isImpossible(
        "its reads are linearizable or local",
        create(
            new Keyspace(
                "cache",
                Keyspaces.FIRST_CREATED,
                1,
                Durability.MEMORY,
                OnMajorityLoss.WAIT,
                Ack.QUORUM,
                Consistency.ONE)));
    isImpossible(
        "can only be in memory",
        changes("memory").create(CARTS, MEMORY).toCompletableFuture().join());
    assertThat(catalog().keyspaces()).isEqualTo(CreatedKeyspaces.NONE);
  }

  @Test
  void aCommandWithoutAnAnswerIsNotCalledRefused() {
    router.loseAnswers(1);

    assertThat(
            changes()
                .create(wanted("cache", 2), MEMORY, Optional.empty(), false)
                .toCompletableFuture())
        .isCompletedExceptionally();
  }

  @Test
  void whatANodeStoresItReadsAgain() {
    create(wanted("one", 4));
    create(wanted("two", 2));
    CreatedKeyspaces present = catalog().keyspaces();

    assertThat(CreatedKeyspaces.parse(present.toString())).isEqualTo(present);
  }

  private static final LeaderlessKeyspace CARTS =
      new LeaderlessKeyspace(
          "carts",
          0,
          Durability.SYNC,
          Ack.ONE,
          Consistency.QUORUM,
          new Siblings(true, Siblings.Blind.REFUSE),
          3);

  private Verdict create(LeaderlessKeyspace wanted) {
    return changes().create(wanted, MEMORY).toCompletableFuture().join();
  }

  @Test
  void aKeyspaceWithoutLeadersGetsANumberOfItsOwn() {
    create(wanted("one", 4));
    assertThat(create(CARTS)).isEqualTo(new Verdict.Accepted("keyspace carts is created"));
    CreatedKeyspaces present = catalog().keyspaces();
    LeaderlessKeyspace numbered = CARTS.from(Keyspaces.FIRST_CREATED + 4);
    assertThat(present.named("carts").orElseThrow().leaderless()).contains(numbered);
    assertThat(present.named("carts").orElseThrow().initialVoters()).hasSize(4);
    assertThat(CreatedKeyspaces.parse(present.toString())).isEqualTo(present);

    assertThat(create(CARTS)).isEqualTo(new Verdict.Accepted("keyspace carts exists already"));
    isImpossible("exists already with other settings", create(wanted("carts", 1)));
    isImpossible(
        "has no leaders, and so no quota",
        changes().limit("carts", new Quota(1, 0, 0)).toCompletableFuture().join());

    assertThat(drop("carts")).isEqualTo(new Verdict.Accepted("keyspace carts is dropped"));
    create(CARTS);
    assertThat(catalog().keyspaces().named("carts").orElseThrow().number())
        .isEqualTo(numbered.number() + 1);
  }

  private Verdict create(Keyspace wanted, String engine) {
    return changes().create(wanted, engine, Optional.empty(), false).toCompletableFuture().join();
  }

  private Verdict changeEngine(String name, String engine) {
    return changes().changeEngine(name, engine).toCompletableFuture().join();
  }

  @Test
  void theEngineIsOneOfTheSettingsInTheCatalog() {
    create(wanted("archive", 2), ROCKSDB);
    changes().create(CARTS, ROCKSDB).toCompletableFuture().join();
    changes().limit("archive", new Quota(1, 0, 0)).toCompletableFuture().join();

    CreatedKeyspaces present = catalog().keyspaces();
    assertThat(present.inOrder())
        .extracting(CreatedKeyspace::engine)
        .containsExactly(ROCKSDB, ROCKSDB);
    assertThat(CreatedKeyspaces.parse(present.toString())).isEqualTo(present);
    isImpossible("exists already with other settings", create(CARTS));
  }

  @Test
  void aKeyspaceWhoseEngineCannotWorkIsNotCreated() {
    isImpossible(
        "needs the durability sync or async", create(wanted("a", 1, Durability.MEMORY), ROCKSDB));
    isImpossible("no such class", create(wanted("a", 1), "a.Missing"));
    isImpossible("must be memory, rocksdb", create(wanted("a", 1), "../rocksdb"));
    isImpossible(
        "needs a data directory",
        changes("memory")
            .create(wanted("a", 1), ROCKSDB, Optional.empty(), false)
            .toCompletableFuture()
            .join());
    assertThat(catalog().keyspaces()).isEqualTo(CreatedKeyspaces.NONE);
  }

  @Test
  void aCreatedKeyspaceOnDiskCanGetAnEngineButNotLeaveIt() {
    create(wanted("orders", 2));
    create(wanted("cache", 2, Durability.MEMORY));
    isImpossible("no such class", changeEngine("orders", "a.Missing"));
    isImpossible("needs the durability sync or async", changeEngine("cache", ROCKSDB));
    isImpossible("set its engine there", changeEngine("default", ROCKSDB));
    assertThat(changeEngine("other", ROCKSDB)).isInstanceOf(Verdict.NotFound.class);

    assertThat(changeEngine("orders", ROCKSDB)).isInstanceOf(Verdict.Accepted.class);
    assertThat(changeEngine("orders", ROCKSDB))
        .isEqualTo(new Verdict.Accepted("keyspace orders has the engine rocksdb already"));
    isImpossible("make a backup", changeEngine("orders", MEMORY));
    assertThat(catalog().keyspaces().named("orders").orElseThrow().engine()).isEqualTo(ROCKSDB);
  }

  private static final class FourNodes extends StandInAdministration {
    private int answering = 4;
    private Runnable beforeAnswer = () -> {};
    private int looksUntilServing;
    private final Map<String, StoredData> stored = new TreeMap<>();
    private final List<String> dropped = new ArrayList<>();

    @Override
    public CompletionStage<Map<String, StoredData>> storedData() {
      return CompletableFuture.completedFuture(new TreeMap<>(stored));
    }

    /** The answers are older than the deletions. */
    @Override
    public CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace) {
      CompletionStage<Map<String, StoredData>> before = storedData();
      dropped.add(keyspace);
      stored.replaceAll((_, data) -> new StoredData(data.used(), List.of()));
      return before;
    }

    @Override
    public CompletionStage<Status.Cluster> cluster() {
      beforeAnswer.run();
      List<String> names = List.of("a", "b", "c", "d");
      List<Status.Peer> onA = List.of(new Status.Peer(new NodeId("a", 1), true, Optional.of(0L)));
      return CompletableFuture.completedFuture(
          new Status.Cluster(
              names.stream()
                  .map(name ->
                      new Status.Member(
                          new NodeId(name, 2),
                          name + ":1",
                          Optional.empty(),
                          "up",
                          names.indexOf(name) < answering,
                          true))
                  .toList(),
              Stream.concat(IntStream.of(0).boxed(), IntStream.range(1024, 1040).boxed())
                  .map(shard ->
                      new Status.Shard(
                          shard,
                          Optional.of(new NodeId("a", 2)),
                          1,
                          1,
                          shard == 0 ? onA : List.of()))
                  .toList()));
    }

    @Override
    public CompletionStage<Boolean> isServing(Keyspace keyspace) {
      looksUntilServing = Math.max(0, looksUntilServing - 1);
      return CompletableFuture.completedFuture(looksUntilServing == 0);
    }
  }
}
