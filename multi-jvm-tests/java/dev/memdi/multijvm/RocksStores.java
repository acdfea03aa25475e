package dev.memdi.multijvm;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The files of RocksDB in the data directories of nodes. */
final class RocksStores {
  /** The value of {@code memdi.keyspaces} that puts the default keyspace into RocksDB. */
  static final String KEYSPACES = "[{name=default,engine=rocksdb}]";

  /** So few that a test sees many flushes. */
  static final int ENTRIES_PER_FLUSH = 60;

  private RocksStores() {}

  /** The files that hold a node's rows. */
  static List<Path> tables(Node node) {
    // a walk fails if a file is deleted meanwhile
    return Await.success(
        "the files of " + node,
        () -> {
          try (Stream<Path> all = Files.walk(node.data())) {
            return all.filter(path -> path.toString().endsWith(".sst")).toList();
          }
        });
  }

  /** Lets the clients write until each of these nodes has two new files of rows for each shard. */
  static void awaitFlushes(HttpClients clients, List<Node> nodes, int shards) {
    List<Path> before = nodes.stream().flatMap(node -> tables(node).stream()).toList();
    Set<Path> added = new HashSet<>();
    for (Node node : nodes) {
      Await.until(
          "flushes at " + node,
          () -> {
            clients.hurry();
            tables(node).stream().filter(table -> !before.contains(table)).forEach(added::add);
            List<Path> stores =
                added.stream()
                    .filter(table -> table.startsWith(node.data()))
                    .map(Path::getParent)
                    .toList();
            long flushed =
                stores.stream()
                    .distinct()
                    .filter(store -> stores.indexOf(store) != stores.lastIndexOf(store))
                    .count();
            return Await.unless(flushed >= shards, "new files: " + added);
          });
    }
  }

  /**
   * Flips some bits in the middle of a file and here and there before it, since a compaction may
   * have put other keys there.
   */
  static void damage(Path table) throws IOException {
    byte[] bytes = Files.readAllBytes(table);
    for (int from = bytes.length / 2; from > 0; from -= 128 << 10) {
      for (int at = from; at < from + 16; at++) {
        bytes[at] ^= 0x55;
      }
    }
    Files.write(table, bytes);
  }
}
