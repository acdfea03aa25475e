package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.jdk.Digests;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.SearchException;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * The index of one definition over one shard, for one thread at a time. A search sees all earlier
 * changes.
 *
 * <p>A {@link SearchException} fails only its query. After any other exception, close the index.
 */
public final class ShardIndex implements AutoCloseable {
  private static final int DOCUMENT_BYTES = 210 + ExpansionCache.BYTES_PER_DOCUMENT;

  /** The lists and tables that the first document fills only in part. */
  public static final int FIRST_DOCUMENT_BYTES = 500;

  // Lucene would warn that the Vector API is off. The field keeps the logger, and so its level.
  private static final Logger LUCENE_LOG =
      Logger.getLogger("org.apache.lucene.internal.vectorization");

  static {
    LUCENE_LOG.setLevel(Level.SEVERE);
  }

  private final IndexDefinition definition;
  private final @Nullable Path directory;
  private final NavigableMap<Key, IndexedDocument> documents = new TreeMap<>();
  private final Map<Integer, VectorIndex> vectors = new TreeMap<>();
  private final InvertedIndex inverted;
  private final MessageDigest digest = Digests.sha256();
  private final DocumentDeadlines deadlines = new DocumentDeadlines();
  private long documentBytes;
  private long length;
  private long leftOut;
  private long failures;
  private String lastError = "";
  private Bytes lastErrorKey = Bytes.EMPTY;

  ShardIndex(
      IndexDefinition definition,
      Executor merges,
      int recentDocuments,
      int shards,
      @Nullable Path directory) {
    this.definition = definition;
    this.directory = directory;
    inverted = new InvertedIndex(merges, recentDocuments, shards, directory);
    for (IndexField field : definition.fields()) {
      if (field.type() == IndexField.Type.VECTOR) {
        Path file = directory == null ? null : directory.resolve("vectors-" + field.position());
        vectors.put(field.position(), new VectorIndex(field.vector(), vectors.size(), file));
      }
    }
  }

  /** Adds or replaces a document, with one value for each field. Unchanged values cost little. */
  public void put(Key key, long revision, List<IndexedValue> values) {
    var document =
        new IndexedDocument(key, revision, ValueDigest.of(digest, values), vectors.size());
    IndexedDocument old = documents.get(key);
    if (old != null && !old.isExpired() && Objects.equals(old.digest, document.digest)) {
      old.revision = revision;
      return;
    }
    AnalyzedDocument content;
    try {
      content = new AnalyzedDocument(document, definition, values);
    } catch (SearchException e) {
      putFailed(key, revision, String.valueOf(e.getMessage()));
      return;
    }
    documentBytes += DOCUMENT_BYTES + key.bytes().length();
    unchecked(() -> {
      // Added before the old document goes, so that an unchanged vector stays in its graph.
      for (var field : vectors.entrySet()) {
        if (values.get(field.getKey()) instanceof IndexedValue.Vectors(var blobs)) {
          field.getValue().add(document, blobs, digest);
        }
      }
      release(documents.put(key, document));
      inverted.add(content);
    });
    length += document.length;
  }

  /** Leaves a document out of all results, and counts it until it is replaced or removed. */
  public void putFailed(Key key, long revision, String error) {
    leaveOut(key, revision).hasFailed = true;
    failures++;
    lastError = error;
    lastErrorKey = key.bytes();
  }

  /** Leaves a document out of all results, and only remembers its revision. */
  public void putFiltered(Key key, long revision) {
    var _ = leaveOut(key, revision);
  }

  private IndexedDocument leaveOut(Key key, long revision) {
    var document = new IndexedDocument(key, revision, null, 0);
    unchecked(() -> release(documents.put(key, document)));
    documentBytes += DOCUMENT_BYTES + key.bytes().length();
    leftOut++;
    return document;
  }

  /** The key was read before it had all its elements, so an error in it meant nothing. */
  public void forgetErrorOf(Key key) {
    if (lastErrorKey.equals(key.bytes())) {
      lastError = "";
      lastErrorKey = Bytes.EMPTY;
    }
  }

  public void remove(Key key) {
    unchecked(() -> release(documents.remove(key)));
  }

  /** Sets or clears the deadline of a key that was just put. */
  public void setDeadline(Key key, OptionalLong deadline) {
    IndexedDocument document = Objects.requireNonNull(documents.get(key));
    deadlines.remove(document);
    deadline.ifPresent(at -> deadlines.add(document, at));
  }

  /** Hides the documents with a deadline up to then from all results and counts, for good. */
  public void expire(long stamp) {
    deadlines.expire(stamp);
  }

  /** A hidden key that still takes memory, until it is removed. */
  public @Nullable Key firstExpired() {
    IndexedDocument first = deadlines.firstExpired();
    return first == null ? null : first.key;
  }

