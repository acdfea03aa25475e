package dev.memdi.routing;

import java.util.ArrayList;
import java.util.List;

/**
 * The snapshots of one generation that this node's clients are reading. A retired generation is
 * dropped only after them. Thread-safe.
 */
final class OpenDownloads {
  private final List<ShardCopy> copies = new ArrayList<>();

  synchronized List<ShardCopy> add(List<ShardCopy> opened) {
    copies.removeIf(SnapshotDownload::hasEnded);
    copies.addAll(opened);
    return opened;
  }

  ShardCopy.Opening add(ShardCopy.Opening opening) {
    if (opening instanceof ShardCopy.Opening.Opened(ShardCopy copy)) {
      add(List.of(copy));
    }
    return opening;
  }

  synchronized boolean isEmpty() {
    return copies.stream().allMatch(SnapshotDownload::hasEnded);
  }
}
