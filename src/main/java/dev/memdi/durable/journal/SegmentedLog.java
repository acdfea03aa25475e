package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.journal.JournalRequest.Change;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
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
  private final SegmentFiles files;
  private final WriteChecks admission;
  private final ReplayQueries enquiries;
  private final Appender appender;
  private final ColdSegments coldSegments;
  private final RequestQueues queues = new RequestQueues();

  private SegmentCatalog catalog = new SegmentCatalog();
  private boolean opened;
  private boolean busy;
  private boolean closed;
  private List<Damage> damages = List.of();

  SegmentedLog(
      Disk disk,
      Limits limits,
      LongSupplier salts,
      Turns turns,
      Consumer<String> warnings,
      Consumer<Segment> cold) {
    this.disk = disk;
    this.warnings = warnings;
    this.files = new SegmentFiles(disk, turns, salts, limits.segmentBytes());
    this.admission = new WriteChecks(() -> catalog);
    this.enquiries = new ReplayQueries(() -> catalog, admission, warnings);
    this.appender = new Appender(files, limits, () -> catalog, admission);
    this.coldSegments = new ColdSegments(disk, files, warnings, cold);
  }

  /** Queues a request for the next {@link #turn}. */
  void submit(JournalRequest request) {
    queues.add(request);
  }

  /** Whether there are confirmed writes that are not synced yet. */
  boolean hasUnforced() {
    return appender.unforcedBytes() > 0;
  }

  SegmentCatalog catalog() {
    return catalog;
  }

  /** The damage that was found when the log was opened. */
  List<Damage> damages() {
    return damages;
  }

  /** Executes all waiting requests; does nothing while an earlier turn is in progress. */
  void turn() {
    if (busy || queues.nothingWaits()) {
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

  private void opened(DirectoryScan opening) {
    catalog = opening.catalog();
    damages = opening.damages();
    opened = true;
    reclaim();
    catalog.segments().forEach(coldSegments::offer);
    begin();
  }

  // ---- a turn -----------------------------------------------------------------------------------

  private void begin() {
    queues.begin();
    proceed();
  }

  private void proceed() {
    SegmentFiles.step(
        this::fail,
        () -> {
          for (JournalRequest request = queues.peek(); request != null; request = queues.peek()) {
            if (request instanceof Change && appender.isBroken()) {
              appender.repair(this::proceed, this::fail);
              return;
            }
            long needed = admission.needed(request);
            if (needed > 0 && !appender.hasRoomFor(needed)) {
              appender.roll(needed, this::forced, coldSegments::offer, this::proceed, this::fail);
              return;
            }
            queues.remove();
            if (request instanceof JournalRequest.Swap swap) {
              coldSegments.swap(swap, catalog, this::proceed);
              return;
            }
            if (take(request)) {
              queues.settling().add(request);
            }
          }
          finish();
        });
  }

  /** Returns whether the request still needs an answer. */
  private boolean take(JournalRequest request) throws IOException {
    return switch (request) {
      case JournalRequest.Write write -> appender.write(write);
      case JournalRequest.Delete delete -> appender.delete(delete);
      case JournalRequest.Drop drop -> {
        appender.carry(drop.segment());
        yield true;
      }
      case JournalRequest.Release release -> {
        enquiries.release(release.plan());
        yield false;
      }
      case JournalRequest.Force _,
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
    appender.confirmWhatMayWait(queues.settling());
    if (!appender.mustForce(queues.settling())) {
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
    for (JournalRequest request : queues.settling()) {
      switch (request) {
        case JournalRequest.Write write -> write.answer().succeed(Done.done());
        case JournalRequest.Delete delete -> {
          deleted = true;
          delete.answer().succeed(Done.done());
        }
        case JournalRequest.Drop drop -> remove(drop.segment());
        default -> {}
      }
    }
    queues.settling().removeIf(Change.class::isInstance);
    if (deleted) {
      reclaim();
    }
  }

  private void settle() throws IOException {
    queues.settling().forEach(enquiries::answer);
    queues.settling().clear();
    if (queues.nothingWaits()) {
      appender.mark();
    }
    busy = false;
    turn();
  }

  /** Drops one dead segment; if there are more, the next follows when this one is gone. */
  private void reclaim() {
    admission.dropNext().ifPresent(segment -> queues.add(new JournalRequest.Drop(segment)));
  }

  private void remove(Segment segment) throws IOException {
    // If the deletion does not last, the next start finds the segment dead and drops it again.
    catalog.remove(segment);
    disk.delete(segment.source().name());
    reclaim();
  }

  // ---- failing ----------------------------------------------------------------------------------

  /** Fails all waiting changes; nothing that was not synced is kept. */
  private void fail(Throwable why) {
    RequestQueues.Failing requests = queues.drain(opened);
    for (JournalRequest change : requests.failed()) {
      if (change instanceof JournalRequest.Write write) {
        write.events().forEach(events -> catalog.sever(events.id()));
      }
    }
    boolean trusted = appender.active() == null;
    if (appender.breakOff()) {
      warnings.accept(
          "events that were confirmed before they were synced to disk are lost: " + why);
    }
    if (trusted) {
      failed(requests, why);
      return;
    }
    appender.repair(
        () -> failed(requests, why),
        again -> {
          // A disk may throw the same object again, and an exception can't suppress itself.
          why.addSuppressed(new IOException(again.getMessage(), again));
          failed(requests, why);
        });
  }

  private void failed(RequestQueues.Failing requests, Throwable why) {
    var failure = new IOException(text(why), why);
    warnings.accept(text(why));
    RequestQueues.fail(requests.failed(), failure);
    queues.addAll(requests.others());
    busy = false;
    turn();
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
    queues.failAll(why);
  }
}
