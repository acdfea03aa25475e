package dev.memdi.search.index;

import dev.memdi.api.Key;
import org.jspecify.annotations.Nullable;

/** What an index keeps on the heap for one version of a key. */
final class IndexedDocument {
  final Key key;
  final @Nullable ValueDigest digest;
  final @Nullable StoredVector[] vectors;
  long revision;

  /** The number of its words. */
  int length;

  /** The occurrences of its most frequent word. */
  int maxFrequency;

  /** Its estimated share of a segment. */
  long bytes;

  /** Its size among the latest documents, which Lucene does not have yet. */
  int recentBytes;

  /** Identifies it in Lucene across merges; -1 while Lucene does not have it. */
  int id = -1;

  /** Null while it is in the buffer of Lucene's writer. */
  @Nullable IndexSegment segment;

  /** Its number within the segment. */
  int number;

  /** Identifies the latest KNN query whose filter it has matched. */
  @Nullable Object matchedBy;

  IndexedDocument(Key key, long revision, @Nullable ValueDigest digest, int vectorFields) {
    this.key = key;
    this.revision = revision;
    this.digest = digest;
    vectors = new StoredVector[vectorFields];
  }

  boolean hasFailed() {
    return digest == null;
  }
}
