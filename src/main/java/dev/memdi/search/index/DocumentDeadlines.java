package dev.memdi.search.index;

import java.util.Comparator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Hides all documents with one deadline in one step, and keeps the sums of the hidden ones. */
final class DocumentDeadlines {
  private static final int DOCUMENT_BYTES = 40;
  private static final int COHORT_BYTES = 110;

  /** The sums of the documents that share a deadline. */
  static final class Cohort {
    long deadline;
    boolean isExpired;
    int keys;
    int documents;
    int failures;
    long length;

    private void add(IndexedDocument document, int sign) {
      keys += sign;
      documents += document.isLeftOut() ? 0 : sign;
      failures += document.hasFailed ? sign : 0;
      length += (long) sign * document.length;
    }
  }

  final Cohort expired = new Cohort();
  private final NavigableMap<Long, Cohort> coming = new TreeMap<>();
  private final NavigableSet<IndexedDocument> timed =
      new TreeSet<>(
          Comparator.<IndexedDocument>comparingLong(
                  document -> Objects.requireNonNull(document.cohort).deadline)
              .thenComparing(document -> document.key));

  void add(IndexedDocument document, long deadline) {
    Cohort cohort = coming.computeIfAbsent(deadline, _ -> new Cohort());
    cohort.deadline = deadline;
    cohort.add(document, 1);
    document.cohort = cohort;
    timed.add(document);
  }

  void remove(IndexedDocument document) {
    Cohort cohort = document.cohort;
    if (cohort != null) {
      timed.remove(document);
      document.cohort = null;
      (cohort.isExpired ? expired : cohort).add(document, -1);
      if (cohort.keys == 0) {
        coming.remove(cohort.deadline);
      }
    }
  }

  void expire(long stamp) {
    while (!coming.isEmpty() && coming.firstKey() <= stamp) {
      Cohort due = coming.pollFirstEntry().getValue();
      due.isExpired = true;
      expired.keys += due.keys;
      expired.documents += due.documents;
      expired.failures += due.failures;
      expired.length += due.length;
    }
  }

  @Nullable IndexedDocument firstExpired() {
    return expired.keys == 0 ? null : timed.first();
  }

  long bytes() {
    return (long) DOCUMENT_BYTES * timed.size() + (long) COHORT_BYTES * coming.size();
  }
}
