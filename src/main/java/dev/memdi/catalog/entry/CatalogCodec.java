package dev.memdi.catalog.entry;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.CheckedRecords;
import dev.memdi.api.codec.MalformedBytesException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes a whole catalog as one record with a checksum.
 *
 * <pre>
 *   record of kind 1 = epoch | number of entries | entry …
 *   entry = revision | key | value
 * </pre>
 */
public final class CatalogCodec {
  private static final int FORMAT = 1;

  private CatalogCodec() {}

  public static Bytes encode(ClusterCatalog catalog) {
    ByteWriter out = new ByteWriter();
    out.putVarint(catalog.epoch());
    out.putVarint(catalog.entries().size());
    for (Map.Entry<Key, ClusterCatalog.Stored> entry : catalog.entries().entrySet()) {
      out.putVarint(entry.getValue().revision().index());
      out.putBytes(entry.getKey().bytes());
      out.putBytes(entry.getValue().entry().toBytes());
    }
    return CheckedRecords.encode(0, FORMAT, out.toBytes());
  }

  /**
   * Decodes what {@link #encode} returned.
   *
   * @throws IOException if it is damaged, or was written by a later version
   */
  public static ClusterCatalog decode(Bytes content) throws IOException {
    try {
      CheckedRecords.One record =
          new CheckedRecords.Reader(new ByteArrayInputStream(content.array())).next();
      if (record.kind() != FORMAT) {
        throw new IOException("it has format %d, not %d".formatted(record.kind(), FORMAT));
      }
      ByteReader in = new ByteReader(record.payload());
      long epoch = in.takeVarint();
      int count = in.takeCount("entries");
      TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
      for (int i = 0; i < count; i++) {
        Revision revision = new Revision(in.takeVarint());
        Key key = new Key(in.takeBytes());
        entries.put(key, new ClusterCatalog.Stored(CatalogEntry.parse(in.takeBytes()), revision));
      }
      in.expectEnd();
      return new ClusterCatalog(epoch, entries);
    } catch (MalformedBytesException | IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
