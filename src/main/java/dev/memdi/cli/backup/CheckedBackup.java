package dev.memdi.cli.backup;

import dev.memdi.api.ByteSize;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.SizeEstimate;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.command.scan.Glob;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * A backup file that was read to its end without a fault.
 *
 * @param name the source as the user has named it; the file may be a copy
 * @param chosen the keys to restore. The others are hidden
 * @param tallies of these keys, by keyspace
 * @param needLeaders the keyspaces with keys that a leaderless keyspace can't hold
 * @param largestPage in bytes
 */
record CheckedBackup(
    Path file,
    String name,
    Choice chosen,
    BackupReader.Summary summary,
    Map<String, KeyTally> tallies,
    Set<String> needLeaders,
    long largestPage) {
  /**
   * Which keys are restored, and with which TTLs.
   *
   * @param patterns for names in any database; none for all keys, with functions and indexes
   */
  record Choice(List<Glob> patterns, boolean restartsTtls) {
    Part.Page of(Part.Page page) {
      return patterns.isEmpty() ? page : page.only(this::has);
    }

    private boolean has(Key key) {
      return Database.of(key) != Database.SCRIPTS
          && patterns.stream().anyMatch(pattern -> pattern.matches(Database.name(key)));
    }

    RestoredTtls ttls(Part.Shard shard) {
      return restartsTtls ? RestoredTtls.RESTARTED : RestoredTtls.since(shard.madeAtMillis());
    }

    /** The milliseconds that the TTLs of a shard have lost by now. */
    long age(Part.Shard shard) {
      return restartsTtls ? 0 : System.currentTimeMillis() - shard.madeAtMillis();
    }
  }

  static CheckedBackup check(Path file, String name, Choice chosen, ProgressPrinter progress)
      throws IOException {
    Set<String> needLeaders = new HashSet<>();
    Map<String, KeyTally> tallies = new HashMap<>();
    long[] largest = {0};
    long[] total = {0};
    BackupReader.Summary summary =
        BackupReader.read(
            file,
            name,
            _ -> true,
            (keyspace, shard, whole) -> {
              Part.Page page = chosen.of(whole);
              if (!needLeaders.contains(keyspace) && page.needsLeaders()) {
                needLeaders.add(keyspace);
              }
              KeyTally tally = tallies.computeIfAbsent(keyspace, _ -> new KeyTally());
              long age = chosen.age(shard);
              page.entries().forEach(entry -> tally.add(entry, page.collections(), age));
              long bytes = whole.entries().stream().mapToLong(SizeEstimate::of).sum();
              largest[0] = Math.max(largest[0], bytes);
              total[0] += bytes;
              progress.update(
                  "%s: checking; %s in total so far".formatted(name, ByteSize.text(total[0])));
            });
    return new CheckedBackup(file, name, chosen, summary, tallies, needLeaders, largest[0]);
  }

  KeyTally tallyOf(String keyspace) {
    return tallies.getOrDefault(keyspace, new KeyTally());
  }

  List<BackupReader.ShardSummary> shardsOf(String keyspace) {
    return summary.shards().stream()
        .filter(it -> summary.header().keyspaceOf(it.shard().number()).equals(keyspace))
        .toList();
  }

  void readKeyspace(String keyspace, BackupReader.Visitor visitor) throws IOException {
    read(shard -> summary.header().keyspaceOf(shard).equals(keyspace), visitor);
  }

  /** Passes the pages of some shards to the visitor. A page may be empty. */
  void read(IntPredicate shards, BackupReader.Visitor visitor) throws IOException {
    BackupReader.Visitor narrowed =
        (keyspace, shard, page) -> visitor.visit(keyspace, shard, chosen.of(page));
    if (!BackupReader.read(file, name, shards, narrowed).equals(summary)) {
      throw new IOException(name + " was replaced during the restore");
    }
  }
}
