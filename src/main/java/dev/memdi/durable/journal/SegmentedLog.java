package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.Source;
import dev.memdi.durable.journal.JournalRequest.Change;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;

/**
 * The journal of all persistence ids of a node. Requests that wait are written together and synced
 * once; those that arrive meanwhile wait for the next turn. Used by one thread at a time.
 */
final class SegmentedLog {
  /** Sizes in bytes. */
  record Limits(long segmentBytes, long unforcedBytes) {}

  private final Disk disk;
  private final Consumer<String> warnings;
  private final LongConsumer writing; // gets the size of each write before it begins
  private final SegmentFiles files;
  private final Appender appender;
  private final Consumer<Segment> compressor;
  private final List<JournalRequest> settling = new ArrayList<>(); // executed, but not answered
  private Deque<JournalRequest> batch = new ArrayDeque<>(); // of the current turn
  private Deque<JournalRequest> waiting = new ArrayDeque<>(); // for the next turn

  private SegmentCatalog catalog = new SegmentCatalog();
  private boolean opened;
  private boolean busy;
  private boolean closed;

  SegmentedLog(
      Disk disk,
      Limits limits,
      LongSupplier salts,
      SegmentFiles.Turns turns,
      Consumer<String> warnings,
      LongConsumer writing,
      Consumer<Segment> compressor) {
    this.disk = disk;
    this.warnings = warnings;
    this.writing = writing;
    this.files = new SegmentFiles(disk, turns, writing, salts, limits.segmentBytes());
    this.appender = new Appender(files, limits, () -> catalog);
    this.compressor = compressor;
  }

  /** Queues a request for the next {@link #turn}. */
  void submit(JournalRequest request) {
    waiting.add(request);
  }

  /** Whether there are confirmed writes that are not synced yet. */
  boolean hasUnforced() {
    return appender.unforcedBytes() > 0;
  }

  boolean isOpen() {
    return opened;
  }

  SegmentCatalog catalog() {
    return catalog;
  }

  /** Executes all waiting requests; does nothing while an earlier turn is in progress. */
  void turn() {
    if (busy || waiting.isEmpty()) {
      return;
    }
    busy = true;
    if (closed) {
      fail(new IOException("the journal is closed"));
    } else if (opened) {
      begin();
    } else {
      JournalRecovery.open(disk, files, warnings, this::opened, this::fail);
    }
  }

  // ---- opening ----------------------------------------------------------------------------------

  private void opened(SegmentCatalog recovered) {
    catalog = recovered;
    opened = true;
    reclaim();
    catalog.segments().forEach(this::compress);
    begin();
  }

  // ---- a turn -----------------------------------------------------------------------------------

  private void begin() {
    batch = waiting;
    waiting = new ArrayDeque<>();
    proceed();
  }

  private void proceed() {
    SegmentFiles.step(
        this::fail,
        () -> {
          for (JournalRequest request = batch.peek(); request != null; request = batch.peek()) {
            if (request instanceof Change && appender.isBroken()) {
              appender.repair(this::proceed, this::fail);
              return;
            }
            long needed = appender.needed(request);
            if (needed > 0 && !appender.hasCapacityFor(needed)) {
              files.makeSpace(needed);
              appender.roll(needed, this::forced, this::compress, this::proceed, this::fail);
              return;
            }
            batch.remove();
            if (request instanceof JournalRequest.Swap swap) {
              swap(swap);
              return;
            }
            settling.add(request); // first, so that it fails with the others if the disk refuses it
            if (!take(request)) {
              settling.removeLast();
            }
          }
          finish();
        });
  }

  /** Returns whether the request still needs an answer. */
  private boolean take(JournalRequest request) throws IOException {
    return switch (request) {
      case JournalRequest.Write write -> {
        writing.accept(write.bytes());
        yield appender.write(write);
      }
      case JournalRequest.Delete delete -> appender.delete(delete);
      case JournalRequest.Drop drop -> {
        appender.carry(drop.segment());
        yield true;
      }
      case JournalRequest.Release release -> {
        SegmentFiles.step(
            failure -> warnings.accept("can't close a file of the journal: " + failure),
            release.plan()::release);
        yield false;
      }
      case JournalRequest.Force _,
          JournalRequest.Erase _,
          JournalRequest.Highest _,
          JournalRequest.Plan _,
          JournalRequest.Swap _ ->
          true;
    };
  }

  private void finish() throws IOException {
    ActiveSegment written = appender.active();
    if (written == null) {
      forced(); // nothing was appended
      settle();
      return;
    }
    written.write();
    appender.confirmWhatMayWait(settling);
    if (!appender.mustForce(settling)) {
      settle();
      return;
    }
    long end = written.end();
    files.after(
        written.file().force(),
        this::fail,
        () -> {
          written.forcedUpTo(end);
          forced();
          settle();
        });
  }

  /** Everything that was appended is durable. */
  private void forced() throws IOException {
    appender.forced();
    boolean deleted = false;
    for (JournalRequest request : settling) {
      switch (request) {
        case JournalRequest.Write write -> write.answer().succeed(Done.done());
        case JournalRequest.Delete delete -> {
          deleted = true;
          delete.answer().succeed(Done.done());
        }
        case JournalRequest.Erase _ -> deleted = true;
        case JournalRequest.Drop drop -> remove(drop.segment());
        default -> {}
      }
    }
    settling.removeIf(Change.class::isInstance);
    if (deleted) {
      reclaim();
    }
  }

