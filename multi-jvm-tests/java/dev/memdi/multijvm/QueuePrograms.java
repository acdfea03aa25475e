package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.XReadGroupParams;

/**
 * Producers and blocking consumers of a list and a stream, at nodes that stay alive. No
 * acknowledged element may be lost, or handed out twice.
 */
final class QueuePrograms implements KillWorkload {
  private static final int BEFORE_AND_AFTER = TestProfile.size(60, 300);

  /** Leaves most of the CPU to the nodes. */
  private static final Duration BETWEEN_ELEMENTS = Duration.ofMillis(50);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Jedis> connections = new ArrayList<>();
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> received = new ConcurrentLinkedQueue<>();
  private final List<Future<?>> producers = new ArrayList<>();
  private final List<Future<?>> consumers = new ArrayList<>();
  private volatile boolean producing = true;
  private int atKill;

  /** Both keys have the hash tag {@code tag}. */
  QueuePrograms(String tag, List<Node> nodes) {
    String list = "list{" + tag + "}";
    String stream = "stream{" + tag + "}";
    connect(nodes.getFirst()).xgroupCreate(stream, "g", new StreamEntryID(), true);
    for (Node node : nodes) {
      consumers.add(consume(node, redis -> redis.blpop(0, list)));
      consumers.add(consume(node, redis -> redis.brpop(1, list)));
      consumers.add(consume(node, redis -> readGroup(redis, node.name(), stream)));
      Jedis redis = connect(node);
      producers.add(
          threads.submit(() -> {
            for (int i = 0; producing; i++) {
              produce(redis, i % 2 == 0 ? list : stream, "#" + node.name() + i);
              LockSupport.parkNanos(BETWEEN_ELEMENTS.toNanos());
            }
          }));
    }
  }

  private Jedis connect(Node node) {
    connections.add(new Jedis("127.0.0.1", node.respPort(), 120_000));
    return connections.getLast();
  }

  @Override
  public void awaitWork() {
    Await.that("elements before the kill", () -> received.size() > BEFORE_AND_AFTER);
  }

  @Override
  public void noteKill() {
    atKill = acknowledged.size();
  }

  @Override
  public void check() throws Exception {
    Await.that("elements after the kill", () -> acknowledged.size() > atKill + BEFORE_AND_AFTER);
    producing = false;
    for (Future<?> producer : producers) {
      producer.get();
    }
    Await.value("all elements", () -> missing(acknowledged, received), List::isEmpty);
    assertThat(received).doesNotHaveDuplicates();
    assertThat(consumers).as("no consumer has got an error").noneMatch(Future::isDone);
  }

  private static List<String> missing(Collection<String> wanted, Collection<String> found) {
    var known = new HashSet<>(found);
    return wanted.stream().filter(element -> !known.contains(element)).toList();
  }

  private void produce(Jedis redis, String key, String element) {
    try {
      if (key.startsWith("list")) {
        redis.rpush(key, element);
      } else {
        redis.xadd(key, StreamEntryID.NEW_ENTRY, Map.of("f", element));
      }
      acknowledged.add(element);
    } catch (JedisDataException e) { // the failover was slower than the request's timeout
      assertThat(e.getMessage()).containsAnyOf("UNKNOWN", "TRYAGAIN", "CLUSTERDOWN");
    }
  }

  private static List<String> readGroup(Jedis redis, String consumer, String stream) {
    return redis
        .xreadGroup(
            "g",
            consumer,
            XReadGroupParams.xReadGroupParams().count(1).block(0),
            Map.of(stream, StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY))
        .getFirst()
        .getValue()
        .stream()
        .map(entry -> entry.getFields().get("f"))
        .toList();
  }

  /** The consumer continues until the clients are closed. */
  private Future<?> consume(Node node, Function<Jedis, List<String>> take) {
    Jedis redis = connect(node);
    return threads.submit(() -> {
      while (!Thread.interrupted()) {
        List<String> taken = take.apply(redis);
        if (taken != null) {
          taken.stream().filter(word -> word.startsWith("#")).forEach(received::add);
        }
      }
    });
  }

  @Override
  public void close() {
    producing = false;
    threads.shutdownNow();
    connections.forEach(Jedis::close);
  }
}
