package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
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

  /** Workers in step repeat a whole round if the kill meets its receipt, so it comes after that. */
  @ParameterizedTest(name = "jobs of {0} ms, {1} ms apart, killed: {2}")
  @CsvSource({"1000, 40, true, 3", "1000, 0, true, 3", "5, 0, true, 100", "5, 0, false, 0"})
  void noJobIsLostAndFewAreRepeated(int jobMillis, int apartMillis, boolean kills, int repeats)
      throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    Node witness = CLUSTER.without(leader).getFirst();
    fill(leader, JOBS);
    IntStream.range(0, 25).forEach(i -> work(leader, i * apartMillis, jobMillis));
    Await.that("three rounds", () -> done.size() >= 75);
    Thread.sleep(ThreadLocalRandom.current().nextInt(100, 500));

    if (kills) {
      leader.kill();
    } else {
      leader.terminate();
    }
    awaitWorkers();
    leader.awaitEnd();
    leader.start();

    try (Jedis redis = connect(witness)) {
      // A pop that nobody confirms returns after six seconds with a leader.
      CLUSTER.awaitWhole();
      redis.brpop(7, "none");
      done.addAll(redis.lrange("jobs", 0, -1));
    }
    System.out.printf("jobs of %d ms: %d repeated%n", jobMillis, done.size() - JOBS);
    assertThat(done.stream().distinct().count()).as("no job is lost").isEqualTo(JOBS);
    assertThat(done.size() - JOBS).as("repeated jobs").isLessThanOrEqualTo(repeats);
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