  long expiredDocuments() {
    return deadlines.expired.documents;
  }

  private void release(@Nullable IndexedDocument document) throws IOException {
    if (document == null) {
      return;
    }
    deadlines.remove(document);
    documentBytes -= DOCUMENT_BYTES + document.key.bytes().length();
    if (document.isLeftOut()) {
      leftOut--;
      failures -= document.hasFailed ? 1 : 0;
      return;
    }
    length -= document.length;
    vectors.values().forEach(field -> field.remove(document));
    inverted.remove(document);
  }

  /** The revision that a key was last put with, or -1. */
  public long revision(Key key) {
    IndexedDocument document = documents.get(key);
    return document == null ? -1 : document.revision;
  }

  /** Whether searches find the key, as it was at that revision or a later one. */
  public boolean hasSince(Key key, long revision) {
    IndexedDocument document = documents.get(key);
    return document != null && !document.isLeftOut() && document.revision >= revision;
  }

  /** A view of all keys, including those of documents that are left out. */
  public NavigableSet<Key> keys() {
    return Collections.unmodifiableNavigableSet(documents.navigableKeySet());
  }

  /**
   * Returns the hits, or this shard's {@link WordCounts} if these must be collected first. {@code
   * values} reads a document again, to sort it by a long text.
   */
  public IndexAnswer.Body search(
      ParsedQuery query,
      IndexRequest.Search request,
      Function<Key, List<IndexedValue>> values,
      long maxBytes,
      BooleanSupplier isLate) {
    return search(query, request, values, new QueryBudget(maxBytes, isLate));
  }

  IndexAnswer.Body search(
      ParsedQuery query,
      IndexRequest.Search request,
      Function<Key, List<IndexedValue>> values,
      QueryBudget budget) {
    try {
      return new QueryExecution(this, inverted.segments(), query, request, values, budget).run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The distinct tags of a field, in ascending order. */
  public IndexAnswer.Tags tagValues(Bytes name, long maxBytes, BooleanSupplier isLate) {
    IndexField field = definition.field(name);
    if (field == null || field.type() != IndexField.Type.TAG) {
      throw new SearchException(field == null ? "No such field" : "Not a tag field");
    }
    var budget = new QueryBudget(maxBytes, isLate);
    SortedSet<Bytes> tags = new TreeSet<>();
    unchecked(() -> {
      for (IndexSegment segment : inverted.segments()) {
        segment.scan(
            TermKind.PLAIN.term(field, Bytes.EMPTY),
            PostingsEnum.FREQS,
            (term, postings) -> {
              budget.spend(1);
              Bytes tag = TermKind.text(term);
              if (segment.hasAny(postings.get()) && tags.add(tag)) {
                budget.reserve(80L + tag.length());
              }
            });
      }
    });
    return new IndexAnswer.Tags(List.copyOf(tags));
  }

  /** Whether graphs lack vectors, or have many removed ones. Searches are then only slower. */
  public boolean needsTidying() {
    return vectors.values().stream().anyMatch(VectorIndex::needsTidying);
  }

  /** Works on the graphs for a few milliseconds, and returns {@link #needsTidying}. */
  public boolean tidy() {
    vectors.values().forEach(field -> unchecked(field::tidy));
    return needsTidying();
  }

  public long documents() {
    return documents.size() - leftOut - expiredDocuments();
  }

  public long failures() {
    return failures - deadlines.expired.failures;
  }

  public String lastError() {
    return lastError;
  }

  public Bytes lastErrorKey() {
    return lastErrorKey;
  }

  /**
   * Estimates the heap with that many times the current documents, with an allowance for removed
   * ones. A measured size would fall only at the next merge, and eviction would delete keys until
   * then.
   */
  public long bytesAt(double factor) {
    long ofVectors = vectors.values().stream().mapToLong(VectorIndex::bytes).sum();
    return (documents.isEmpty() ? 0 : FIRST_DOCUMENT_BYTES)
        + (long) (factor * (documentBytes + ofVectors + deadlines.bytes()))
        + inverted.bytesAt(factor);
  }

  @Override
  public void close() {
    List<Closeable> parts = new ArrayList<>(vectors.values());
    parts.add(inverted);
    if (directory != null) {
      parts.add(() -> IOUtils.rm(directory));
    }
    IOUtils.closeWhileHandlingException(parts);
  }

  IndexDefinition definition() {
    return definition;
  }

  /** The number of words in all documents. */
  long length() {
    return length - deadlines.expired.length;
  }

  NavigableMap<Key, IndexedDocument> byKey() {
    return documents;
  }

  VectorIndex vectors(IndexField field) {
    return Objects.requireNonNull(vectors.get(field.position()));
  }

  private static void unchecked(IORunnable action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
