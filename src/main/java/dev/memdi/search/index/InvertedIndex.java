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
  private static final long MAX_RECENT_BYTES = 512 << 10;

  /**
   * The mean size of the buffers of a small index. The shards of its keyspace divide it, so a
   * resharding to eight does not enlarge it, and a node with half of them has half of it.
   */
  private static final long SHARED_BUFFER_BYTES = 512 << 10;

  private static final long MAX_BUFFER_BYTES = 1280 << 10;
  private static final long WRITER_BYTES = 32 << 10;

  /** A writer would save nothing for fewer documents. */
  private static final long MIN_BUFFER_BYTES = 2 * WRITER_BYTES;

  private final Executor merges;
  private final int recentDocuments;
  private final long minBuffers;
  private final @Nullable Path directory;
  private HeapSegment recent = new HeapSegment();
  private HeapSegment oversized = new HeapSegment();
  private @Nullable SegmentWriter writer;
  private long segmentBytes;
  private long oversizedBytes;
  private long bytesIfRecent; // of all documents in segments

  InvertedIndex(Executor merges, int recentDocuments, int shards, @Nullable Path directory) {
    this.minBuffers = Math.max(MIN_BUFFER_BYTES, SHARED_BUFFER_BYTES / shards);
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
    content.document.recentBytes = Math.clamp(content.heapBytes, 0, Integer.MAX_VALUE);
    bytesIfRecent += content.document.recentBytes;
    if (recent.size() >= recentDocuments
        || recent.heapBytes() >= Math.min(MAX_RECENT_BYTES, buffers(segmentBytes) * 5 / 8)) {
      if (writer == null) {
        writer = new SegmentWriter(merges, directory);
      }
      writer.add(recent.remaining(), buffers(segmentBytes) - MIN_BUFFER_BYTES);
      recent = new HeapSegment();
    }
  }

  void remove(IndexedDocument document) throws IOException {
    if (document.segment != null) {
      document.segment.remove(document.number);
    }
    if (!oversized.equals(document.segment)) {
      segmentBytes -= document.bytes;
      bytesIfRecent -= document.recentBytes;
      if (writer != null && document.id >= 0) {
        writer.remove(document, Math.min(bytesIfRecent, buffers(segmentBytes) * 4 / 5));
        if (writer.isEmpty()) {
          writer.close();
          writer = null;
        }
      }
      // Otherwise a small index whose documents change would grow like a large one.
      if (recent.heapBytes() > bytesIfRecent * 5 / 4) {
        recent = recent.compacted();
      }
      return;
    }
    oversizedBytes -= document.bytes;
    if (oversized.heapBytes() > oversizedBytes) {
      oversized = oversized.compacted();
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

  /** A large shard gets more than its share, since small batches would slow its build. */
  private long buffers(long content) {
    return Math.clamp(content / 8, minBuffers, MAX_BUFFER_BYTES);
  }

  /** Its heap with that many times the documents. */
  long bytesAt(double factor) {
    long content = (long) (factor * segmentBytes);
    long ifRecent = (long) (factor * bytesIfRecent);
    return Math.clamp(ifRecent, writer == null ? 0 : WRITER_BYTES, buffers(content))
        + (long) (factor * oversizedBytes)
        + (directory == null ? content : 0);
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(writer);
  }
}
