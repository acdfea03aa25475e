package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.api.Key;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Transfers between accounts in all shards, while the coordinator's node is killed, paused and cut
 * off. Each transfer also counts itself in a key of its writer. Every read and every backup must
 * have the same sum, all transfers that were acknowledged before it, and none twice.
 */
@Tag("long")
class TransfersIT {
  private static final int SHARDS = 8;
  private static final int BALANCE = 1_000;
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 64).mapToObj(number -> "account:" + number).toList();
  private static final List<String> COUNTERS = List.of("multi", "watch", "script", "batch");
  private static final List<String> KEYS =
      Stream.concat(COUNTERS.stream(), ACCOUNTS.stream()).toList();

  /** It declares no keys. */
  private static final String TRANSFER =
      """
      redis.call('set', ARGV[1], redis.call('get', ARGV[1]) - ARGV[3])
      redis.call('incrby', ARGV[2], ARGV[3])
      return redis.call('incr', 'script')
      """;

  private static final String READ =
      "local all = {} for i, key in ipairs(ARGV) do all[i] = redis.call('get', key) end return all";

  private static final Map<Node, Integer> PORTS = new HashMap<>();
  private static final CuttableWiring WIRING = new CuttableWiring();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.through(WIRING, SHARDS).noticingSplits().preparing(TransfersIT::prepare);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient http = CLUSTER.httpClient().version(HttpClient.Version.HTTP_1_1).build();
  private final ClientThrottle throttle = new ClientThrottle();
  private final List<Client> writers = new ArrayList<>(); // in the order of their counters
  private final List<Client> clients = new ArrayList<>();
  private final Map<Client, Future<?>> running = new HashMap<>();
  private volatile boolean working = true;
  private volatile List<Node> spared = List.of(); // by the next fault
  @TempDir Path directory;

  private static void prepare(Node node) {
    PORTS.put(node, Ports.free());
    node.set("memdi.node.resp.enabled", "on");
    node.set("memdi.node.resp.port", PORTS.get(node));
  }

  @AfterEach
  void stop() {
    working = false;
    threads.shutdownNow();
    http.shutdownNow();
  }

  @Test
  void everyReadAndEveryBackupHasTheSum() throws Exception {
    spared = CLUSTER.nodes();
    try (Jedis redis = connect(spared.getFirst(), 60_000)) {
      KEYS.forEach(key -> redis.set(key, ACCOUNTS.contains(key) ? "" + BALANCE : "0"));
    }
    Stream.<Work>of(this::multi, this::watch, this::script, this::batch)
        .forEach(work -> writers.add(new Client(COUNTERS.get(writers.size()), work)));
    clients.addAll(writers);
    clients.add(new Client("mget", reading(client -> client.redis.mget(array(KEYS)))));
    clients.add(new Client("eval", reading(client -> evalRead(client.redis))));
    clients.add(new Client("backup", reading(client -> backup(spared.getFirst()))));
    clients.forEach(client -> running.put(client, threads.submit(client::run)));

    Node killed = nextVictim();
    killed.kill();
    awaitProgress();
    killed.start();

    Node paused = nextVictim();
    paused.pause();
    awaitProgress();
    paused.resume();

    WIRING.isolate(nextVictim());
    awaitProgress();
    WIRING.heal();

    CLUSTER.awaitWhole();
    awaitProgress();
    working = false;
    for (Future<?> client : running.values()) {
      client.get();
    }
    List<Long> acknowledged = acknowledged();
    check("the last backup", backup(spared.getFirst()), acknowledged);
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    Await.until(
        "batches in the metrics",
        () -> {
          backup(leader);
          return Await.unless(leader.metric("memdi_coordinator_batches_total") > 0, "none");
        });
  }

  @Test
  void aBackupRestoresScriptsAndFunctions() {
    Node node = CLUSTER.nodes().getFirst();
    String file = directory.resolve("scripts.backup").toString();
    try (Jedis redis = connect(node, 60_000)) {
      String sha = redis.scriptLoad("return 7");
      redis.functionLoad("#!lua name=lib\nredis.register_function('f', function() return 8 end)");
      assertThat(Commands.memdi(node, "backup", file).exitCode()).isZero();
      redis.scriptFlush();
      redis.functionFlush();
      assertThat(redis.scriptExists(sha)).isFalse();
      assertThat(redis.functionList()).isEmpty();

      Commands.Said restored = Commands.memdi(node, "restore", "--into-existing", file);
      assertThat(restored.exitCode()).as(restored.text()).isZero();
      assertThat(redis.evalsha(sha)).isEqualTo(7L);
      assertThat(redis.fcall("f", List.of(), List.of())).isEqualTo(8L);
    }
  }

  /** The coordinator's node. Backups leave it, since they would wait long for a silent node. */
  private Node nextVictim() {
    CLUSTER.awaitWhole();
    Node victim = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    spared = CLUSTER.without(victim);
    awaitProgress();
    return victim;
  }

  private void awaitProgress() {
    List<Long> before = clients.stream().map(client -> client.done.get()).toList();
    for (Client client : clients) {
      long goal = before.get(clients.indexOf(client)) + (client.name.equals("backup") ? 2 : 10);
      Await.that(
          "progress of " + client.name,
          () -> {
            throttle.hurry();
            if (running.get(client).isDone()) {
              throw new AssertionError(client.name, running.get(client).exceptionNow());
            }
            return client.done.get() >= goal;
          });
    }
  }

  private boolean multi(Client client) {
    Transaction transaction = client.redis.multi();
    transaction.decrBy(client.from, client.amount);
    transaction.incrBy(client.to, client.amount);
    Response<Long> count = transaction.incr("multi");
    transaction.exec();
    return count.get() > 0;
  }

  private boolean watch(Client client) {
    client.redis.watch(client.from, client.to);
    long from = Long.parseLong(client.redis.get(client.from));
    long to = Long.parseLong(client.redis.get(client.to));
    Transaction transaction = client.redis.multi();
    transaction.set(client.from, Long.toString(from - client.amount));
    transaction.set(client.to, Long.toString(to + client.amount));
    Response<Long> count = transaction.incr("watch");
    return transaction.exec() != null && count.get() > 0;
  }

  private boolean script(Client client) {
    return (long) client.redis.eval(TRANSFER, 0, client.from, client.to, "" + client.amount) > 0;
  }

  private boolean batch(Client client) throws IOException, InterruptedException {
    String body =
        """
        {"operations": [{"op": "incr", "key": "%s", "by": %d}, {"op": "incr", "key": "%s", "by": %d},
                        {"op": "incr", "key": "batch"}]}
        """
            .formatted(client.from, -client.amount, client.to, client.amount);
    HttpRequest request =
        HttpRequest.newBuilder(client.node.url("/batch"))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .timeout(Duration.ofMillis(TIMEOUT_MILLIS))
            .build();
    HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isIn(200, 429, 503, 504);
    if (answer.statusCode() != 200) {
      throw new IOException(answer.body());
    }
    return true;
  }

  private static List<String> evalRead(Jedis redis) {
    return ((List<?>) redis.eval(READ, List.of(), KEYS)).stream().map(String.class::cast).toList();
  }

  private List<String> backup(Node node) throws IOException {
    Path file = directory.resolve("transfers.backup");
    Commands.Said said = Commands.memdi(node, "backup", "--overwrite", file.toString());
    if (said.exitCode() != 0 || said.text().contains("not from one point in time")) {
      throw new IOException(said.text());
    }
    Map<Key, String> values = new HashMap<>();
    BackupReader.Visitor collect =
        (_, _, page) -> page.entries().forEach(one -> values.put(one.key(), one.value().utf8()));
    try {
      assertThat(BackupReader.read(file, collect).shards())
          .hasSize(SHARDS)
          .allMatch(shard -> shard.keys() > 0);
    } catch (IOException e) {
      throw new AssertionError(said.text(), e);
    }
    return KEYS.stream().map(Key::utf8).map(values::get).toList();
  }

  private Work reading(Read read) {
    return client -> {
      List<Long> before = acknowledged();
      check(client.name, read.values(client), before);
      return true;
    };
  }

  private List<Long> acknowledged() {
    return writers.stream().map(writer -> writer.done.get()).toList();
  }

  private void check(String reader, List<String> values, List<Long> acknowledgedBefore) {
    assertThat(values.stream().skip(COUNTERS.size()).mapToLong(Long::parseLong).sum())
        .as("the sum in %s: %s", reader, values)
        .isEqualTo((long) BALANCE * ACCOUNTS.size());
    for (int i = 0; i < writers.size(); i++) {
      assertThat(Long.parseLong(values.get(i)))
          .as("the transfers by %s in %s", COUNTERS.get(i), reader)
          .isBetween(acknowledgedBefore.get(i), writers.get(i).begun.get());
    }
  }

  private static String[] array(List<String> keys) {
    return keys.toArray(String[]::new);
  }

  private static Jedis connect(Node node, int timeoutMillis) {
    return new Jedis("127.0.0.1", PORTS.get(node), timeoutMillis);
  }

  private interface Work {
    /** Returns false if it has certainly had no effect. */
    boolean doOnce(Client client) throws IOException, InterruptedException;
  }

  private interface Read {
    List<String> values(Client client) throws IOException;
  }

  /** Sends one request at a time. It changes its node after a failure, and now and then. */
  private final class Client {
    final String name;
    final Work work;
    final AtomicLong done = new AtomicLong();
    final AtomicLong begun = new AtomicLong(); // done, in flight, or with an unknown outcome
    Node node;
    Jedis redis;
    String from;
    String to;
    int amount;

    Client(String name, Work work) {
      this.name = name;
      this.work = work;
    }

    Void run() throws InterruptedException {
      Random random = new Random(name.hashCode());
      for (int turn = random.nextInt(3); working; turn++) {
        node = CLUSTER.nodes().get(turn % 3);
        try (Jedis connection = connect(node, TIMEOUT_MILLIS)) {
          redis = connection;
          for (int i = 0; i < 100 && working; i++) {
            once(random);
            throttle.pause();
          }
        } catch (JedisDataException e) {
          // Jedis hides the reply LOADING to a command of a transaction, and shows that of EXEC
          assertThat(e.getMessage())
              .containsAnyOf("UNKNOWN", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "previous errors");
        } catch (JedisConnectionException | IOException e) {
          throttle.pause(); // the node is dead or silent
        }
      }
      return null;
    }

    private void once(Random random) throws IOException, InterruptedException {
      List<String> accounts = new ArrayList<>(ACCOUNTS);
      Collections.shuffle(accounts, random);
      from = accounts.get(0);
      to = accounts.get(1);
      amount = 1 + random.nextInt(100);
      begun.incrementAndGet();
      if (work.doOnce(this)) {
        done.incrementAndGet();
      } else {
        begun.decrementAndGet();
      }
    }
  }
}
