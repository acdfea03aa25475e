package dev.memdi.statistics;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.jdk.Digests;

/**
 * A key in a {@link LoadSample}. Of a long name it has only the start.
 *
 * @param omitted the number of bytes behind {@code start}
 * @param checksum of these bytes, which tells names with the same start apart
 */
public record SampledKey(String keyspace, int database, Bytes start, int omitted, int checksum) {
  private static final int MAX_BYTES = 256;

  static SampledKey of(String keyspace, Key key) {
    byte[] name = Database.name(key).array();
    int kept = Math.min(name.length, MAX_BYTES);
    int omitted = name.length - kept;
    int checksum = Digests.crc32c(name, kept, omitted);
    return new SampledKey(
        keyspace, Database.of(key), Bytes.copyOf(name, 0, kept), omitted, checksum);
  }

  /** The name for people. */
  public Bytes shown() {
    return omitted == 0 ? start : start.concat(Bytes.utf8("... (" + omitted + " more bytes)"));
  }
}
