package dev.memdi.durable.journal;

import dev.memdi.api.jdk.Failures;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.durable.disk.SegmentName;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates, seals and repairs segments, which takes several fsyncs each. */
final class SegmentFiles {
  /** Called when a step has failed. */
  interface Failed {
    void go(Throwable failure);
  }

  /** A step that may fail. */
  interface Step {
    void go() throws IOException;
  }

  /** Continues when a stage is complete, on the thread that owns the state. */
  interface Turns {
    /**
     * Calls {@code next} with the failure, or with null on success. Calls it at once if the stage
     * is complete.
     */
    void after(CompletionStage<Void> stage, Consumer<@Nullable Throwable> next);
  }

  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private final Disk disk;
  private final Turns turns;
  private final LongConsumer writing;
  private final LongSupplier salts;
  private final long segmentBytes;
  private long lastNumber;

  SegmentFiles(
      Disk disk, Turns turns, LongConsumer writing, LongSupplier salts, long segmentBytes) {
    this.disk = disk;
    this.turns = turns;
    this.writing = writing;
    this.salts = salts;
    this.segmentBytes = segmentBytes;
  }

  void lastNumber(long number) {
    lastNumber = Math.max(lastNumber, number);
  }

  /**
   * Creates a segment with space for {@code bytes} bytes of records, and syncs its header and name.
   * After a failure, the next attempt has the same name. The deletion of an unused file may not
   * last, and recovery takes such a file for damage unless it is the last.
   */
  void begin(long bytes, Consumer<ActiveSegment> begun, Failed failed) {
    var header = header();
    String name = SegmentName.plain(header.number());
    long capacity = Math.max(segmentBytes, SegmentHeader.BYTES + bytes);
    writing.accept(capacity);
    DiskFile file;
    try {
      file = disk.create(name, capacity);
    } catch (IOException e) {
      step(_ -> {}, () -> disk.delete(name));
      failed.go(e);
      return;
    }
    Failed clean =
        failure -> {
          discard(file);
          failed.go(failure);
        };
    step(
        clean,
        () -> {
          file.write(header.encode(), 0);
          after(
              file.force(),
              clean,
              () ->
                  after(
                      disk.forceNames(),
                      clean,
                      () -> {
                        lastNumber = header.number();
                        var index = new SegmentIndex();
                        long start = SegmentHeader.BYTES;
                        var segment = new Segment(header, file, index, start);
                        begun.accept(new ActiveSegment(segment, index, file, capacity, start));
                      }));
        });
  }

  /** Deletes the reserve at the last moment, or a process that fills the disk would take it. */
  void makeSpace(long bytes) throws IOException {
    if (disk.usableBytes() < Math.max(bytes, segmentBytes) + segmentBytes / 4) {
      disk.delete(JournalDirectory.RESERVE);
    }
  }

  private SegmentHeader header() {
    long number = lastNumber + 1;
    // Distinct even if the random numbers repeat, as they do when a journal is opened again.
    return new SegmentHeader(number, salts.getAsLong() + number * SPREAD);
  }

  private void discard(DiskFile file) {
    try (file) {
      disk.delete(file.name());
    } catch (IOException e) {
      // It holds no record: the next attempt or start deletes it.
    }
  }

  /**
   * Seals a segment. Syncs the records, truncates the file behind them, calls {@code forced}, then
   * writes and syncs the index. The index comes last, since the records of a file with an index are
   * not scanned.
   */
  void seal(ActiveSegment active, Step forced, Step next, Failed failed) {
    step(
        failed,
        () -> {
          active.write();
          long end = active.end();
          active.file().truncate(end);
          after(
              active.file().force(),
              failed,
              () -> {
                active.forcedUpTo(end);
                forced.go();
                if (active.segment().isDamaged()) {
                  next.go(); // an index would hide the missing records
                } else {
                  writeFooter(active, next, failed);
                }
              });
        });
  }

  private void writeFooter(ActiveSegment active, Step next, Failed failed) throws IOException {
    active.writeFooter();
    after(
        active.file().force(),
        failed,
        () -> {
          active.sealed();
          next.go();
        });
  }

  /**
   * Repairs a segment after a failed write or fsync, when its file can't be trusted. Reopens the
   * file, reads again what was synced, truncates the rest, and seals it.
   */
  void repair(ActiveSegment broken, Step next, Failed failed) {
    step(
        failed,
        () -> {
          long end = broken.forced();
          Segment segment = broken.segment();
          DiskFile file = disk.open(broken.file().name());
          segment.replace(file);
          segment.dataEnd(end);
          SegmentScan scan = SegmentScan.of(segment.source(), segment.salt(), end, false);
          if (!scan.bad().isEmpty()) {
            segment.setDamaged();
          }
          seal(new ActiveSegment(segment, broken.index(), file, end, end), () -> {}, next, failed);
        });
  }

  /** Continues when the stage is complete. */
  void after(CompletionStage<Void> stage, Failed failed, Step step) {
    turns.after(
        stage,
        failure -> {
          if (failure == null) {
            step(failed, step);
          } else {
            failed.go(Failures.causeOf(failure));
          }
        });
  }

  static void step(Failed failed, Step step) {
    try {
      step.go();
    } catch (IOException e) {
      failed.go(e);
    }
  }
}
