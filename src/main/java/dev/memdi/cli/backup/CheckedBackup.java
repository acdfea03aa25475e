package dev.memdi.cli.backup;

import dev.memdi.api.ByteSize;
import dev.memdi.api.SizeEstimate;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * A backup file that was read to its end without a fault.
 *
 * @param name the source as the user has named it; the file may be a copy
 * @param needLeaders the keyspaces with keys that a leaderless keyspace can't hold
 * @param largestPage in bytes
 */
record CheckedBackup(
    Path file,
    String name,
    BackupReader.Summary summary,
    Set<String> needLeaders,
    long largestPage) {
  static CheckedBackup check(Path file, String name, ProgressPrinter progress) throws IOException {
    Set<String> needLeaders = new HashSet<>();
    long[] largest = {0};
    long[] total = {0};
    BackupReader.Summary summary =
        BackupReader.read(
            file,
            name,
            _ -> true,
            (keyspace, _, page) -> {
              if (!needLeaders.contains(keyspace) && page.needsLeaders()) {
                needLeaders.add(keyspace);
              }
              long bytes = page.entries().stream().mapToLong(SizeEstimate::of).sum();
              largest[0] = Math.max(largest[0], bytes);
              total[0] += bytes;
              progress.update(
                  "%s: checking; %s in total so far".formatted(name, ByteSize.text(total[0])));
            });
    return new CheckedBackup(file, name, summary, needLeaders, largest[0]);
  }

  List<BackupReader.ShardSummary> shardsOf(String keyspace) {
    return summary.shards().stream()
        .filter(it -> summary.header().keyspaceOf(it.shard().number()).equals(keyspace))
        .toList();
  }

  /** Passes the pages of some shards to the visitor. */
  void read(IntPredicate shards, BackupReader.Visitor visitor) throws IOException {
    if (!BackupReader.read(file, name, shards, visitor).equals(summary)) {
      throw new IOException(name + " was replaced during the restore");
    }
  }
}