  private void settle() throws IOException {
    settling.forEach(this::answerQuery);
    settling.clear();
    if (waiting.isEmpty()) {
      appender.mark();
    }
    busy = false;
    turn();
  }

  /** Answers a query. All writes before it must be settled. */
  private void answerQuery(JournalRequest request) {
    if (request instanceof JournalRequest.Highest highest) {
      IOException refusal = catalog.refusal(highest.id());
      catalog.repair(highest.id());
      if (refusal == null) {
        highest.answer().succeed(catalog.highest(highest.id()));
      } else {
        highest.fail(refusal);
      }
    } else if (request instanceof JournalRequest.Plan plan) {
      IOException refusal = catalog.refusal(plan.id());
      if (refusal == null) {
        plan.answer().succeed(ReplayPlan.of(plan, catalog));
      } else {
        plan.fail(refusal);
      }
    }
  }

  /** Drops one dead segment; if there are more, the next follows when this one is gone. */
  private void reclaim() {
    if (Stream.of(waiting, batch)
        .flatMap(Collection::stream)
        .noneMatch(JournalRequest.Drop.class::isInstance)) {
      catalog.dropNext().ifPresent(segment -> waiting.add(new JournalRequest.Drop(segment)));
    }
  }

  private void remove(Segment segment) throws IOException {
    // If the deletion does not last, the next start finds the segment dead and drops it again.
    catalog.remove(segment);
    disk.delete(segment.source().name());
    reclaim();
  }

  // ---- compressing ------------------------------------------------------------------------------

  private void compress(Segment segment) {
    if (segment.live() == null && !SegmentName.isPacked(segment.source().name())) {
      segment.retain();
      compressor.accept(segment);
    }
  }

  /**
   * Reads from the compressed file from now on, and deletes the original once the new name is
   * durable.
   */
  private void swap(JournalRequest.Swap swap) throws IOException {
    Segment segment = swap.segment();
    segment.release();
    Source packed = swap.packed();
    if (packed == null) {
      proceed();
    } else if (!catalog.segments().contains(segment)) {
      discard(packed);
      proceed();
    } else {
      files.after(
          disk.forceNames(),
          failure -> {
            // the new name may not be durable, so the original stays
            warnings.accept(
                packed.name() + " does not replace the original file: " + failure.getMessage());
            SegmentFiles.step(failure::addSuppressed, () -> discard(packed));
            proceed();
          },
          () -> {
            String plain = segment.source().name();
            segment.replace(packed);
            disk.delete(plain);
            proceed();
          });
    }
  }

  private void discard(Source packed) throws IOException {
    packed.close();
    disk.delete(packed.name());
  }

  // ---- failing ----------------------------------------------------------------------------------

  /** Fails all waiting changes; nothing that was not synced is kept. */
  private void fail(Throwable why) {
    List<JournalRequest> failed = new ArrayList<>();
    List<JournalRequest> others = new ArrayList<>();
    for (JournalRequest request : drain()) {
      (request instanceof Change || !opened ? failed : others).add(request);
      if (request instanceof JournalRequest.Write write) {
        write.events().forEach(events -> catalog.sever(events.id()));
      }
    }
    boolean trusted = appender.active() == null;
    if (appender.breakOff()) {
      warnings.accept(
          "events that were confirmed before they were synced to disk are lost: " + why);
    }
    if (trusted) {
      failed(failed, others, why);
      return;
    }
    appender.repair(
        () -> failed(failed, others, why),
        again -> {
          // A disk may throw the same object again, and an exception can't suppress itself.
          why.addSuppressed(new IOException(again.getMessage(), again));
          failed(failed, others, why);
        });
  }

  private void failed(List<JournalRequest> failed, List<JournalRequest> others, Throwable why) {
    var failure = new IOException(text(why), why);
    warnings.accept(text(why));
    failed.forEach(request -> request.fail(failure));
    waiting.addAll(others);
    busy = false;
    turn();
  }

  /** Removes all requests, and returns them in the order of their arrival. */
  private List<JournalRequest> drain() {
    List<JournalRequest> all = new ArrayList<>(settling);
    all.addAll(batch);
    all.addAll(waiting);
    settling.clear();
    batch.clear();
    waiting.clear();
    return all;
  }

  private String text(Throwable why) {
    String doubt =
        appender.isBroken()
            ? "; the failed write can't be removed yet, and may be found after a restart"
            : "";
    return "can't write to the journal in " + disk.place() + ": " + why.getMessage() + doubt;
  }

  // ---- closing ----------------------------------------------------------------------------------

  /** Syncs and seals the active segment, and closes all files. */
  void close() {
    ActiveSegment last = appender.active();
    closed = true;
    if (busy || last == null) {
      closeFiles();
      return;
    }
    busy = true;
    files.seal(
        last,
        this::forced,
        this::closeFiles,
        failure -> {
          warnings.accept("can't seal the journal in " + disk.place() + ": " + failure);
          closeFiles();
        });
  }

  private void closeFiles() {
    abandon(new IOException("the journal is closed"));
  }

  /** Closes at once: all current and later requests fail. */
  void abandon(Throwable why) {
    closed = true;
    busy = false;
    SegmentFiles.step(
        failure -> warnings.accept("can't close the journal in " + disk.place() + ": " + failure),
        catalog::close);
    drain().forEach(request -> request.fail(why));
  }
}
