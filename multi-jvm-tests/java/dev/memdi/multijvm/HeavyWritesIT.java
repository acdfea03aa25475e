package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The largest writes end none of three nodes with small heaps, if they come through all at once.
 */
@Tag("long")
class HeavyWritesIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  /** Random bytes, since the log and the commits compress others. */
  @Test
  void largestWritesEndNoNode() throws Exception {
    String value = new String(new Random(1).ints(16_000_000, '!', '~').toArray(), 0, 16_000_000);
    try (SmallHeaps cluster = new SmallHeaps(3, Map.of(), folder)) {
      for (SmallHeaps.Fill fill : List.of(SmallHeaps.Fill.TWO_THIRDS, SmallHeaps.Fill.FULL)) {
        cluster.fill(fill);
        assertThat(write(cluster, 3, _ -> new String[] {"MSET", "{t}1", value, "{t}2", value}))
            .allMatch(reply -> reply.contains("memdi.limits.") || reply.contains("try again"));
        write(cluster, 6, i -> new String[] {"SET", "k" + i, value});
        for (int bytes : new int[] {16_000_000, 6_800_000}) {
          write(cluster, 3, i -> new String[] {"SADD", "k" + i, value.substring(0, bytes)});
          write(cluster, 3, i -> new String[] {"ZINCRBY", "k" + i, "1", value.substring(0, bytes)});
        }
        for (int bytes : new int[] {10_500_000, 8_000_000, 5_400_000, 3_350_000, 2_400_000}) {
          String part = value.substring(0, bytes);
          write(cluster, 3, i -> new String[] {"MSET", "{" + i + "}1", part, "{" + i + "}2", part});
          write(cluster, 3, i -> new String[] {"MSET", "a" + i, part, "b" + i, part});
        }
      }
    }
  }

  /** Its attempts have no timeout, like the writes that return popped elements. */
  @Test
  void blockingCommandWithMostArgumentsIsRefused() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("BZMPOP", "1", "1", "k", "MIN"));
    arguments.addAll(Collections.nCopies(580_000, "x"));
    try (SmallHeaps cluster = new SmallHeaps(3, Map.of(), folder)) {
      cluster.fill(SmallHeaps.Fill.FULL);

      assertThat(write(cluster, 3, _ -> arguments.toArray(String[]::new)))
          .allMatch(reply -> reply.contains("over the limit"));
    }
  }

  /** The field is written while the node is empty, and would be refused beside the other data. */
  @Test
  void largeFieldIsRestoredBesideOtherData() throws Exception {
    String value = new String(new Random(1).ints(11_000_000, '!', '~').toArray(), 0, 11_000_000);
    String backup = folder.resolve("backup").toString();
    try (SmallHeaps cluster = new SmallHeaps(1, Map.of(), folder);
        RawRespClient client = cluster.client(0).withoutTimeout()) {
      Node node = cluster.nodes.getFirst();
      assertThat(client.call("HSET", "h", "f", value)).isEqualTo(":1");
      assertThat(Commands.memdi(node, "backup", backup).exitCode()).isZero();
      assertThat(client.call("DEL", "h")).isEqualTo(":1");
      cluster.fill(SmallHeaps.Fill.TWO_THIRDS);
      assertThat(client.call("HSET", "h", "f", value)).contains("memdi.limits.command-memory");

      Commands.Said restored = Commands.memdi(node, "restore", "--into-existing", backup);

      assertThat(restored.exitCode()).as("%s", restored).isZero();
      assertThat(client.call("HSTRLEN", "h", "f")).isEqualTo(":" + value.length());
    }
  }

  private static List<String> write(SmallHeaps cluster, int clients, IntFunction<String[]> request)
      throws Exception {
    List<String> replies =
        SmallHeaps.atOnce(clients, i -> HeavyCommands.send(cluster, i, request.apply(i), false));
    System.out.println(replies);
    cluster.assertAlive(request.apply(0)[0] + " " + request.apply(0)[1]);
    HeavyCommands.emptyDatabase(cluster);
    return replies;
  }
}
