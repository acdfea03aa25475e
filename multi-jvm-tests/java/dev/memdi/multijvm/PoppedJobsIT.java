package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.testing.Await;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Workers pop jobs at the leader, with default settings, and that node ends. */
@Tag("long")
class PoppedJobsIT {
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1).outwaitingStalls().preparing(Node::serveResp).on(new PlainDisks());

  private static final int JOBS = 5000;

  private final Queue<String> done = new ConcurrentLinkedQueue<>();
  private final List<Thread> workers = new ArrayList<>();

  private static Jedis connect(Node node) {
    return new Jedis("127.0.0.1", node.respPort(), 60_000);
  }

  private static void fill(Node node, int jobs) {
    try (Jedis redis = connect(node)) {
      redis.del("jobs");
      redis.lpush("jobs", IntStream.range(0, jobs).mapToObj(i -> "" + i).toArray(String[]::new));
    }
  }

  private void work(Node node, int startMillis, int jobMillis) {
    Runnable loop =
        () -> {
          try (Jedis redis = connect(node)) {
            Thread.sleep(startMillis);
            for (List<String> job; (job = redis.brpop(1, "jobs")) != null; ) {
              done.add(job.getLast());
              Thread.sleep(jobMillis);
            }
          } catch (JedisException | InterruptedException ended) {
            // its node has gone
          }
        };
    workers.add(Thread.ofPlatform().start(loop));
  }

  private void awaitWorkers() throws InterruptedException {
    for (Thread worker : workers) {
      worker.join();
    }
  }

  /** Pops a job whose reply stays in the node's socket, so its ticket stays open. */
  private static Socket popWithoutReading(Node node) throws IOException {
    Socket deaf = new Socket();
    deaf.setReceiveBufferSize(1024);
    deaf.connect(new InetSocketAddress("127.0.0.1", node.respPort()));
    try (Jedis redis = connect(node)) {
      redis.lpush("stuck", "x".repeat(20_000));
      deaf.getOutputStream().write("LPOP stuck\r\n".getBytes(StandardCharsets.UTF_8));
      Await.that("the pop", () -> !redis.exists("stuck"));
    }
    return deaf;
  }

  /**
   * Only the jobs of the last few commits may repeat, and those that wait for a shared receipt. At
   * 25 jobs a second, that is at most three if a commit takes up to 30 ms. The test counts commits,
   * since their duration depends on the machine.
   */
  @ParameterizedTest(name = "jobs of {0} ms, {1} ms apart")
  @CsvSource({"1000, 40, 0", "1000, 0, 0", "5, 0, 15"})
  void killLosesNoJobAndRepeatsOnlyTheLast(int jobMillis, int apartMillis, int waitingToShare)
      throws Exception {
    assumeTrue(Epoll.isAvailable(), "only epoll tells what is acknowledged");
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    fill(leader, JOBS);
    List<String> earlier;
    try (Socket _ = popWithoutReading(leader);
        Jedis redis = connect(leader)) {
      IntStream.range(0, 25).forEach(i -> work(leader, i * apartMillis, jobMillis));
      Await.that("three rounds", () -> done.size() >= 75);
      earlier = List.copyOf(done);
      IntStream.range(0, 4).forEach(_ -> redis.incr("commits"));
      leader.kill();
    }
    awaitWorkers();
    leader.start();
    CLUSTER.awaitWhole();

    try (Jedis redis = connect(CLUSTER.without(leader).getFirst())) {
      Await.that("the oldest open pop, which returns last", () -> redis.del("stuck") == 1);
      List<String> left = redis.lrange("jobs", 0, -1);
      done.addAll(left);
      System.out.printf("jobs of %d ms: %d repeated%n", jobMillis, done.size() - JOBS);
      assertThat(Set.copyOf(done).size()).as("no job is lost").isEqualTo(JOBS);
      assertThat(left).filteredOn(earlier::contains).hasSizeLessThanOrEqualTo(waitingToShare);
    }
  }

  @Test
  void orderlyStopLosesAndRepeatsNoJob() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    fill(leader, JOBS);
    IntStream.range(0, 25).forEach(_ -> work(leader, 0, 5));
    Await.that("three rounds", () -> done.size() >= 75);

    leader.terminate();
    awaitWorkers();
    leader.start();
    CLUSTER.awaitWhole();

    try (Jedis redis = connect(CLUSTER.without(leader).getFirst())) {
      redis.brpop(7, "none"); // a pop that nobody has confirmed would return within six seconds
      done.addAll(redis.lrange("jobs", 0, -1));
    }
    assertThat(done.size()).isEqualTo(Set.copyOf(done).size()).isEqualTo(JOBS);
  }

  @ParameterizedTest(name = "{0} workers")
  @ValueSource(ints = {25, 1})
  void busyWorkersShareTheirReceipts(int count) throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    fill(leader, 1000);
    long before = nextRevision(leader);

    IntStream.range(0, count).forEach(_ -> work(leader, 0, 5));
    awaitWorkers();

    double entries = (nextRevision(leader) - before) / 1000.0;
    System.out.printf("%d workers: %.2f entries for a pop%n", count, entries);
    assertThat(done).hasSize(1000).doesNotHaveDuplicates();
    assertThat(entries).isBetween(1.0, 1.2);
  }

  private static long nextRevision(Node node) throws Exception {
    String tag = node.send("PUT", "/kv/mark").headers().firstValue("ETag").orElseThrow();
    return Long.parseLong(tag.replaceAll("\\D", ""));
  }
}
