package dev.memdi.search.index;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * The segments of an index. Lucene needs about a millisecond to make a change searchable, so the
 * latest documents are searched on the heap, and Lucene gets them in batches.
 */
final class InvertedIndex implements Closeable {
  private static final long RECENT_BYTES = 512 << 10;

  private final Executor merges;
  private final int recentDocuments;
  private final @Nullable Path directory;
  private HeapSegment recent = new HeapSegment();
  private HeapSegment oversized = new HeapSegment();
  private @Nullable SegmentWriter writer;
  private long segmentBytes;
  private long oversizedBytes;

  InvertedIndex(Executor merges, int recentDocuments, @Nullable Path directory) {
    this.merges = merges;
    this.recentDocuments = recentDocuments;
    this.directory = directory;
  }

  void add(AnalyzedDocument content) throws IOException {
    if (content.isOversized) {
      oversized.add(content);
      oversizedBytes += content.document.bytes;
      return;
    }
    recent.add(content);
    segmentBytes += content.document.bytes;
    if (recent.size() >= recentDocuments || recent.heapBytes() >= RECENT_BYTES) {
      if (writer == null) {
        writer = new SegmentWriter(merges, directory);
      }
      writer.add(recent.remaining());
      recent = new HeapSegment();
    }
  }

  void remove(IndexedDocument document) throws IOException {
    if (document.segment != null) {
      document.segment.remove(document.number);
    }
    if (!oversized.equals(document.segment)) {
      segmentBytes -= document.bytes;
      if (writer != null && document.id >= 0) {
        writer.remove(document);
      }
      return;
    }
    oversizedBytes -= document.bytes;
    if (oversized.heapBytes() > oversizedBytes) {
      List<AnalyzedDocument> remaining = oversized.remaining();
      oversized = new HeapSegment();
      remaining.forEach(oversized::add);
    }
  }

  /** Together, these segments have each document once. */
  List<IndexSegment> segments() throws IOException {
    List<IndexSegment> segments = new ArrayList<>(List.of(recent, oversized));
    if (writer != null) {
      segments.addAll(writer.segments());
    }
    segments.removeIf(segment -> segment.removed() == segment.size());
    return segments;
  }

  long bytes() {
    long buffers = Math.min(4 * segmentBytes, (RECENT_BYTES + SegmentWriter.BUFFER_BYTES) / 2);
    return buffers + oversizedBytes + (directory == null ? segmentBytes : 0);
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(writer);
  }
}
