package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** All keys of Redis or memdi, and the deadlines of keys and fields. */
record ServerContents(Map<String, String> values, Map<String, Long> deadlines) {
  /** A delay of over a second moves a deadline; the tests' TTLs are hours apart. */
  private static final long TOLERANCE = 60_000;

  static ServerContents of(RawRespClient server) {
    ServerContents all = new ServerContents(new TreeMap<>(), new TreeMap<>());
    for (int database = 15; database >= 0; database--) {
      assertThat(server.call("SELECT", "" + database)).isEqualTo("+OK");
      for (WireReply key : server.exactly(List.of("KEYS", "*")).items()) {
        all.read(server, database + "/" + key.text(), key.text());
      }
    }
    return all;
  }

  private void read(RawRespClient server, String name, String key) {
    String type = server.exactly(List.of("TYPE", key)).text();
    Object value =
        switch (type) {
          case "list" -> server.call("LRANGE", key, "0", "-1");
          case "set" -> server.exactly(List.of("SMEMBERS", key)).sorted(1);
          case "zset" -> server.call("ZRANGE", key, "0", "-1", "WITHSCORES");
          case "hash" -> hash(server, name, key);
          case "stream" -> stream(server, key);
          default -> server.call("GET", key);
        };
    values.put(name, type + " " + value);
    note(name, server.exactly(List.of("PTTL", key)));
  }

  private WireReply hash(RawRespClient server, String name, String key) {
    List<String> fields =
        server.exactly(List.of("HKEYS", key)).items().stream().map(WireReply::text).toList();
    List<String> arguments = new ArrayList<>(List.of("HPTTL", key, "FIELDS", "" + fields.size()));
    arguments.addAll(fields);
    List<WireReply> ttls = server.exactly(arguments).items(); // none before Redis 7.4
    for (int i = 0; i < ttls.size(); i++) {
      note(name + "/" + fields.get(i), ttls.get(i));
    }
    return server.exactly(List.of("HGETALL", key)).sorted(2);
  }

  private static String stream(RawRespClient server, String key) {
    StringBuilder text = new StringBuilder(server.call("XRANGE", key, "-", "+"));
    text.append(server.exactly(List.of("XINFO", "STREAM", key)).items().get(7)); // the last ID
    for (WireReply group : server.exactly(List.of("XINFO", "GROUPS", key)).items()) {
      text.append(group.items().subList(0, 8));
      List<String> pending =
          List.of("XPENDING", key, group.items().get(1).text(), "-", "+", "100000");
      for (WireReply entry : server.exactly(pending).items()) {
        text.append(entry.items().subList(0, 2)).append(entry.items().get(3));
      }
    }
    return text.toString();
  }

  private void note(String name, WireReply ttl) {
    if (!ttl.text().equals("-1")) {
      deadlines.put(name, System.currentTimeMillis() + Long.parseLong(ttl.text()));
    }
  }

  void assertSameAs(ServerContents expected) {
    assertThat(values.keySet()).isEqualTo(expected.values.keySet());
    values.forEach((key, value) -> assertThat(value).as(key).isEqualTo(expected.values.get(key)));
    assertThat(deadlines.keySet()).isEqualTo(expected.deadlines.keySet());
    expected.deadlines.forEach((key, at) ->
        assertThat(deadlines.get(key)).as(key).isBetween(at - TOLERANCE, at + TOLERANCE));
  }
}
