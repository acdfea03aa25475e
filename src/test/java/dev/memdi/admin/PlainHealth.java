package dev.memdi.admin;

import dev.memdi.admin.ClusterDiagnosis.Evidence;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Judges a cluster by its members and shards alone. */
public final class PlainHealth {
  private static final Evidence NONE =
      new Evidence(
          _ -> true,
          (_, _) -> true,
          Map.of(),
          _ -> Optional.empty(),
          List.of(),
          List.of(),
          Map.of(),
          false,
          false,
          Duration.ZERO);

  private PlainHealth() {}

  public static ClusterHealth of(Status.Cluster cluster, int replicas) {
    return new ClusterDiagnosis(cluster, NONE, replicas).health();
  }
}
