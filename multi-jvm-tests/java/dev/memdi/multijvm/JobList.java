package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A producer and workers that use a list as Sidekiq does. When a connection closes, its client
 * connects again, and resends the command that had no reply.
 */
final class JobList {
  private static final Duration SHORT_PAUSE = TestProfile.size(Duration.ofMillis(3), Duration.ZERO);
  private static final Duration LONG_PAUSE = Duration.ofMillis(100);

  private final String key;
  private final int port;
  private final String password;
  private final ExecutorService threads;
  private final List<Future<?>> clients = new ArrayList<>();
  private final Queue<String> popped = new ConcurrentLinkedQueue<>();
  private volatile boolean running = true;
  private volatile Duration pause = SHORT_PAUSE;
  private int pushed; // only the producer uses it while it runs

  /** Starts the producer, which pushes {@code batch} jobs with each command. */
  JobList(String key, int batch, int port, String password, ExecutorService threads) {
    this.key = key;
    this.port = port;
    this.password = password;
    this.threads = threads;
    repeat(
        connect(),
        () -> Stream.concat(Stream.of("LPUSH", key), jobs(pushed, pushed + batch)).toList(),
        reply -> {
          assertThat(reply).startsWith(":");
          pushed += batch;
        });
  }

  private static Stream<String> jobs(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString);
  }

  /** Starts a worker, which begins with this connection. */
  void addWorker(RawRespClient connection) {
    String start = "[" + key + ", ";
    repeat(
        connection,
        () -> List.of("BRPOP", key, "2"),
        reply -> {
          if (!reply.equals("nil")) {
            assertThat(reply).startsWith(start);
            popped.add(reply.substring(start.length(), reply.length() - 1));
          }
        });
  }

  private void repeat(RawRespClient first, Supplier<List<String>> command, Consumer<String> then) {
    clients.add(
        threads.submit(() -> {
          RawRespClient client = first;
          try {
            while (running) {
              String reply = call(client, command.get());
              if (reply.equals("closed")) {
                client.close();
                client = connect();
              } else {
                then.accept(reply);
                LockSupport.parkNanos(pause.toNanos());
              }
            }
          } finally {
            client.close();
          }
        }));
  }

  /** If the node closes the connection meanwhile, the next command notices that. */
  private RawRespClient connect() {
    RawRespClient client = new RawRespClient(port);
    assertThat(call(client, List.of("AUTH", password))).isIn("+OK", "closed");
    return client;
  }

  private static String call(RawRespClient client, List<String> command) {
    try {
      return client.call(command.toArray(String[]::new));
    } catch (UncheckedIOException e) {
      assertThat(e).hasCauseInstanceOf(SocketException.class); // a reset, and no timeout
      return "closed";
    }
  }

  /** Leaves the CPU to a starting node, until the next {@link #awaitProgress}. */
  void slowDown() {
    pause = LONG_PAUSE;
  }

  void awaitProgress() {
    pause = SHORT_PAUSE;
    int enough = popped.size() + 50;
    Await.that(
        "pops from " + key,
        () -> popped.size() >= enough || clients.stream().anyMatch(Future::isDone));
  }

  /** Each job was popped once, or is still in the list. No client has got an error. */
  void stopAndAssertEachJobOnce() throws Exception {
    running = false;
    for (Future<?> client : clients) {
      client.get();
    }
    List<String> found = new ArrayList<>(popped);
    try (RawRespClient client = connect()) {
      client.exactly(List.of("LRANGE", key, "0", "-1")).items().forEach(j -> found.add(j.text()));
    }
    Set<String> distinct = new HashSet<>();
    assertThat(found.stream().filter(job -> !distinct.add(job))).as("doubled jobs").isEmpty();
    assertThat(jobs(0, pushed).filter(job -> !distinct.contains(job))).as("lost jobs").isEmpty();
    assertThat(found).hasSize(pushed);
  }
}
