package dev.memdi.cli.backup;

import dev.memdi.recovery.backup.Part;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Names the parts of a backup. Its file numbers shards and the partitions of leaderless keyspaces
 * in one sequence, and the cluster has other numbers. So people get a count within the keyspace.
 */
public final class BackupText {
  private BackupText() {}

  /** As in {@code 8 shards}, or {@code 12 shards and 16 partitions (default, cache, carts)}. */
  public static String contents(List<Part.Keyspace> keyspaces) {
    int all = keyspaces.stream().mapToInt(Part.Keyspace::shards).sum();
    int partitions =
        keyspaces.stream()
            .filter(Part.Keyspace::isLeaderless)
            .mapToInt(Part.Keyspace::shards)
            .sum();
    int shards = all - partitions;
    String names = keyspaces.stream().map(Part.Keyspace::name).collect(Collectors.joining(", "));
    return (shards == 1 ? "1 shard" : shards + " shards")
        + (partitions == 0 ? "" : " and " + partitions + " partitions")
        + (keyspaces.size() == 1 ? "" : " (" + names + ")");
  }

  /**
   * As in {@code cache, shard 1 of 4}.
   *
   * @param number in the file's sequence, which begins with 0
   */
  public static String part(List<Part.Keyspace> keyspaces, int number) {
    int first = 0;
    for (Part.Keyspace keyspace : keyspaces) {
      if (number < first + keyspace.shards()) {
        return "%s, %s %d of %d"
            .formatted(
                keyspace.name(),
                keyspace.isLeaderless() ? "partition" : "shard",
                number - first + 1,
                keyspace.shards());
      }
      first += keyspace.shards();
    }
    throw new IllegalArgumentException("no shard " + number + " in " + keyspaces);
  }
}
