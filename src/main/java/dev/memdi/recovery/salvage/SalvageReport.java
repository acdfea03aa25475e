package dev.memdi.recovery.salvage;

import java.util.ArrayList;
import java.util.List;

/** What a salvage has found, in sentences for an operator. It grows while the salvage runs. */
public final class SalvageReport {
  final List<String> found = new ArrayList<>();
  final List<String> warnings = new ArrayList<>();
  final List<String> losses = new ArrayList<>();

  /** One line for each shard, and for each leaderless keyspace. */
  public List<String> found() {
    return List.copyOf(found);
  }

  /** What may be missing. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** What is known to be missing or damaged. */
  public List<String> losses() {
    return List.copyOf(losses);
  }
}
