package dev.memdi.command.hash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.Await;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fields expire in real time. */
@Tag("cluster")
@Tag("long")
class FieldTtlNodeTest {
  private static final int FIELDS = 30_000;

  @Test
  void fieldsExpireAlthoughNobodyReadsThem() {
    try (RespNode node = RespNode.start(1, "memdi.cluster.shards = 1");
        RawRespClient client = node.raw(0);
        RawRespClient subscriber = node.raw(0)) {
      client.call("HSET", "h", "f", "1", "g", "2");
      client.call("CONFIG", "SET", "notify-keyspace-events", "KA");
      subscriber.call("SUBSCRIBE", "__keyspace@0__:h");

      assertThat(client.call("HPEXPIRE", "h", "30", "FIELDS", "1", "f")).isEqualTo("[:1]");
      assertEvents(subscriber, "hexpire", "hexpired");
      assertThat(node.cluster().keyValues(0).texts().hashes().getAll("h")).containsOnlyKeys("g");

      assertThat(client.call("HPEXPIRE", "h", "30", "FIELDS", "1", "g")).isEqualTo("[:1]");
      assertEvents(subscriber, "hexpire", "hexpired", "del");
      assertThat(client.call("EXISTS", "h")).isEqualTo(":0");
    }
  }

  @Test
  void manyFieldsWithOneDeadlineVanishTogether() {
    try (RespNode node = RespNode.start(1, "memdi.cluster.shards = 1");
        RawRespClient client = node.raw(0)) {
      client.call("HSET", "h", "kept", "1");
      List<String> expire = new ArrayList<>();
      for (int i = 0; i < FIELDS; i += 1000) {
        List<String> set = new ArrayList<>(List.of("HSET", "h"));
        for (int field = i; field < i + 1000; field++) {
          set.addAll(List.of("f" + field, "1"));
          expire.add("f" + field);
        }
        assertThat(client.exactly(set).text()).isEqualTo("1000");
      }
      String moment = Long.toString(Instant.now().toEpochMilli() + 1500);
      expire.addAll(0, List.of("HPEXPIREAT", "h", moment, "FIELDS", "" + FIELDS));
      assertThat(client.exactly(expire).items()).hasSize(FIELDS);

      String length =
          Await.value(
              "fields expire",
              () -> client.call("HLEN", "h"),
              now -> !now.equals(":" + (FIELDS + 1)));

      assertThat(length).isEqualTo(":1");
      assertThat(client.call("HINCRBY", "h", "f9999", "5")).isEqualTo(":5");
      assertThat(node.cluster().keyValues(0).texts().hashes().getAll("h"))
          .containsOnlyKeys("kept", "f9999");
    }
  }

  private static void assertEvents(RawRespClient subscriber, String... events) {
    for (String event : events) {
      assertThat(subscriber.readExactly().items().getLast().text()).isEqualTo(event);
    }
  }
}
