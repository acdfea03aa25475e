package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.multijvm.HeavyCommands.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No command ends one of three nodes with small heaps, also if it comes through all at once. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HeavyClusterIT {
  /** Eight seeds of the soak try the whole table. {@code -Dheavy.stride=1} does so with one. */
  private static final int STRIDE = Integer.getInteger("heavy.stride", 8);

  @RegisterExtension
  static final SmallHeaps cluster = SmallHeaps.onDisk(3, ShardChoice.USUALLY_EIGHT.shards());

  @Order(1)
  @Test
  void sizesThatASmallHeapCannotHoldAreRefused() {
    String value = "v".repeat(16 << 20);
    for (int node = 0; node < 3; node++) {
      try (RawRespClient client = cluster.client(node)) {
        assertThat(client.call("SET", "k", "v".repeat(100_000_000))).contains("memdi.limits.value");
        assertThat(client.call("MSET", "a", value, "b", value, "c", value))
            .contains("memdi.limits.message");
        assertThat(client.call("SET", "k", value)).isEqualTo("+OK");
        String read = client.call("GET", "k");
        assertThat(read.equals(value)).as("the reply %.200s", read).isTrue();
        assertThat(client.call("MGET", "k", "k", "k")).contains("over the limit");
      }
    }
  }

  /** Its attempts have no timeout, like the writes that return popped elements. */
  @Test
  void blockingCommandWithMostArgumentsIsRefused() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("BZMPOP", "1", "1", "k", "MIN"));
    arguments.addAll(Collections.nCopies(580_000, "x"));
    cluster.fill(SmallHeaps.Fill.FULL);

    assertThat(write(3, _ -> arguments.toArray(String[]::new)))
        .allMatch(reply -> reply.contains("over the limit"));
  }

  static List<Trial> trials() throws IOException {
    return HeavyCommands.ofCluster(STRIDE);
  }

  /** Runs last, since commands leave users, indexes and parameters behind. */
  @Order(Integer.MAX_VALUE)
  @ParameterizedTest(name = "{0}")
  @MethodSource("trials")
  void noCommandEndsANode(Trial trial) throws Exception {
    HeavyCommands.run(cluster, trial);
  }

  private static List<String> write(int clients, IntFunction<String[]> request) throws Exception {
    List<String> replies =
        SmallHeaps.atOnce(clients, i -> cluster.send(i, request.apply(i), false));
    System.out.println(replies);
    cluster.assertAlive(request.apply(0)[0] + " " + request.apply(0)[1]);
    cluster.emptyDatabase();
    return replies;
  }
}
