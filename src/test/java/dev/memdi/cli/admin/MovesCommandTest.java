package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.access.FixedAccess;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica of 2 MiB moves to a fourth node, at 1 MiB a second or less. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class MovesCommandTest {
  private static final Map<String, String> ALICE =
      Map.of("MEMDI_USER", "alice", "MEMDI_SECRET", "s3cret");
  private static final List<String> NODES = List.of("node-0", "node-1", "node-2", "node-3");

  @Test
  void progressOfAMoveGrowsUntilItEnds() throws Exception {
    try (MemdiTestKit cluster =
        MemdiTestKit.start(
            4,
            ConfigFactory.parseString(
                """
                memdi {
                  cluster.shards = 1
                  placement { rate = 1MiB, balance = off }
                  raft.snapshot { memory-log-bytes = 256KiB, chunk-bytes = 16KiB }
                }
                """))) {
      fill(cluster.keyValues(0));
      ClusterAdministration administration = cluster.node(0).clusterAdministration();
      TreeSet<String> holders = new TreeSet<>();
      for (Status.Peer peer : now(administration.cluster()).shard(0).replicas()) {
        holders.add(peer.node().name());
      }
      String to = NODES.stream().filter(node -> !holders.contains(node)).findFirst().orElseThrow();
      String url = HttpOf.url(cluster.node(0), new FixedAccess().with("alice", "s3cret", "status"));

      assertThat(now(administration.execute(new AdminCommand.MoveReplica(0, holders.first(), to))))
          .isInstanceOf(Administration.Verdict.Accepted.class);
      List<Integer> percents = new ArrayList<>();
      List<String> shown = new ArrayList<>();
      Await.until(
          "the end of the move",
          () -> {
            List<ReplicaMove> moves = now(administration.moves());
            moves.forEach(move -> move.copy().ifPresent(copy -> percents.add(copy.percent())));
            shown.add(Ended.run(Ended.with(ALICE, new ShardCommands.Moves()), "--at", url).out());
            return Await.unless(moves.isEmpty(), moves.toString());
          });

      assertThat(percents).isSorted();
      assertThat(new TreeSet<>(percents)).hasSizeGreaterThan(1).anyMatch(each -> each < 100);
      assertThat(shown)
          .anyMatch(table ->
              table.matches(
                  "SHARD +KEYSPACE +FROM +TO +WHY +PROGRESS +BYTES/S +WAITS FOR\n"
                      + "0 +default +%s +%s +operator +[1-9]\\d? %% +\\S+ [KM]iB +the snapshot\n"
                          .formatted(holders.first(), to)));
    }
  }

  private static void fill(KeyValues store) throws Exception {
    byte[] value = new byte[64 << 10];
    Random random = new Random(1);
    for (int i = 0; i < 32; i++) {
      random.nextBytes(value);
      store.set(Key.utf8("key-" + i), Bytes.copyOf(value)).toCompletableFuture().join();
    }
  }

  private static <T> T now(CompletionStage<T> answer) {
    return answer.toCompletableFuture().join();
  }
}
