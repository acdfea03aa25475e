package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file of the journal and its contents. Owned by the writer. Readers use its {@link Source},
 * which stays open until they have released it.
 */
final class Segment {
  private final SegmentHeader header;
  private final List<Source> retired = new ArrayList<>();
  private Source source;
  private @Nullable SegmentIndex live;
  private Map<String, Footer.Summary> sealed = Map.of();
  private long dataEnd;
  private int readers;
  private boolean damaged;
  private boolean gone;

  /** Creates a segment without an index on disk. */
  Segment(SegmentHeader header, Source source, SegmentIndex live, long dataEnd) {
    this.header = header;
    this.source = source;
    this.live = live;
    this.dataEnd = dataEnd;
  }

  /** Creates a sealed segment. */
  Segment(SegmentHeader header, Source source, Footer footer) {
    this.header = header;
    this.source = source;
    this.sealed = footer.summaries();
    this.dataEnd = footer.dataEnd();
  }

  long number() {
    return header.number();
  }

  long salt() {
    return header.salt();
  }

  Source source() {
    return source;
  }

  /** Where its records end. */
  long dataEnd() {
    return dataEnd;
  }

  void dataEnd(long end) {
    dataEnd = end;
  }

  /** The full index in memory; null once the segment is sealed. */
  @Nullable SegmentIndex live() {
    return live;
  }

  /** Replaces the full index in memory by its summary. */
  void seal(Footer footer) {
    sealed = footer.summaries();
    dataEnd = footer.dataEnd();
    live = null;
  }

  /**
   * Whether some of its records are unreadable. Such a segment is never deleted and never
   * compressed.
   */
  boolean isDamaged() {
    return damaged;
  }

  void setDamaged() {
    damaged = true;
  }

  Set<String> ids() {
    return live == null ? sealed.keySet() : live.runs().keySet();
  }

  Footer.@Nullable Summary summary(String id) {
    if (live == null) {
      return sealed.get(id);
    }
    SegmentIndex.Run run = live.run(id);
    return run == null ? null : run.summary(Footer.Summary.Block.NONE);
  }

  void retain() {
    readers++;
  }

  void release() throws IOException {
    readers--;
    closeWhatNobodyReads();
  }

  /** Replaces its source by another with the same bytes. */
  void replace(Source other) throws IOException {
    retired.add(source);
    source = other;
    closeWhatNobodyReads();
  }

  void close() throws IOException {
    gone = true;
    closeWhatNobodyReads();
  }

  private void closeWhatNobodyReads() throws IOException {
    if (readers > 0) {
      return;
    }
    for (Source old : retired) {
      old.close();
    }
    retired.clear();
    if (gone) {
      source.close();
    }
  }
}
