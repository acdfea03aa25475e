package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.UnknownOutcomeException;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes fail while a client works: its callers wait a little longer, and see no errors. */
@Tag("cluster")
@SharesClusters
@Tag("long")
class ClientFailoverTest {
  private static final int CALLERS = 8;
  private static final Key KEY = Key.utf8("{one}read");
  private static final Key SET = Key.utf8("{one}set");
  private static final Key HASH = Key.utf8("{one}hash");
  private static final Bytes NUMBER = Bytes.utf8("number");

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  /** Callers that work until they are told to stop. Any failure of one fails the test. */
  private static final class Callers implements AutoCloseable {
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicBoolean over = new AtomicBoolean();
    private final List<Future<Integer>> running = new ArrayList<>();

    /** One piece of work, which returns what to count. */
    interface Work {
      int once();
    }

    void add(Work work) {
      CountDownLatch begun = new CountDownLatch(10);
      running.add(
          threads.submit(() -> {
            int sum = 0;
            while (!over.get()) {
              sum += work.once();
              begun.countDown();
            }
            return sum;
          }));
      try {
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    /** Returns the sum of what each has counted. */
    List<Integer> stop() throws Exception {
      over.set(true);
      List<Integer> sums = new ArrayList<>();
      for (Future<Integer> caller : running) {
        sums.add(caller.get(30, TimeUnit.SECONDS));
      }
      return sums;
    }

    @Override
    public void close() {
      over.set(true);
      threads.shutdownNow();
    }
  }

  /** Adds 1 to a number of its own. */
  private static int count(KeyValues store, Key key) {
    await(store.increment(key, 1));
    return 1;
  }

  private static int read(KeyValues store) {
    assertThat(await(store.get(KEY))).isPresent();
    return 1;
  }

  /** Replaces a value, each time at the revision that it has. */
  private static Callers.Work replace(KeyValues store, Key key) {
    Revision[] last = {await(store.set(key, Bytes.EMPTY)).revision()};
    return () -> {
      last[0] = await(store.setIf(new Condition.AtRevision(last[0]), key, Bytes.EMPTY)).revision();
      return 1;
    };
  }

  /** Adds members to a set, and counts them in a hash. */
  private static Callers.Work fill(KeyValues store, Key set, Key hash) {
    long[] last = {0};
    return () -> {
      Bytes member = Bytes.utf8(Long.toString(last[0]));
      assertThat(await(store.sets().add(set, member))).as("it is added once").isTrue();
      assertThat(await(store.hashes().increment(hash, NUMBER, 1))).isEqualTo(++last[0]);
      return 1;
    };
  }

  /** Waits for an element, and then adds it. None may be lost, or taken twice. */
  private static Callers.Work handOver(KeyValues store, Key list) {
    long[] last = {0};
    return () -> {
      Bytes value = Bytes.utf8(Long.toString(++last[0]));
      var taken = store.lists().takeFirst(list, Duration.ofMinutes(1)).result();
      await(store.lists().addAll(list, List.of(value, NUMBER)));
      assertThat(await(taken)).contains(value);
      assertThat(await(store.lists().pollFirst(list))).contains(NUMBER);
      return 1;
    };
  }

  @Test
  void killOfALeaderCostsTimeAndNoErrors() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3);
        MemdiClient client = cluster.client();
        Callers callers = new Callers()) {
      KeyValues store = client.keyValues();
      await(store.set(KEY, Bytes.utf8("there")));
      for (int i = 0; i < CALLERS; i++) {
        Key number = Key.utf8("{one}" + i);
        callers.add(() -> read(store));
        callers.add(() -> count(store, number));
      }
      callers.add(replace(store, Key.utf8("{one}replaced")));
      int leader = cluster.nodes().leaderOf(KEY);
      KeyValues embedded = cluster.nodes().keyValues((leader + 1) % 3);
      callers.add(fill(store, SET, HASH));
      callers.add(fill(embedded, Key.utf8("{one}embedded set"), Key.utf8("{one}embedded hash")));
      for (int i = 0; i < CALLERS; i++) {
        callers.add(handOver(store, Key.utf8("{one}list" + i)));
      }
      Key late = Key.utf8("{one}late");
      var waiting = store.lists().takeFirst(late, Duration.ofMinutes(1)).result();
      var inLeader = cluster.nodes().keyValues(leader).call("BLPOP", "{one}never", "0");

      cluster.kill(leader);
      assertThatThrownBy(() -> await(inLeader)).hasCauseInstanceOf(UnknownOutcomeException.class);
      await(store.lists().addLast(late, NUMBER));
      assertThat(await(waiting)).contains(NUMBER);
      await(store.set(KEY, Bytes.utf8("still there")));
      await(store.increment(Key.utf8("other"), 1));

      List<Integer> sums = callers.stop();
      for (int i = 0; i < CALLERS; i++) {
        assertThat(await(store.increment(Key.utf8("{one}" + i), 0)))
            .as("each increment is done once")
            .isEqualTo((long) sums.get(2 * i + 1));
      }
      long filled = sums.get(2 * CALLERS + 1);
      assertThat(await(store.sets().size(SET))).isEqualTo(filled);
      assertThat(await(store.hashes().increment(HASH, NUMBER, 0))).isEqualTo(filled);
    }
  }

  /** It may be cut off, or stopped by its machine: the connection does not end. */
  @Test
  void silentLeaderCostsTimeAndNoErrors() throws Exception {
    ClientCluster cluster = SharedClusters.threeNodes();
    try (MemdiClient client = cluster.client();
        Callers callers = new Callers()) {
      KeyValues store = client.keyValues();
      await(store.set(KEY, Bytes.utf8("there")));
      for (int i = 0; i < CALLERS; i++) {
        callers.add(() -> read(store));
      }
      Relay leader = cluster.relays().get(cluster.nodes().leaderOf(KEY));

      leader.silence(true);
      CompletionStage<Long> unanswered = store.increment(Key.utf8("{one}n"), 1);
      for (int i = 0; i < 100; i++) {
        assertThat(read(store)).isOne();
      }
      assertThat(await(unanswered)).as("at another node").isOne();
      leader.silence(false); // and what the leader was sent arrives too
      assertThat(await(store.increment(Key.utf8("{one}n"), 1))).isEqualTo(2);
      assertThat(callers.stop()).allSatisfy(reads -> assertThat(reads).isPositive());
    }
  }

  private static final String PRESENCE =
      """
      memdi.keyspaces = [
        { name = default, shards = 1 }
        { name = presence, mode = leaderless }
      ]
      """;

  private static Callers.Work set(KeyValues store, Key key) {
    return write(() -> store.set(key, Bytes.EMPTY));
  }

  /** Returns 1 if nobody knows whether a write was done. */
  private static Callers.Work write(Supplier<CompletionStage<?>> write) {
    return () -> {
      try {
        await(write.get());
        return 0;
      } catch (CompletionException e) {
        assertThat(e).hasCauseInstanceOf(UnknownOutcomeException.class);
        return 1;
      }
    };
  }

  /** A write that the dead node may have done is not done again. */
  @Test
  void withoutLeadersTheKillOfANodeCostsSomeWritesTheirOutcome() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3, PRESENCE);
        MemdiClient client = cluster.client();
        Callers callers = new Callers()) {
      KeyValues presence = client.keyspace("presence");
      await(presence.set(KEY, Bytes.utf8("there")));
      for (int node = 0; node < 3; node++) {
        KeyValues replica = cluster.nodes().node(node).keyspace("presence");
        Await.that("each node has the key", () -> await(replica.get(KEY)).isPresent());
      }
      int used = cluster.used(presence);
      for (int i = 0; i < CALLERS; i++) {
        callers.add(() -> read(presence));
        callers.add(set(presence, Key.utf8("n" + i)));
      }
      callers.add(write(() -> presence.hashes().increment(HASH, NUMBER, 1)));

      cluster.kill(used);
      await(client.keyValues().set(KEY, Bytes.utf8("still there"))); // there is a new leader
      for (int i = 0; i < 100; i++) {
        assertThat(read(presence)).isOne();
      }

      List<Integer> sums = callers.stop();
      for (int i = 0; i < CALLERS; i++) {
        assertThat(sums.get(2 * i + 1)).as("writes without an outcome").isLessThanOrEqualTo(1);
      }
      assertThat(sums.getLast()).as("increments without an outcome").isLessThanOrEqualTo(1);
    }
  }

  @Test
  void withoutLeadersThePlannedStopOfANodeCostsNothing() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3, PRESENCE);
        MemdiClient client = cluster.client();
        Callers callers = new Callers()) {
      KeyValues presence = client.keyspace("presence");
      int used = cluster.used(presence);
      for (int i = 0; i < CALLERS; i++) {
        callers.add(set(presence, Key.utf8("n" + i)));
      }

      cluster.nodes().stop(used);
      await(presence.set(KEY, Bytes.EMPTY));

      assertThat(callers.stop()).as("writes without an outcome").containsOnly(0);
    }
  }

  @Test
  void plannedStopsOfNodesCostNothing() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3);
        MemdiClient client = cluster.client();
        Callers callers = new Callers()) {
      KeyValues store = client.keyValues();
      for (int i = 0; i < CALLERS; i++) {
        Key number = Key.utf8("n" + i);
        callers.add(() -> {
          await(store.increment(number, 1));
          return 1;
        });
      }

      cluster.nodes().stop(cluster.nodes().leaderOf(Key.utf8("n0")));

      List<Integer> sums = callers.stop();
      for (int i = 0; i < CALLERS; i++) {
        assertThat(await(store.increment(Key.utf8("n" + i), 0))).isEqualTo((long) sums.get(i));
      }
    }
  }
}
