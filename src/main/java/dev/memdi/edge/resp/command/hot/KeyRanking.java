package dev.memdi.edge.resp.command.hot;

import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.statistics.SampledKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The costs of keys, as nodes report them to each other. */
final class KeyRanking {
  /** Bounds the answer of a node. */
  private static final int REPORTED_KEYS = 128;

  private final Map<SampledKey, Long> costs = new HashMap<>();

  static void write(Stream<Map.Entry<SampledKey, Long>> costs, ByteWriter out) {
    out.putList(
        highest(costs, REPORTED_KEYS),
        entry -> {
          SampledKey key = entry.getKey();
          out.putText(key.keyspace());
          out.putByte(key.database());
          out.putBytes(key.start());
          out.putInt(key.omitted());
          out.putInt(key.checksum());
          out.putLong(entry.getValue());
        });
  }

  /** Adds the keys of a node that the viewer may read. No pattern can match a shortened name. */
  void add(ByteReader in, User viewer, boolean joinsDatabases) {
    for (int left = in.takeCount("keys"); left > 0; left--) {
      String keyspace = in.takeText();
      int database = in.takeByte();
      var key =
          new SampledKey(
              keyspace, joinsDatabases ? 0 : database, in.takeBytes(), in.takeInt(), in.takeInt());
      long cost = in.takeLong();
      Prefixes readable = viewer.grants().keys(Verb.READ, keyspace);
      boolean maySelect = database == 0 || viewer.grants().commands().allow("select");
      if (maySelect
          && (key.omitted() == 0 ? readable.contains(key.start()) : readable.covers(key.start()))) {
        costs.merge(key, cost, Long::sum);
      }
    }
  }

  List<Map.Entry<SampledKey, Long>> highest(int count) {
    return highest(costs.entrySet().stream(), count);
  }

  private static List<Map.Entry<SampledKey, Long>> highest(
      Stream<Map.Entry<SampledKey, Long>> costs, int count) {
    return costs
        .sorted(Map.Entry.<SampledKey, Long>comparingByValue().reversed())
        .limit(count)
        .toList();
  }
}
