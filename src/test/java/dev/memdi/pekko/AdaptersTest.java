package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.mapRequest;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.Streams;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.client.ClientCluster;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start by configuration, and the adapters beside those of Pekko Persistence. */
@Tag("cluster")
@Tag("long")
@SharesClusters
class AdaptersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration LEASE = Duration.ofSeconds(6);
  private static final String NO_CHOICE =
      Applications.OWN_NODE.replace(", durability = memory", "");
  private static final String NO_PLUGINS =
      """
      pekko.persistence { journal.plugin = "", snapshot-store.plugin = "", state.plugin = "" }
      """;

  private final List<ActorSystem<?>> systems = new ArrayList<>();

  private ActorSystem<Void> start(String settings) {
    ActorSystem<Void> system = Applications.start(settings);
    systems.add(system);
    return system;
  }

  private static String url(int port) {
    return "memdi-adapters.url = \"memdi://127.0.0.1:%d\"\n".formatted(port);
  }

  private static Lease lease(ActorSystem<?> system, String name, String owner) {
    return LeaseProvider.get(system).getLease(name, "memdi-lease", owner);
  }

  @AfterEach
  void stop() {
    systems.forEach(Applications::stop);
  }

  @Test
  void configurationStartsANodeWithItsPortsThatStopsAfterTheApplication() {
    int port = Ports.free();
    var system =
        start(
            Applications.OWN_NODE + "memdi.node.resp { enabled = on, port = %d }".formatted(port));
    try (RawRespClient redis = new RawRespClient(port)) { // before any call that could start it
      await(Memdi.get(system).whenReady());
      assertThat(redis.call("SET", "k", "v")).isEqualTo("+OK");
    }
    Memdi node = Memdi.get(system);
    assertThat(await(new MemdiReadinessCheck(Adapter.toClassic(system)).get())).isTrue();
    assertThatThrownBy(() -> lease(system, "app-pekko-sbr", "a"))
        .hasStackTraceContaining("must come from another cluster");
    CompletableFuture<Long> lastWrite = new CompletableFuture<>();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterShutdown(), // after sharding and singletons
            "writes",
            () ->
                node.keyValues()
                    .increment(Key.utf8("n"), 1)
                    .thenApply(lastWrite::complete)
                    .thenApply(_ -> Done.done()));

    Applications.stop(system);

    assertThat(lastWrite).isCompletedWithValue(1L);
    assertThat(node.whenTerminated()).isDone();
  }

  @Test
  void unitTestStartsNoNode(@TempDir Path folder) {
    Config application =
        ConfigFactory.parseString(
            Applications.OWN_NODE
                + """
                pekko.persistence.snapshot-store.plugin = memdi-cluster-snapshot-store
                pekko.persistence.state.plugin = memdi-cluster-state
                memdi.cluster.durability = sync
                memdi.node { enabled = off, data = "%s" }
                """
                    .formatted(folder.resolve("data")));
    ActorTestKit kit =
        ActorTestKit.create(
            EventSourcedBehaviorTestKit.config()
                .withFallback(PersistenceTestKitSnapshotPlugin.config())
                .withFallback(ConfigFactory.load(application)));
    systems.add(kit.system());
    TestProbe<String> probe = kit.createTestProbe();

    kit.spawn(Notebook.create("n")).tell(new Notebook.Write(List.of("a"), probe.getRef()));

    probe.expectMessage(TIMEOUT, "a ");
    assertThat(folder).isEmptyDirectory();
    assertThatThrownBy(() -> Memdi.get(kit.system())).hasMessageContaining("enabled is off");
  }

  @Test
  void nodeGetsNoPekkoSettingOfTheApplication() {
    String role = "pekko.cluster.role.backend.min-nr-of-members";
    Config application =
        ConfigFactory.load(ConfigFactory.parseString(Applications.OWN_NODE + role + " = 2"));

    Config own = MemdiNode.ofOwnSystem(application, getClass().getClassLoader());

    assertThat(Memdi.configure(own.withFallback(application)).hasPath(role)).isFalse();
  }

  @Test
  void userWhoMayNotWriteATagStoresNoPartOfAWrite() {
    ClientCluster cluster = SharedClusters.threeNodes();
    int port = cluster.ports().getFirst();
    try (RawRespClient admin = new RawRespClient(port)) {
      String rules =
          "ACL SETUSER app on >secret +@all %R~pekko:* ~pekko:events:* ~pekko:ids ~pekko:tag:a";
      assertThat(admin.call(rules.split(" "))).isEqualTo("+OK");
      var system = start(url(port).replace("//", "//app:secret@"));
      var connection = new KeyspaceConnection(system, ConfigFactory.empty());
      EventLog log = new EventLog(connection, connection.keys);
      var allowed = new EventLog.Event(1, Bytes.utf8("e"), List.of("a"));
      var forbidden = new EventLog.Event(2, Bytes.utf8("e"), List.of("b"));

      assertThatThrownBy(() -> await(log.append("n", List.of(allowed, forbidden))))
          .hasMessageContaining("pekko:tag:b");

      assertThat(admin.call("DBSIZE")).isEqualTo(":0");
      await(log.append("n", List.of(allowed)));
    }
  }

  @Test
  void applicationStopsWithItsNode() {
    var system = start(Applications.OWN_NODE);

    Memdi.get(system).system().terminate();

    assertThat(system.getWhenTerminated()).succeedsWithin(TIMEOUT);
  }

  @Test
  void wrongSetupNamesWhatIsWrong() {
    assertThatThrownBy(() -> start(Applications.OWN_NODE + "memdi.cluster.shard = 3"))
        .hasStackTraceContaining("did you mean memdi.cluster.shards");
    var plain = start(NO_PLUGINS);
    String line = "pekko.actor.typed.extensions += \"dev.memdi.pekko.MemdiNode\"";
    assertThatThrownBy(() -> Memdi.get(plain)).hasMessageContaining(line);
    assertThatThrownBy(() -> lease(plain, "l", "a")).hasStackTraceContaining(line);
    var unreached = start(url(Ports.free()));
    assertThat(await(new MemdiReadinessCheck(Adapter.toClassic(unreached)).get())).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "snapshot-store", "state"})
  void pluginWithoutANodeFailsTheStart(String kind) {
    String plugin = "pekko.persistence.%s.plugin = memdi-cluster-%s".formatted(kind, kind);

    assertThatThrownBy(() -> start(NO_PLUGINS + plugin))
        .hasMessageContaining("pekko.actor.typed.extensions += \"dev.memdi.pekko.MemdiNode\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "snapshot-store", "state"})
  void pluginRefusesANodeThatIsInMemoryOnlyByDefault(String kind) {
    String plugin = "pekko.persistence.%s.plugin = memdi-cluster-%s".formatted(kind, kind);

    assertThatThrownBy(() -> start(NO_CHOICE + NO_PLUGINS + plugin))
        .hasMessageContainingAll("memdi.node.data = ", "memdi.cluster.durability = memory");
  }

  @Test
  void nodeWithoutADirectoryServesKeysButNoPluginThatIsLoadedLater() {
    var system = start(NO_CHOICE + NO_PLUGINS);
    await(Memdi.get(system).whenReady());

    assertThat(Memdi.get(system).keyValues().texts().increment("n", 1)).isEqualTo(1);
    assertThatThrownBy(() ->
            new MemdiDurableStateStore(
                (ExtendedActorSystem) system.classicSystem(), ConfigFactory.empty()))
        .hasMessageContaining("memdi.cluster.durability = memory");
  }

  @Test
  void directoryAloneKeepsEventsOverARestart(@TempDir Path folder) {
    for (String expected : List.of("a ", "a a ")) {
      var system = start(NO_CHOICE + "memdi.node.data = \"%s\"".formatted(folder));
      await(Memdi.get(system).whenReady());
      TestProbe<String> probe = TestProbe.create(system);

      system
          .systemActorOf(Notebook.create("n"), "notebook", Props.empty())
          .tell(new Notebook.Write(List.of("a"), probe.getRef()));

      probe.expectMessage(TIMEOUT, expected);
      Applications.stop(system);
    }
  }

  @Test
  void refusedKeyspaceStopsAnApplicationWithoutEntities() {
    var system =
        start(Applications.OWN_NODE + "memdi.keyspaces = [{ name = default, ack = leader }]");

    assertThat(system.getWhenTerminated()).succeedsWithin(TIMEOUT);
    assertThat(CoordinatedShutdown.get(system).getShutdownReason())
        .hasValueSatisfying(reason -> assertThat(reason).hasToString("MEMDI_KEYSPACE_REFUSED"));
  }

  @Test
  void routesServeBelowAPathOfTheApplication() throws Exception {
    var system = start(Applications.OWN_NODE + "memdi.node.http { enabled = on, port = 0 }");
    await(Memdi.get(system).whenReady());
    Route memdi = MemdiRoutes.of(system);
    var key = AttributeKeys.remoteAddress;
    var other = RemoteAddress.create(InetAddress.ofLiteral("192.0.2.1"));
    Route all =
        concat(
            pathPrefix("db", () -> memdi),
            pathPrefix("remote", () -> mapRequest(it -> it.addAttribute(key, other), () -> memdi)),
            pathPrefix("unknown", () -> mapRequest(it -> it.removeAttribute(key), () -> memdi)));
    var server = Http.get(system).newServerAt("127.0.0.1", 0).bind(all);
    String base = "http://127.0.0.1:" + await(server).localAddress().getPort() + "/db";

    try (HttpClient http = HttpClient.newHttpClient()) {
      for (String stranger : List.of("/remote", "/unknown")) {
        assertThat(send(http, "PUT", base.replace("/db", stranger) + "/kv/a")).startsWith("401");
        assertThat(send(http, "GET", base.replace("/db", stranger) + "/health/ready"))
            .startsWith("200");
      }
      assertThat(send(http, "PUT", base + "/kv/a%2Fb%20%C3%A4?ttl=1h")).startsWith("201");
      assertThat(Memdi.get(system).keyValues().texts().get("a/b ä")).contains("v");
      assertThat(send(http, "GET", base + "/kv/a%2Fb%20%C3%A4")).isEqualTo("200 v");
      assertThat(send(http, "PUT", base + "/kv/%FF")).startsWith("400").contains("not UTF-8");
      assertThat(send(http, "GET", base + "/console")).startsWith("200").contains("<html");
      assertThat(send(http, "GET", base + "/health/ready")).startsWith("200");
      assertThat(send(http, "GET", base + "kv/a%2Fb%20%C3%A4")).startsWith("404");
      assertThat(send(http, "GET", base + "/nothing")).startsWith("404").contains("/nothing");
      var watch = HttpRequest.newBuilder(URI.create(base + "/watch?from=start")).build();
      try (var events = http.send(watch, HttpResponse.BodyHandlers.ofInputStream()).body()) {
        assertThat(events.read()).isPositive();
        assertThat(send(http, "GET", base + "/metrics")).containsPattern("http_watches\\S* 1.0");
      }
    }
  }

  @Test
  void routesNameTheSettingThatHidesTheCallersAddresses() {
    var system = start(Applications.OWN_NODE + "pekko.http.server.remote-address-attribute = off");
    try (LogLines log = new LogLines(MemdiRoutes.class.getName())) {
      var _ = MemdiRoutes.of(system);
      assertThat(log.lines()).anyMatch(line -> line.contains("remote-address-attribute = on"));
    }
  }

  private static String send(HttpClient http, String method, String url) throws Exception {
    var body =
        method.equals("PUT")
            ? HttpRequest.BodyPublishers.ofString("v")
            : HttpRequest.BodyPublishers.noBody();
    var request = HttpRequest.newBuilder(URI.create(url)).method(method, body).build();
    var response = http.send(request, HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  @Test
  void holderThatIsCutOffLearnsOfItsLossBeforeAnotherHasTheLease() {
    checkOneHolder(Runnable::run);
  }

  @Test
  void plantedCallbackAfterTheTtlIsCaught() {
    Executor late = CompletableFuture.delayedExecutor(LEASE.toSeconds(), TimeUnit.SECONDS);

    assertThatThrownBy(() -> checkOneHolder(late)).hasMessageContaining("a lease has one holder");
  }

  /** Cuts the holder off. Its callback reaches it through {@code delivery}. */
  private void checkOneHolder(Executor delivery) {
    ClientCluster cluster = SharedClusters.threeNodes();
    var system =
        start(
            url(cluster.ports().getFirst())
                + "memdi-lease.heartbeat-timeout = "
                + LEASE.toMillis());
    Lease one = lease(system, "l", "one");
    Lease other = lease(system, "l", "other");
    CompletableFuture<String> lost = new CompletableFuture<>();
    assertThat(await(other.acquire())).isTrue();
    assertThat(await(one.acquire())).isFalse();
    assertThat(await(other.release())).isTrue();
    Runnable learn = () -> lost.complete(Thread.currentThread().getName());
    assertThat(await(one.acquire(_ -> delivery.execute(learn)))).isTrue();
    assertThat(one.checkLease() && !other.checkLease()).isTrue();

    cluster.relays().forEach(relay -> relay.silence(true));

    KeyValues inside = cluster.nodes().keyValues(0);
    Await.that("the lease to expire", () -> !await(inside.contains(Key.utf8("pekko:lease:l"))));
    assertThat(lost).as("a lease has one holder").isDone();
    assertThat(lost.join()).contains("default-dispatcher");
    assertThat(one.checkLease()).isFalse();
  }

  @Test
  void unknownOutcomeStopsTheEntityAndItsNextIncarnationSeesTheWrite() {
    ClientCluster cluster = SharedClusters.threeNodes();
    var system =
        start(
            url(cluster.ports().getFirst())
                + "memdi-cluster-journal.circuit-breaker.call-timeout = 8s");
    ActorTestKit actors = ActorTestKit.create(system);
    TestProbe<String> probe = actors.createTestProbe();
    Await.value(
        "a connection",
        () -> await(new MemdiReadinessCheck(Adapter.toClassic(system)).get()),
        it -> it);
    ActorRef<Notebook.Write> first = actors.spawn(Notebook.create("n"));
    first.tell(new Notebook.Write(List.of("a1"), probe.getRef()));
    probe.expectMessage(TIMEOUT, "a1 ");

    cluster.relays().forEach(relay -> relay.silence(true));
    first.tell(new Notebook.Write(List.of("a2"), probe.getRef()));
    probe.expectTerminated(first, TIMEOUT);
    actors.spawn(Notebook.create("n")).tell(new Notebook.Write(List.of("a3"), probe.getRef()));
    cluster.relays().forEach(relay -> relay.silence(false));

    probe.expectMessage(TIMEOUT, "a1 a2 a3 ");
  }

  @Test
  void watchGivesASlowStreamEachChange() {
    var system = start(NO_PLUGINS);
    KeyValues store = SharedClusters.oneNode().keyValues(0);
    var both =
        MemdiSources.watch(store, Bytes.utf8("w")).toMat(Sink.queue(), Keep.both()).run(system);
    await(both.first());
    IntStream.range(0, 100).forEach(i -> store.texts().set("w", "" + i));

    for (int i = 0; i < 100; i++) {
      var event = (MemdiSources.Changed) await(both.second().pull()).orElseThrow();
      assertThat(event.change().value()).contains(Bytes.utf8("" + i));
    }
  }

  @Test
  void consumerGetsItsUnacknowledgedEntriesAgainAndThenNewOnes() {
    var system = start(NO_PLUGINS);
    Streams streams = SharedClusters.oneNode().keyValues(0).streams();
    Key key = Key.utf8("jobs");
    Map<Bytes, Bytes> job = Map.of(Bytes.utf8("f"), Bytes.utf8("v"));
    await(streams.createGroup(key, "g", "0"));
    List<String> ids = List.of(await(streams.add(key, job)), await(streams.add(key, job)));
    var source = MemdiSources.consumer(streams.consumer(key, "g", "c"));
    var first = await(source.take(2).runWith(Sink.seq(), system));
    assertThat(await(first.getFirst().acknowledge())).isTrue();
    String later = await(streams.add(key, job));

    var again = source.take(2).map(it -> it.entry().id()).runWith(Sink.seq(), system);

    assertThat(await(again)).containsExactly(ids.getLast(), later);
  }
}
