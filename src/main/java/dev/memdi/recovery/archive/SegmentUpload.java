package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Stores a segment under its number, which only one archiver can get. */
public final class SegmentUpload {
  private SegmentUpload() {}

  /**
   * May be retried after any failure.
   *
   * @throws ArchiveStore.ExistsException if the number has another segment
   */
  public static void store(ArchiveStore store, String keyspace, long number, Bytes segment)
      throws IOException {
    String name = ObjectNames.segment(keyspace, number);
    try {
      store.create(name, segment);
    } catch (ArchiveStore.ExistsException e) {
      try (InputStream stored = store.read(name)) { // an earlier attempt may have lost its answer
        if (!Arrays.equals(stored.readNBytes(segment.length() + 1), segment.array())) {
          throw e;
        }
      }
    }
  }
}
