package dev.memdi.admin;

import dev.memdi.api.EngineUsage;
import java.util.List;
import java.util.stream.Stream;

/**
 * The health of a cluster, in sentences for people. If it is healthy, a write and a read would
 * succeed in every keyspace, and every shard has all its replicas.
 *
 * @param summary the worst problem, and what still works
 * @param problems everything that is wrong, the worst first; empty if the cluster is healthy
 * @param warnings what an operator should know, although the cluster may be healthy
 * @param affected the keyspaces in which requests can fail
 * @param silent the names of the members, and of other nodes with replicas, that do not answer
 * @param engines the usage of each node that has a storage engine
 * @param zoneAtRisk whether a warning names a zone whose loss would stop a shard or a partition
 */
public record ClusterHealth(
    String summary,
    List<String> problems,
    List<String> warnings,
    List<String> affected,
    List<String> silent,
    List<EngineUsage> engines,
    boolean zoneAtRisk) {
  public ClusterHealth {
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
    affected = List.copyOf(affected);
    silent = List.copyOf(silent);
    engines = List.copyOf(engines);
  }

  public ClusterHealth with(List<EngineUsage> usage) {
    return new ClusterHealth(summary, problems, warnings, affected, silent, usage, zoneAtRisk);
  }

  public boolean isWell() {
    return problems.isEmpty();
  }

  public ClusterHealth withWarning(String warning) {
    List<String> all = Stream.concat(warnings.stream(), Stream.of(warning)).toList();
    return new ClusterHealth(summary, problems, all, affected, silent, engines, zoneAtRisk);
  }
}
