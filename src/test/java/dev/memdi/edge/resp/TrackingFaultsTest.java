package dev.memdi.edge.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Memdi;
import dev.memdi.Texts;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import dev.memdi.testing.Await;
import io.lettuce.core.RedisClient;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.CacheFrontend;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.io.BufferedReader;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No fault lets a client-side cache keep a stale value. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class TrackingFaultsTest {
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(n -> "k" + n).toList();
  private static RespNode nodes;

  enum Fault {
    NONE,
    /** The history has dropped the changes. */
    GAP,
    /** A planted bug: the gap goes unnoticed. */
    HIDDEN_GAP,
    /** The node's replicas apply nothing, but it reaches the leaders. */
    LAG,
    /** Each open poll waits at a node that has died. */
    LOST_POLL,
    CUT_OFF
  }

  /** What one server sees of the cluster. */
  private static final class FaultyRouter extends PinnedRouter {
    final AtomicInteger events = new AtomicInteger();
    final CompletableFuture<Void> hasRead = new CompletableFuture<>();
    final Router router;
    volatile CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);
    volatile Fault fault = Fault.NONE;

    FaultyRouter(Router router) {
      this.router = router;
    }

    @Override
    protected Router delegate() {
      return router;
    }

    @Override
    public @Nullable Glance glance(int shard, Consistency consistency) {
      return null;
    }

    private void send(Submission submission) {
      if (fault == Fault.CUT_OFF) {
        submission.refuse(new Refusal.Unavailable("cut off"));
      } else {
        router.submit(submission);
      }
    }

    @Override
    public void submit(Submission submission) {
      if (submission.shard() == Submission.ANY_SHARD) {
        send(submission);
        return;
      }
      CompletableFuture<Void> gate = answers;
      send(
          submission.onOutcome(outcome -> {
            if (!gate.isDone() && submission.operation() instanceof Operation.Get) {
              hasRead.complete(null);
            }
            var _ = gate.thenRun(() -> submission.complete(outcome));
          }));
    }

    @Override
    public void changedKeys(int shard, long from, ChangeDetail detail, Consumer<Changes> whenDone) {
      changes(shard, Bytes.EMPTY, from, whenDone);
    }

    @Override
    public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
      Fault whenAsked = fault;
      router.changes(
          shard,
          prefix,
          from,
          page -> {
            events.addAndGet(page.events().size());
            switch (fault) {
              case NONE -> whenDone.accept(page);
              case GAP, HIDDEN_GAP ->
                  whenDone.accept(
                      new Changes(shard, page.next(), page.next(), fault == Fault.GAP, List.of()));
              case LAG ->
                  whenDone.accept(new Changes(shard, from, Math.max(1, from), false, List.of()));
              case LOST_POLL -> {
                if (whenAsked == Fault.LOST_POLL) {
                  whenDone.accept(page);
                }
              }
              case CUT_OFF -> {}
            }
          });
    }
  }

  /** Caches replies and applies invalidations in the order of the connection. */
  private static final class Cache implements AutoCloseable {
    final Map<String, String> values = new HashMap<>();
    final Set<String> answered = new HashSet<>();
    final RawRespClient client;
    final boolean broadcast;

    Cache(int port, boolean broadcast) {
      this.client = new RawRespClient(port);
      this.broadcast = broadcast;
      client.call("HELLO", "3");
      client.call("CLIENT", "READ", "LOCAL"); // tracking must override it
      assertThat(call("CLIENT TRACKING ON" + (broadcast ? " BCAST" : ""))).isEqualTo("+OK");
    }

    String call(String command) {
      client.send(command.split(" "));
      return reply();
    }

    String reply() {
      String next = client.read();
      for (; next.startsWith("[invalidate, "); next = client.read()) {
        if (next.equals("[invalidate, nil]")) {
          values.clear();
        } else {
          List<String> keys = List.of(next.substring(14, next.length() - 2).split(", ", -1));
          assertThat(broadcast || answered.containsAll(keys)).as("answered first").isTrue();
          keys.forEach(values::remove);
        }
      }
      return next;
    }

    void load(String key) {
      if (!values.containsKey(key)) {
        String value = call("GET " + key);
        values.put(key, value);
        answered.add(key);
      }
    }

    void assertNothingStale(Texts truth) {
      call("PING");
      values.forEach(
          (key, value) -> assertThat(value).as("stale").isEqualTo(truth.get(key).orElse("nil")));
    }

    void awaitNothingStale(Texts truth) {
      Await.success(
          "no stale value",
          () -> {
            assertNothingStale(truth);
            return true;
          });
    }

    @Override
    public void close() {
      client.close();
    }
  }

  private final FaultyRouter router =
      new FaultyRouter(nodes.cluster().node(0).routers().byDefault());
  private final Texts elsewhere = nodes.cluster().keyValues(1).texts();

  @BeforeAll
  static void start() {
    nodes = RespNode.start(3);
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  private int serve() {
    Memdi node = nodes.cluster().node(0);
    return RespNode.serve(node, "", node.routers().with(_ -> router), FixedAccess.OPEN);
  }

  private void changeAll() {
    KEYS.forEach(key -> elsewhere.increment(key, 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"GAP", "LAG", "LOST_POLL", "CUT_OFF"})
  @Order(1)
  void cachesLoseTheirStaleValuesWhileTheFaultLasts(Fault fault) {
    int port = serve();
    try (Cache byKey = new Cache(port, false);
        Cache broadcast = new Cache(port, true)) {
      List<Cache> caches = List.of(byKey, broadcast);
      var writes =
          CompletableFuture.runAsync(() -> IntStream.range(0, 10).forEach(_ -> changeAll()));
      while (!writes.isDone()) {
        caches.forEach(cache -> KEYS.forEach(cache::load));
        caches.forEach(cache -> cache.call("PING"));
      }
      writes.join();
      caches.forEach(cache -> cache.awaitNothingStale(elsewhere));
      caches.forEach(cache -> KEYS.forEach(cache::load));
      router.fault = fault;
      changeAll();
      caches.forEach(cache -> cache.awaitNothingStale(elsewhere));
    }
  }

  @Test
  @Order(1)
  void checkCatchesAGapThatGoesUnnoticed() {
    try (Cache cache = new Cache(serve(), false)) {
      cache.load("gap");
      cache.load("{gap}later");
      router.fault = Fault.HIDDEN_GAP;
      int before = router.events.get();
      elsewhere.set("gap", "new");
      Await.that("the hidden change", () -> router.events.get() > before);
      Await.that("a later change", () -> arrivesAfterAChange(cache, "{gap}later"));
      assertThatThrownBy(() -> cache.assertNothingStale(elsewhere)).hasMessageContaining("stale");
    }
  }

  private boolean arrivesAfterAChange(Cache cache, String key) {
    router.fault = Fault.NONE;
    elsewhere.increment(key, 1);
    cache.call("PING");
    return !cache.values.containsKey(key);
  }

  /** The change is reported while the older answer is in flight. Other keys do not wait for it. */
  @ParameterizedTest
  @CsvSource({"false, slow", "true, slower"})
  @Order(1)
  void slowAnswerIsFollowedByAnInvalidation(boolean broadcast, String key) {
    String other = "{" + key + "}other";
    try (Cache cache = new Cache(serve(), broadcast)) {
      cache.load(other);
      router.answers = new CompletableFuture<>();
      cache.client.send("GET", key);
      router.hasRead.join();
      elsewhere.set(key, "new");
      elsewhere.set(other, "new");
      Await.that("the other key's invalidation", () -> cache.client.read().contains(other));
      router.answers.complete(null);
      assertThat(cache.reply()).isEqualTo("nil");
      assertThat(cache.client.read()).isEqualTo("[invalidate, [" + key + "]]");
    }
  }

  @Test
  @Order(2)
  @SuppressWarnings("deprecation") // programs still use Lettuce's ClientSideCaching
  void cachesOfLettuceAndNodeRedisFollowChangesWhenALeaderIsKilled() throws Exception {
    assumeTrue(NpmPrograms.install(), "no Node.js, or no package: see target/node/npm.log");
    int leader = nodes.cluster().leaderOf(Key.utf8("k0"));
    int port = nodes.port((leader + 1) % 3);
    Texts writer = nodes.cluster().keyValues((leader + 2) % 3).texts();
    KEYS.forEach(key -> writer.set(key, "0"));
    List<String> arguments = new ArrayList<>(List.of("cache.mjs", "" + port));
    arguments.addAll(KEYS);
    Process node = NpmPrograms.node(arguments).redirectErrorStream(true).start();
    Map<String, String> local = new ConcurrentHashMap<>();
    try (RedisClient lettuce = RedisClient.create("redis://127.0.0.1:" + port);
        CacheFrontend<String, String> frontend =
            ClientSideCaching.enable(
                CacheAccessor.forMap(local), lettuce.connect(), TrackingArgs.Builder.enabled());
        BufferedReader out = node.inputReader(UTF_8);
        Writer in = node.outputWriter(UTF_8)) {
      for (String value : List.of("0", "1", "2", "3")) {
        Await.success("node-redis has cached " + value, () -> cached(in, out, value));
        Await.that(
            "Lettuce has cached " + value,
            () -> {
              KEYS.forEach(frontend::get);
              return KEYS.stream().allMatch(key -> value.equals(local.get(key)));
            });
        if (value.equals("1")) {
          nodes.kill(leader);
        }
        KEYS.forEach(key -> writer.increment(key, 1));
      }
    } finally {
      node.destroyForcibly();
    }
  }

  /** Two rounds of reads give that value, and the second does not ask the server. */
  private static String cached(Writer in, BufferedReader out, String value) throws Exception {
    List<String> rounds = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      in.append('\n').flush();
      rounds.add(out.readLine());
    }
    assertThat(rounds.getLast()).startsWith(value + " ").isEqualTo(rounds.getFirst());
    return value;
  }
}
