package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.jdk.Words;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The response of {@code GET /cluster/keyspaces}. */
public record KeyspacesJson(List<Entry> keyspaces, @OmitIfEmpty List<Unused> unused) {
  /** The settings and the size of a keyspace. */
  public record Entry(
      String keyspace,
      int firstShard,
      int shards,
      String durability,
      String onMajorityLoss,
      String ack,
      String read,
      String mode,
      @OmitIfEmpty Optional<Integer> copies,
      @OmitIfEmpty String merge,
      @OmitIfEmpty String blind,
      @OmitIfEmpty Optional<Long> keys,
      @OmitIfEmpty Optional<Long> bytes,
      @OmitIfEmpty Optional<Limits> quota,
      @OmitIfEmpty String engine,
      @OmitIfEmpty String eviction,
      @OmitIfEmpty String redeliver,
      @OmitIfEmpty String state,
      @OmitIfEmpty Optional<Boolean> grow) {
    public static Entry of(
        Keyspace keyspace,
        Optional<LeaderlessKeyspace> leaderless,
        Optional<KeyspaceSize> size,
        String engine,
        String eviction,
        String redeliver,
        String state,
        boolean grows) {
      var siblings = leaderless.map(LeaderlessKeyspace::siblings);
      return new Entry(
          keyspace.name(),
          keyspace.first(),
          keyspace.shards(),
          Words.of(keyspace.durability()),
          Words.of(keyspace.onMajorityLoss()),
          Words.of(keyspace.ack()),
          Words.of(keyspace.read()),
          keyspace.isLeaderless() ? "leaderless" : "leader",
          leaderless
              .map(LeaderlessKeyspace::copies)
              .filter(count -> count != LeaderlessKeyspace.EVERYWHERE),
          siblings.map(rule -> rule.shown() ? "siblings" : "last").orElse(""),
          siblings.filter(rule -> rule.shown()).map(rule -> Words.of(rule.blind())).orElse(""),
          size.map(KeyspaceSize::keys),
          size.map(KeyspaceSize::bytes),
          Optional.of(keyspace.quota()).filter(quota -> !quota.equals(Quota.NONE)).map(Limits::of),
          engine.equals(EngineNames.MEMORY) ? "" : engine,
          eviction,
          redeliver,
          state,
          grows ? Optional.of(true) : Optional.empty());
    }

    public boolean isFrozen() {
      return state.equals("frozen");
    }

    public boolean isLeaderless() {
      return mode.equals("leaderless");
    }
  }

  public record Limits(
      @OmitIfEmpty Optional<Long> bytes,
      @OmitIfEmpty Optional<Long> keys,
      @OmitIfEmpty Optional<Long> writesPerSecond) {
    public static final Limits NONE = of(Quota.NONE);

    /** The parameters of the route that sets them. */
    public SortedMap<String, String> parameters() {
      SortedMap<String, String> parameters = new TreeMap<>();
      bytes.ifPresent(limit -> parameters.put("bytes", limit.toString()));
      keys.ifPresent(limit -> parameters.put("keys", limit.toString()));
      writesPerSecond.ifPresent(limit -> parameters.put("writes-per-second", limit.toString()));
      return parameters;
    }

    public static Limits of(Quota quota) {
      return new Limits(limit(quota.bytes()), limit(quota.keys()), limit(quota.writesPerSecond()));
    }

    private static Optional<Long> limit(long value) {
      return value > 0 ? Optional.of(value) : Optional.empty();
    }
  }

  /** The nodes that have data of a keyspace on disk and don't use it. */
  public record Unused(String keyspace, List<String> nodes) {}
}
