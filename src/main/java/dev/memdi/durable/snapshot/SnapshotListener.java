package dev.memdi.durable.snapshot;

import java.time.Duration;

/** Receives events of the snapshot store. */
interface SnapshotListener {
  void progress(SnapshotProgress progress);

  /** A save gives that much to the disk. */
  default void wrote(long bytes) {}

  /** A snapshot has got its final name. */
  default void saved(SnapshotHeader about, long bytes, Duration took) {}

  /** A snapshot is damaged, and an older one is tried instead. */
  void passedOver(SnapshotDamagedException damage);
}
