package dev.memdi.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.Memdi;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real nodes: what a replica takes of the heap is free when its shard has removed it. */
@Timeout(180)
@Isolated("it measures the heap of the JVM")
@Tag("cluster")
@Tag("long")
class RemovedReplicaHeapTest {
  private static final int REMOVED = 2;
  private static final int KEYS = 64;
  private static final int VALUE_BYTES = 1 << 20;
  private static final long COPY_BYTES = (long) KEYS * VALUE_BYTES;

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "SYNC"})
  void isFreedAndTheReplicaReturnsInTheSameRunOfTheNode(Durability durability) {
    try (MemdiTestKit cluster = MemdiTestKit.start(3, node -> config(node, durability))) {
      for (int i = 0; i < KEYS; i++) {
        Bytes value = Bytes.utf8("v".repeat(VALUE_BYTES));
        cluster.keyValues(0).set(Key.utf8("key-" + i), value).toCompletableFuture().join();
      }
      for (int i = 0; i < REMOVED; i++) { // a follower that catches up would take the freed heap
        await(cluster.node(i), replica -> replica.keys() == KEYS);
      }
      Memdi node = cluster.node(REMOVED);
      Status.Node before = await(node, replica -> replica.keys() == KEYS);
      // makes the store publish a view of its table
      node.keyValues().with(Consistency.LOCAL).get(Key.utf8("absent")).toCompletableFuture().join();
      long full = heap();

      unwant(cluster, new TreeSet<>(List.of(before.id())));
      Status.Node blank = await(node, replica -> replica.role() == Status.Role.UNBORN);

      assertThat(blank.memory().used()).isLessThan(VALUE_BYTES);
      awaitFreed(full);

      unwant(cluster, new TreeSet<>());
      Status.Node back =
          await(
              node,
              replica ->
                  replica.keys() == KEYS
                      && (replica.role() == Status.Role.FOLLOWER
                          || replica.role() == Status.Role.LEADER));
      assertThat(back.id()).isEqualTo(before.id());
    }
  }

  private Config config(int node, Durability durability) {
    return ConfigFactory.parseString(
            "memdi.cluster { shards = 1, durability = %s }"
                .formatted(durability.name().toLowerCase(Locale.ROOT)))
        .withValue(
            "memdi.node.data",
            ConfigValueFactory.fromAnyRef(directory.resolve("node-" + node).toString()));
  }

  /** As the administrators of all nodes do for an operator. */
  private static void unwant(MemdiTestKit cluster, SortedSet<NodeId> nodes) {
    for (int i = 0; i < cluster.size(); i++) {
      ActorRef<NodeGuardian.Command> guardian =
          ActorRefResolver.get(cluster.node(i).system())
              .resolveActorRef("pekko://memdi/system/" + NodeGuardian.NAME);
      guardian.tell(new NodeGuardian.RemoveNodes(nodes));
    }
  }

  private static Status.Node await(Memdi node, Predicate<Status.Replica> condition) {
    return Await.value(
        "the state of the replica",
        () -> node.clusterAdministration().node().toCompletableFuture().join(),
        status -> condition.test(status.replicas().getFirst()));
  }

  /** The actors of the replica and their mailboxes are garbage a moment after it is blank. */
  private static void awaitFreed(long full) {
    Await.value(
        "freed bytes of " + COPY_BYTES, () -> full - heap(), freed -> freed >= COPY_BYTES * 9 / 10);
  }

  private static long heap() {
    Runtime runtime = Runtime.getRuntime();
    System.gc();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
