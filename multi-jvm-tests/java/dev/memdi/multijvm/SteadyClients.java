package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MemdiClient;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Transfers at each node, reads of their sum, a scan and a watch. No client retries or connects
 * again, so any error fails the test.
 */
final class SteadyClients implements AutoCloseable {
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 64).mapToObj(number -> "account:" + number).toList();
  private static final String COUNTER = "transfers:";
  private static final int PROGRESS = 20;

  /** Leaves most of the CPU to the nodes. */
  private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(40);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Client> clients = new ArrayList<>();
  private final NumberedKeys keys;
  private final MemdiClient watcher;
  private final Map<String, Long> watched =
      new ConcurrentHashMap<>(); // the last value of each counter
  private final Queue<String> faultsOfWatch = new ConcurrentLinkedQueue<>();
  private final BitSet scanned = new BitSet();
  private final AtomicLong scans = new AtomicLong();
  private String cursor = "0";
  private volatile boolean running = true;

  SteadyClients(List<Node> nodes, NumberedKeys keys) {
    this.keys = keys;
    try (RawRespClient redis = new RawRespClient(nodes.getFirst().respPort())) {
      ACCOUNTS.forEach(account -> assertThat(redis.call("SET", account, "0")).isEqualTo("+OK"));
    }
    watcher = MemdiClient.connect("memdi://127.0.0.1:" + nodes.getFirst().respPort());
    var _ =
        watcher.watch(
            COUNTER,
            change -> changed(change.key(), Long.parseLong(change.value().orElse("0"))),
            gap -> faultsOfWatch.add(gap.toString()));
    nodes.forEach(node -> clients.add(new Client(COUNTER + node, node, SteadyClients::transfer)));
    clients.add(new Client("sum", nodes.get(1), SteadyClients::sum));
    clients.add(new Client("scan", nodes.get(2), this::scan));
  }

  private void changed(String counter, long value) {
    long before = watched.getOrDefault(counter, 0L);
    if (value != before + 1) {
      faultsOfWatch.add("%s went from %d to %d".formatted(counter, before, value));
    }
    watched.put(counter, value);
  }

  private static void transfer(Client client) {
    String amount = Integer.toString(1 + client.random.nextInt(100));
    WireReply reply =
        client.send(
            List.of(
                List.of("MULTI"),
                List.of("DECRBY", client.anyAccount(), amount),
                List.of("INCRBY", client.anyAccount(), amount),
                List.of("INCR", client.name),
                List.of("EXEC")));
    assertThat(reply.items())
        .as("%s", reply)
        .extracting(WireReply::kind)
        .containsExactly(':', ':', ':');
    assertThat(reply.items().getLast().text()).isEqualTo(Long.toString(client.done.get() + 1));
  }

  private static void sum(Client client) {
    WireReply reply =
        client.send(List.of(Stream.concat(Stream.of("MGET"), ACCOUNTS.stream()).toList()));
    assertThat(reply.items()).as("%s", reply).hasSameSizeAs(ACCOUNTS);
    assertThat(reply.items().stream().mapToLong(it -> Long.parseLong(it.text())).sum()).isZero();
  }

  private void scan(Client client) {
    WireReply page =
        client.send(
            List.of(List.of("SCAN", cursor, "MATCH", NumberedKeys.PREFIX + "*", "COUNT", "1000")));
    assertThat(page.items()).as("%s", page.text()).hasSize(2);
    cursor = page.items().getFirst().text();
    for (WireReply key : page.items().getLast().items()) {
      scanned.set(Integer.parseInt(key.text().substring(NumberedKeys.PREFIX.length())));
    }
    if (cursor.equals("0")) {
      assertThat(scanned.cardinality()).as("the keys of a scan").isEqualTo(keys.count());
      scanned.clear();
      scans.incrementAndGet();
    }
  }

  void awaitProgress() {
    clients.forEach(client -> awaitMore("progress of " + client.name, client.done, PROGRESS));
  }

  private void awaitMore(String what, AtomicLong count, int more) {
    long goal = count.get() + more;
    Await.that(
        what,
        () -> {
          clients.forEach(Client::assertNoFailure);
          return count.get() >= goal;
        });
  }

  /** Stops the clients when the present scan ends. The watch must have each transfer once. */
  void judge() {
    awaitMore("the end of a scan", scans, 1);
    running = false;
    threads.close();
    clients.forEach(Client::assertNoFailure);
    Map<String, Long> transfers = new TreeMap<>();
    clients.stream()
        .filter(client -> client.name.startsWith(COUNTER))
        .forEach(client -> transfers.put(client.name, client.done.get()));
    Await.until(
        "the changes up to " + transfers,
        () ->
            Await.unless(
                watched.equals(transfers) || !faultsOfWatch.isEmpty(), watched.toString()));
    assertThat(faultsOfWatch).isEmpty();
  }

  @Override
  public void close() {
    running = false;
    clients.forEach(client -> client.redis.close());
    threads.close();
    watcher.close();
  }

  private final class Client {
    final String name;
    final Random random;
    final RawRespClient redis;
    final AtomicLong done = new AtomicLong();
    private final Future<?> end;

    Client(String name, Node node, Consumer<Client> work) {
      this.name = name;
      this.random = new Random(name.hashCode());
      this.redis = new RawRespClient(node.respPort());
      this.end =
          threads.submit(() -> {
            while (running) {
              work.accept(this);
              done.incrementAndGet();
              LockSupport.parkNanos(BETWEEN_REQUESTS.toNanos());
            }
          });
    }

    String anyAccount() {
      return ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
    }

    /** Returns the last reply. */
    WireReply send(List<List<String>> commands) {
      return redis.pipeline(commands).getLast();
    }

    void assertNoFailure() {
      if (end.state() == Future.State.FAILED) {
        throw new AssertionError(name, end.exceptionNow());
      }
    }
  }
}
