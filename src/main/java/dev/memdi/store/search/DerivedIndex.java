package dev.memdi.store.search;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.engine.EngineException;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.SourceDocument;
import dev.memdi.search.aggregate.DocumentFilter;
import dev.memdi.search.index.ShardIndex;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Brings a {@link ShardIndex} up to a view of the table, one key at a time. */
final class DerivedIndex {
  private static final int BYTES_PER_TIMED_DOCUMENT = 110; // besides its key

  /** Clients take a progress of 1 for the end of the build. */
  private static final double MAX_PROGRESS = 0.99;

  private record TimedDocument(long deadline, Key key) {}

  final ShardIndex index;
  final DocumentReader reader;
  private final DocumentFilter filter;
  private final IndexHost host;

  /** A field disappears at its deadline, which may be before the log removes it. */
  private final NavigableSet<TimedDocument> byDeadline =
      new TreeSet<>(
          Comparator.comparingLong(TimedDocument::deadline).thenComparing(TimedDocument::key));

  private final Map<Key, TimedDocument> timed = new HashMap<>();
  private long timedBytes;
  private @Nullable Reconciliation reconciliation;

  DerivedIndex(IndexHost host, ParsedIndex parsed) {
    this.host = host;
    this.reader = parsed.reader();
    this.filter = new DocumentFilter(parsed.definition(), reader);
    this.index = host.factory().open(parsed.definition(), host.generation().shards());
  }

  boolean isBehind(IndexUpdate update) {
    return reconciliation != null
        || update.hasChanges()
        || (!byDeadline.isEmpty() && byDeadline.first().deadline <= update.view().stamp());
  }

  boolean isReconciling() {
    return reconciliation != null;
  }

  /** Indexes at most two keys. The index must be behind the update. */
  void step(IndexUpdate update) {
    DocumentView view = update.view();
    Reconciliation running = reconciliation;
    Key continued = update.takeContinued();
    if (continued != null) {
      index.forgetErrorOf(continued);
      refresh(continued, view, true);
    } else if (running != null) {
      Key key = running.next(view);
      if (key != null) {
        refresh(key, view, false);
      }
      if (update.dirtyKeys() > 0) { // evicted keys must free their memory also during a build
        refresh(update.takeDirty(), view, false);
      }
      reconciliation = running.isDone() ? null : running;
    } else if (update.takeAllDirty()) {
      host.rules().reconciling(host.node(), host.shard());
      reconciliation = new Reconciliation(index, view, host.rules().keysPerSlice());
    } else if (update.hasChanges()) {
      refresh(update.takeDirty(), view, false);
    } else {
      refresh(byDeadline.first().key, view, true);
    }
  }

  /** Frees the memory of some expired documents, which searches already skip. */
  void sweep() {
    Key key = index.firstExpired();
    for (int left = host.rules().keysPerSlice(); left > 0 && key != null; left--) {
      index.remove(key);
      schedule(key, StoredValue.NO_DEADLINE);
      key = index.firstExpired();
    }
  }

  private void refresh(Key key, DocumentView view, boolean keptRevision) {
    StoredValue stored = view.get(key);
    if (stored == null) {
      index.remove(key);
      schedule(key, StoredValue.NO_DEADLINE);
    } else if (keptRevision || stored.revision() != index.revision(key)) {
      try (var permit = new LargeDocumentPermit()) {
        put(key, stored, view, permit);
      }
      long none = StoredValue.NO_DEADLINE;
      long ofField = host.rules().followsFieldExpiry() ? view.nextFieldDeadline(stored) : none;
      long ofFields = host.rules().followsFieldExpiry() ? stored.endOfFields() : none;
      long ofKey = Math.min(ofFields, host.rules().followsExpiry() ? stored.deadline() : none);
      index.setDeadline(key, ofKey == none ? OptionalLong.empty() : OptionalLong.of(ofKey));
      schedule(key, ofField < ofKey ? ofField : none);
    }
  }

  private void put(Key key, StoredValue stored, DocumentView view, LargeDocumentPermit permit) {
    List<IndexedValue> values;
    try {
      SourceDocument source = view.source(stored, permit::reading);
      source = mayLackPieces(key, stored) ? SourceDocument.json(source.text()) : source;
      values = filter.admits(key, source) ? reader.values(source) : null;
    } catch (EngineException e) {
      throw e; // the document may be sound, so leaving it out would make results wrong
    } catch (RuntimeException e) { // a bad value, or a damaged document from a restore
      index.putFailed(key, stored.revision(), String.valueOf(e.getMessage()));
      return;
    }
    if (values == null) {
      index.putFiltered(key, stored.revision());
    } else {
      index.put(key, stored.revision(), values);
    }
  }

  /**
   * A restore writes a large document in pages. So a new one is read whole, which fails until it is
   * complete. After that, only the pieces with its fields are read.
   */
  private boolean mayLackPieces(Key key, StoredValue stored) {
    long created = stored.number() >>> Elements.COUNT_BITS;
    return stored.type() == CollectionType.JSON && !index.hasSince(key, created);
  }

  /** Reads an indexed document again, from the view that the index equals. */
  List<IndexedValue> values(Key key, DocumentView view) {
    try (var permit = new LargeDocumentPermit()) {
      return reader.values(view.source(Objects.requireNonNull(view.get(key)), permit::reading));
    }
  }

  private void schedule(Key key, long deadline) {
    TimedDocument before = timed.remove(key);
    if (before != null) {
      byDeadline.remove(before);
      timedBytes -= BYTES_PER_TIMED_DOCUMENT + key.bytes().length();
    }
    if (deadline != StoredValue.NO_DEADLINE) {
      TimedDocument document = new TimedDocument(deadline, key);
      timed.put(key, document);
      byDeadline.add(document);
      timedBytes += BYTES_PER_TIMED_DOCUMENT + key.bytes().length();
    }
  }

  /** How far it has caught up with an update that it is behind. */
  double progress(IndexUpdate update) {
    return Math.min(
        MAX_PROGRESS,
        reconciliation == null
            ? keys() / (keys() + update.dirtyKeys() + 1.0)
            : reconciliation.progress());
  }

  long keys() {
    return index.keys().size();
  }

  /** Whether {@link #bytesWith} has a sample of the documents, and their number. */
  boolean hasEstimate() {
    return keys() > 0 && (reconciliation == null || reconciliation.hasCounted());
  }

  /** Estimates its size when it has caught up with at least that many documents. */
  long bytesWith(long documents) {
    long all = Math.max(documents, reconciliation == null ? 0 : reconciliation.documents());
    return bytesAt(all <= keys() || keys() == 0 ? 1 : (double) all / keys());
  }

  long bytes() {
    return bytesAt(1);
  }

  private long bytesAt(double factor) {
    return index.bytesAt(factor) + filter.bytes() + (long) (factor * timedBytes);
  }
}
