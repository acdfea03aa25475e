package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexedValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/** Identifies values without keeping them: 128 bits of their SHA-256. */
record ValueDigest(long high, long low) {
  static ValueDigest of(MessageDigest digest, List<IndexedValue> values) {
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    for (IndexedValue value : values) {
      List<Bytes> parts = new ArrayList<>();
      switch (value) {
        case IndexedValue.Absent _ -> digest.update(length.putInt(0, -1).array());
        case IndexedValue.Tags tags -> {
          parts.addAll(tags.tags());
          parts.add(tags.sortKey());
        }
        case IndexedValue.Texts texts -> parts.addAll(texts.texts());
        case IndexedValue.Numbers _, IndexedValue.Points _ ->
            parts.add(AnalyzedDocument.packed(value));
        case IndexedValue.Vectors vectors -> parts.addAll(vectors.blobs());
        case IndexedValue.Traits traits -> parts.add(Bytes.utf8(traits.toString()));
      }
      digest.update(length.putInt(0, parts.size()).array());
      for (Bytes part : parts) {
        digest.update(length.putInt(0, part.length()).array());
        digest.update(part.array());
      }
    }
    ByteBuffer sum = ByteBuffer.wrap(digest.digest());
    return new ValueDigest(sum.getLong(), sum.getLong());
  }
}
