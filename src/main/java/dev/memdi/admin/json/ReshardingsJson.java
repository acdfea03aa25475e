package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import dev.memdi.api.admin.ReshardingStatus;
import java.util.List;
import java.util.Optional;

/** The response of {@code GET /cluster/reshardings}. */
public record ReshardingsJson(List<Entry> keyspaces) {
  public static ReshardingsJson of(List<ReshardingStatus> all) {
    return new ReshardingsJson(all.stream().map(Entry::of).toList());
  }

  public Optional<Entry> named(String keyspace) {
    return keyspaces.stream().filter(entry -> entry.keyspace.equals(keyspace)).findFirst();
  }

  /** See {@link ReshardingStatus}. */
  public record Entry(
      String keyspace,
      int shards,
      int target,
      boolean auto,
      String phase,
      String summary,
      int percent,
      long copiedBytes,
      long totalBytes,
      @OmitIfEmpty String obstacle,
      int failures,
      @OmitIfEmpty String lastFailure,
      @OmitIfEmpty Optional<Long> pauseMillis,
      int retiredShards,
      @OmitIfEmpty String warning) {
    static Entry of(ReshardingStatus status) {
      return new Entry(
          status.keyspace(),
          status.shards(),
          status.target(),
          status.auto(),
          status.phase().label(),
          status.summary(),
          status.percent(),
          status.copiedBytes(),
          status.totalBytes(),
          status.obstacle(),
          status.failures(),
          status.lastFailure(),
          status.pauseMillis(),
          status.retiredShards(),
          status.warning());
    }

    public boolean isIdle() {
      return phase.equals(ReshardingStatus.Phase.IDLE.label());
    }
  }
}
