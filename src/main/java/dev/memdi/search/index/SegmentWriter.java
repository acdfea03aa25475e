package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TieredMergePolicy;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.NoLockFactory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/** Writes and merges Lucene's segments. It never commits, since an index is rebuilt at a start. */
final class SegmentWriter implements Closeable {
  static final String ID = "id";
  static final String TERMS = "terms";
  static final String COLUMN = "column";
  static final String COORDINATE = "coordinate";

  private static final int MAX_SEGMENTS = 48;
  private static final int MAX_COMPOUND_MB = 64;

  /** Below this size, the open segments take more heap than their content, so there are fewer. */
  private static final int SMALL_BYTES = 256 << 10;

  private static final FieldType WITH_POSITIONS = new FieldType();

  static {
    WITH_POSITIONS.setIndexOptions(IndexOptions.DOCS_AND_FREQS_AND_POSITIONS);
    WITH_POSITIONS.setOmitNorms(true);
    WITH_POSITIONS.freeze();
  }

  private final Executor merges;
  private final TieredMergePolicy policy;
  private final IndexWriter writer;
  private final Tokens tokens = new Tokens();
  private final List<@Nullable IndexedDocument> byId = new ArrayList<>();
  private final Deque<Integer> freeIds = new ArrayDeque<>();
  private @Nullable DirectoryReader reader;
  private Map<Object, LuceneSegment> segments = Map.of();
  private boolean hasAdded;
  private long bytes;
  private long removedBytes;
  private volatile boolean hasMerged;
  private volatile @Nullable Exception mergeFailure;

  SegmentWriter(Executor merges, @Nullable Path path) throws IOException {
    this.merges = merges;
    // A merge needs room for a copy of its segments, so those on the heap stay small.
    policy =
        new TieredMergePolicy()
            .setMaxMergedSegmentMB(path == null ? 64 : 2048)
            .setFloorSegmentMB(0.25)
            .setDeletesPctAllowed(30);
    // Each file is one mapping, and Linux allows a process 65,530 of them.
    policy.setNoCFSRatio(path == null ? 0 : 1);
    policy.setMaxCFSSegmentSizeMB(MAX_COMPOUND_MB);
    var config =
        new IndexWriterConfig()
            .setMergePolicy(policy)
            .setMergeScheduler(new Merges())
            .setMaxFullFlushMergeWaitMillis(0)
            .setUseCompoundFile(path != null)
            .setCommitOnClose(false);
    Directory directory =
        path == null ? new ByteBuffersDirectory() : new MMapDirectory(path, NoLockFactory.INSTANCE);
    writer = new IndexWriter(directory, config);
  }

  void add(List<AnalyzedDocument> batch, long maxBuffered) throws IOException {
    for (AnalyzedDocument content : batch) {
      IndexedDocument document = content.document;
      if (freeIds.isEmpty()) {
        freeIds.push(byId.size());
        byId.add(null);
      }
      document.id = freeIds.pop();
      document.segment = null;
      byId.set(document.id, document);
      bytes += document.bytes;
      writer.addDocument(fields(content));
    }
    hasAdded = true;
    policy.setSegmentsPerTier(bytes < SMALL_BYTES ? 2 : 4);
    if (writer.ramBytesUsed() > maxBuffered) {
      reopen();
    }
  }

  /** Frees a document's space in time. Searches already skip it, so they need no new reader. */
  void remove(IndexedDocument document, long maxRemovedBytes) throws IOException {
    writer.deleteDocuments(new Term(ID, idTerm(document)));
    byId.set(document.id, null);
    freeIds.push(document.id);
    bytes -= document.bytes;
    removedBytes += document.bytes;
    if (removedBytes > Math.max(bytes / 8, maxRemovedBytes)) {
      reopen();
    }
  }

  boolean isEmpty() {
    return freeIds.size() == byId.size();
  }

  Collection<LuceneSegment> segments() throws IOException {
    if (hasAdded || hasMerged) {
      reopen();
    }
    return segments.values();
  }

  private void reopen() throws IOException {
    if (mergeFailure != null) {
      throw new IOException("a merge of segments failed: " + mergeFailure, mergeFailure);
    }
    hasAdded = false;
    hasMerged = false;
    removedBytes = 0;
    DirectoryReader old = reader;
    DirectoryReader opened = DirectoryReader.open(writer);
    reader = opened;
    IOUtils.close(old);
    Map<Object, LuceneSegment> current = new LinkedHashMap<>();
    for (LeafReaderContext leaf : opened.leaves()) {
      Object files = leaf.reader().getCoreCacheHelper().getKey();
      LuceneSegment known = segments.get(files);
      current.put(
          files,
          known == null ? new LuceneSegment(leaf.reader(), byId) : known.reopened(leaf.reader()));
    }
    segments = current;
  }

  private List<Field> fields(AnalyzedDocument content) {
    List<Field> fields = new ArrayList<>();
    fields.add(new StringField(ID, idTerm(content.document), Field.Store.NO));
    fields.add(new NumericDocValuesField(ID, content.document.id));
    fields.add(new Field(TERMS, tokens.of(content), WITH_POSITIONS));
    for (AnalyzedDocument.Coordinate coordinate : content.coordinates) {
      fields.add(new DoublePoint(COORDINATE + coordinate.field(), coordinate.value()));
    }
    for (int i = 0; i < content.columns.length; i++) {
      Bytes value = content.columns[i];
      if (value != null) {
        fields.add(new BinaryDocValuesField(COLUMN + i, new BytesRef(value.array())));
      }
    }
    return fields;
  }

  private static BytesRef idTerm(IndexedDocument document) {
    return new BytesRef(ByteBuffer.allocate(Integer.BYTES).putInt(document.id).array());
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(reader, writer, writer.getDirectory());
  }

  private final class Merges extends MergeScheduler {
    @Override
    public void merge(MergeSource source, MergeTrigger trigger) {
      if (segments.size() > MAX_SEGMENTS) {
        run(source); // the shared thread is behind, so indexing must slow down
      } else if (source.hasPendingMerges()) {
        merges.execute(() -> run(source));
      }
    }

    private void run(MergeSource source) {
      try {
        for (var merge = source.getNextMerge(); merge != null; merge = source.getNextMerge()) {
          source.merge(merge);
          hasMerged = true;
        }
      } catch (IOException | RuntimeException e) {
        mergeFailure = e;
        hasMerged = true;
      }
    }

    @Override
    public void close() {}
  }

  private static final class Tokens extends TokenStream {
    private final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
    private final PositionIncrementAttribute step = addAttribute(PositionIncrementAttribute.class);
    private Iterator<AnalyzedDocument.Token> rest = Collections.emptyIterator();
    private int position;

    Tokens of(AnalyzedDocument content) {
      rest = content.tokens.iterator();
      position = -1;
      return this;
    }

    @Override
    public boolean incrementToken() {
      if (!rest.hasNext()) {
        rest = Collections.emptyIterator(); // releases a large document
        return false;
      }
      AnalyzedDocument.Token token = rest.next();
      term.setBytesRef(token.term());
      step.setPositionIncrement(token.position() - position);
      position = token.position();
      return true;
    }
  }
}
