package dev.memdi.search.index;

import dev.memdi.api.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What an index keeps on the heap for one version of a key. */
final class IndexedDocument {
  static final StoredVector[] NO_VECTORS = {};

  final Key key;
  final @Nullable ValueDigest digest;

  /** Its distinct vectors in each vector field. */
  final StoredVector[][] vectors;

  long revision;

  /** The number of its words. */
  int length;

  /** The sum of the weights of its words' fields. */
  float weightedLength;

  /** The factor of its score. */
  double score;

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

  /** Whether it is left out because it can't be indexed, and not by the index's filter. */
  boolean hasFailed;

  /** Null without a deadline. */
  DocumentDeadlines.@Nullable Cohort cohort;

  IndexedDocument(Key key, long revision, @Nullable ValueDigest digest, int vectorFields) {
    this.key = key;
    this.revision = revision;
    this.digest = digest;
    vectors = new StoredVector[vectorFields][];
    Arrays.fill(vectors, NO_VECTORS);
  }

  boolean isExpired() {
    return cohort != null && cohort.isExpired;
  }

  boolean isLeftOut() {
    return digest == null;
  }
}
