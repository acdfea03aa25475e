package dev.memdi.cli.backup;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.Revision;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import java.io.IOException;
import java.io.PrintWriter;

/** Lets the revisions of a cluster go on above those of a backup, so that fences keep growing. */
final class RestoredRevisions {
  private RestoredRevisions() {}

  /** Only warns if the cluster refuses: earlier releases can't do it, and still take the keys. */
  static void raise(NodeClient node, BackupReader.Summary backup, Retry retry, PrintWriter err)
      throws IOException, InterruptedException {
    for (Part.Keyspace keyspace :
        KeyspaceList.read(node).headMap(Keyspaces.FIRST_LEADERLESS).values()) {
      String name = keyspace.name();
      if (!backup.header().names().contains(name)) {
        continue;
      }
      String target = "/revisions?timeout=15s&keyspace=" + name + "&above=" + floor(backup, name);
      try {
        retry.run(() -> node.send("POST", target, ""));
      } catch (NodeClient.RefusedException e) {
        if (e.isPassing()) {
          throw e;
        }
        err.printf(
            "memdi: warning: revisions and fences of keyspace %s may be lower than before the backup: %s%n",
            name, e.getMessage());
      }
    }
  }

  /**
   * The highest revision of all shards, since keys may belong to other shards now. The time of the
   * backup also covers the writes that followed it under the same leaders.
   */
  private static long floor(BackupReader.Summary backup, String keyspace) {
    return backup.shards().stream()
        .map(BackupReader.ShardSummary::shard)
        .filter(shard -> backup.header().keyspaceOf(shard.number()).equals(keyspace))
        .mapToLong(
            shard -> Math.max(shard.revision(), Revision.floorAt(shard.madeAtMillis()).index()))
        .max()
        .orElse(0);
  }
}
