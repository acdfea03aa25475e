package dev.memdi.search.index;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * The segments of an index. Lucene needs about a millisecond to make a change searchable, so the
 * latest documents are searched on the heap, and Lucene gets them in batches.
 */
final class InvertedIndex implements Closeable {
  private static final long MAX_RECENT_BYTES = 512 << 10;

  /** The mean size of the buffers of one index on a node, which its shards there share. */
  private static final long BUFFER_BYTES = 1280 << 10;

  /** A writer takes about half as much, so it would save nothing for fewer documents. */
  private static final long MIN_BUFFER_BYTES = 160 << 10;

  private final Executor merges;
  private final int recentDocuments;
  private final IntSupplier shards;
  private final @Nullable Path directory;
  private HeapSegment recent = new HeapSegment();
  private HeapSegment oversized = new HeapSegment();
  private @Nullable SegmentWriter writer;
  private long segmentBytes;
  private long oversizedBytes;

  InvertedIndex(
      Executor merges, int recentDocuments, IntSupplier shards, @Nullable Path directory) {
    this.shards = shards;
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
    long buffers = buffers(segmentBytes);
    if (recent.size() >= recentDocuments
        || recent.heapBytes()
            >= Math.max(MIN_BUFFER_BYTES, buffers * MAX_RECENT_BYTES / BUFFER_BYTES)) {
      if (writer == null) {
        writer = new SegmentWriter(merges, directory);
      }
      writer.add(recent.remaining(), 2 * buffers - MAX_RECENT_BYTES);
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
        writer.remove(document, buffers(segmentBytes) * 4 / 5);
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

  /** A large shard gets more than its share, since small batches would slow its build. */
  private long buffers(long content) {
    long share = Math.max(MIN_BUFFER_BYTES, BUFFER_BYTES / shards.getAsInt());
    return Math.clamp(content / 8, share, BUFFER_BYTES);
  }

  /** Its heap with that many times the documents. */
  long bytesAt(double factor) {
    long content = (long) (factor * segmentBytes);
    return Math.min(4 * content, buffers(content))
        + (long) (factor * oversizedBytes)
        + (directory == null ? content : 0);
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(writer);
  }
}
