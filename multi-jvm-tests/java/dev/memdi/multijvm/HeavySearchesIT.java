package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** No large query or result ends a node with a small heap, even from many clients at once. */
@Tag("long")
class HeavySearchesIT {
  private static final int DOCUMENTS = 200;
  private static final String FILLER = "f".repeat(100_000);

  @RegisterExtension
  static final SmallHeaps cluster = SmallHeaps.onDisk(1, ShardChoice.USUALLY_EIGHT.shards());

  @Test
  void largeSearchesTakeTurns() throws Exception {
    try (RawRespClient client = cluster.client(0)) {
      assertThat(client.call("FT.CREATE", "i", "SCHEMA", "n", "NUMERIC")).isEqualTo("+OK");
      for (int n = 0; n < DOCUMENTS; n++) {
        assertThat(client.call("HSET", "d" + n, "n", "" + n, "filler", FILLER)).isEqualTo(":2");
      }

      // The answers of the other shards wait for the build of this one.
      for (int n = 0; n < 40; n++) {
        assertThat(client.call("HSET", "{slow}" + n, "t", "running jumped ".repeat(60_000)))
            .isEqualTo(":1");
      }
      assertThat(client.call("FT.ALTER i SCHEMA ADD t TEXT".split(" "))).isEqualTo("+OK");

      assertThat(send(60, "FT.SEARCH i * SORTBY n")).allMatch(it -> it.startsWith("[:240, d0, "));
      assertThat(send(4, "FT.SEARCH i * SORTBY n LIMIT 0 150"))
          .allMatch(it -> it.startsWith("[:240, d0, "));
      assertThat(send(4, "FT.SEARCH i * LIMIT 0 240"))
          .allMatch(it -> it.contains("over the limit") || it.contains("lower LIMIT"));
      assertThat(send(4, "FT.AGGREGATE i * LOAD 1 filler GROUPBY 0 REDUCE COUNT 0 AS c"))
          .containsOnly("[:1, [c, 240]]");
      assertThat(send(6, "FT.SEARCH i * LIMIT 0 0 PARAMS 2 p " + FILLER.repeat(9)))
          .containsOnly("[:240]");
      assertThat(send(2, "FT.SEARCH i " + FILLER.repeat(90)))
          .allMatch(it -> it.contains("over the limit"));
    }
  }

  private static List<String> send(int clients, String command) throws Exception {
    List<String> replies =
        SmallHeaps.atOnce(clients, node -> cluster.send(node, command.split(" "), false));
    cluster.assertAlive("%.60s".formatted(command));
    return replies;
  }
}
