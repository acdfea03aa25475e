package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens the journal that the last process left, and seals the segment that it was writing. */
final class JournalRecovery {
  /** The last segment, if it was not sealed: it has to be truncated, synced and sealed. */
  private record Tail(Segment segment, DiskFile file, long forced, long cut) {}

  /** The index of the last segment, if it was sealed; it may not be synced. */
  private record Seal(DiskFile file, long from) {}

  private final Disk disk;
  private final Consumer<String> log;
  private final boolean repairs; // unless it only reads
  private final SegmentCatalog catalog = new SegmentCatalog();
  private final List<Damage> damages = new ArrayList<>();
  private @Nullable Tail tail;
  private @Nullable Seal seal;
  private long lastNumber;

  private JournalRecovery(Disk disk, Consumer<String> log, boolean repairs) {
    this.repairs = repairs;
    this.disk = disk;
    this.log = log;
  }

  /** Reads the index of each segment, or the whole segment if it has none. */
  static void open(
      Disk disk,
      SegmentFiles files,
      Consumer<String> warnings,
      Consumer<SegmentCatalog> opened,
      SegmentFiles.Failed failed) {
    var recovery = new JournalRecovery(disk, warnings, true);
    SegmentFiles.Failed discard =
        failure -> {
          SegmentFiles.step(failure::addSuppressed, recovery.catalog::close);
          failed.go(failure);
        };
    SegmentFiles.step(
        failed,
        () -> {
          recovery.readAll();
          recovery.damages.forEach(damage -> warnings.accept("damaged: " + damage));
          files.lastNumber(recovery.lastNumber);
          recovery.syncLast(files, () -> opened.accept(recovery.catalog), discard);
        });
  }

  /**
   * Finds the records that {@link #open} would find, and changes no file. A segment that can't be
   * read is a hole.
   */
  static SegmentCatalog read(Disk disk) throws IOException {
    var recovery = new JournalRecovery(disk, _ -> {}, false);
    recovery.readAll();
    return recovery.catalog;
  }

  private void deleteLeftover(String name) throws IOException {
    if (repairs) {
      disk.delete(name);
    }
  }

  /** Makes the last segment durable, with its index. */
  private void syncLast(SegmentFiles files, SegmentFiles.Step next, SegmentFiles.Failed failed)
      throws IOException {
    SegmentIndex index = tail == null ? null : tail.segment.live();
    if (seal != null) {
      // A later segment relies on this index, so it must not be in the system's cache only.
      rewrite(seal.file, seal.from, seal.file.size());
      files.after(seal.file.force(), failed, next);
    } else if (tail != null && index != null) {
      rewrite(tail.file, tail.forced, tail.cut);
      var last = new ActiveSegment(tail.segment, index, tail.file, tail.cut, tail.cut);
      files.seal(last, () -> {}, next, failed);
    } else {
      next.go();
    }
  }

  private void readAll() throws IOException {
    SortedMap<Long, String> names = names();
    try {
      for (Map.Entry<Long, String> file : names.entrySet()) {
        lastNumber = file.getKey();
        String name = file.getValue();
        boolean last = lastNumber == names.lastKey();
        if (repairs) {
          open(lastNumber, name, disk.open(name), last);
        } else {
          openOrSkip(lastNumber, name, last);
        }
      }
    } catch (IOException | RuntimeException e) {
      catalog.close();
      throw e;
    }
    catalog.check();
  }

  /** The files by number. Leftovers of a crash are not needed. */
  private SortedMap<Long, String> names() throws IOException {
    SortedMap<Long, String> names = new TreeMap<>();
    for (String name : disk.list()) {
      if (SegmentName.isUnfinished(name)) {
        deleteLeftover(name);
      } else if (SegmentName.isSegment(name)) {
        String other = names.putIfAbsent(SegmentName.number(name), name);
        if (other != null) { // a compressed file and its original, which have the same content
          deleteLeftover(SegmentName.isPacked(name) ? name : other);
          names.put(SegmentName.number(name), SegmentName.isPacked(name) ? other : name);
        }
      }
    }
    return names;
  }

  private void openOrSkip(long number, String name, boolean last) throws IOException {
    DiskFile file = null;
    try {
      file = disk.open(name);
      open(number, name, file, last);
    } catch (AccessDeniedException e) {
      throw e; // another user can read all of it
    } catch (IOException e) {
      hole(number, new Damage(name, 0, "it can't be read (%s)".formatted(e.getMessage())));
      if (file != null) {
        file.close();
      }
    }
  }

  private void open(long number, String name, DiskFile file, boolean last) throws IOException {
    Source source = SegmentName.isPacked(name) ? PackedSource.open(file) : file;
    SegmentHeader header = SegmentHeader.read(source);
    if (header == null || header.number() != number) {
      withoutHeader(number, source);
      return;
    }
    Footer footer = Footer.read(source, header.salt());
    if (footer != null) {
      var segment = new Segment(header, source, footer);
      catalog.load(segment);
      if (last && !SegmentName.isPacked(name)) {
        seal = new Seal(file, segment.dataEnd());
      }
    } else {
      scan(header, file, source, last && !SegmentName.isPacked(name));
    }
  }

  private void withoutHeader(long number, Source source) throws IOException {
    boolean blank = isBlank(source);
    source.close();
    if (blank) {
      // The process stopped while creating it: a segment gets records only after its header is
      // synced.
      deleteUnused(source);
    } else {
      hole(number, new Damage(source.name(), 0, "neither copy of the header is intact"));
    }
  }

  /** If it is the last, the next segment gets its name: see {@link SegmentFiles#begin}. */
  private void deleteUnused(Source source) throws IOException {
    deleteLeftover(source.name());
    lastNumber--;
  }

  /** Whether there is nothing after the header. */
  static boolean isBlank(Source source) throws IOException {
    var window = new ReadAheadWindow(source, 0);
    for (long at = SegmentHeader.BYTES; at < source.size(); at += Frames.ALIGNMENT) {
      if (!window.isZero(at)) {
        return false;
      }
    }
    return true;
  }

  private void scan(SegmentHeader header, DiskFile file, Source source, boolean mayBeOpen)
      throws IOException {
    long trailer = Footer.dataEnd(source, header.salt());
    long to = trailer < 0 ? source.size() : trailer;
    // A trailer is written only after all records are synced.
    boolean last = mayBeOpen && trailer < 0;
    SegmentScan scan = SegmentScan.of(source, header.salt(), to, last);
    // Only the last segment may have been active when the process stopped.
    long cut = last ? dataEnd(scan, scan.cut()) : dataEnd(scan, scan.end());
    if (last && scan.heads().isEmpty() && cut == SegmentHeader.BYTES) {
      if (!scan.bad().isEmpty()) {
        log.accept(
            "the first records of " + source.name() + " were never synced to disk: deleting it");
      }
      source.close();
      deleteUnused(source);
      return;
    }
    var index = new SegmentIndex();
    scan.heads().stream().filter(head -> head.offset() < cut).forEach(index::add);
    var segment = new Segment(header, source, index, cut);
    for (SegmentScan.Bad bad : scan.bad()) {
      if (bad.from() < cut) {
        segment.setDamaged();
        report(header.number(), source.name(), bad);
      }
    }
    catalog.load(segment);
    if (last) {
      if (scan.end() > cut || scan.bad().stream().anyMatch(bad -> bad.from() >= cut)) {
        log.accept(
            "%s ends in records that were never synced to disk: cutting it at byte %d"
                .formatted(source.name(), cut));
      }
      tail = new Tail(segment, file, Math.max(scan.forcedUpTo(), SegmentHeader.BYTES), cut);
    }
  }

  /** An index after the records is not one of them: it will be written again. */
  static long dataEnd(SegmentScan scan, long end) {
    return scan.heads().stream()
        .filter(head -> head.kind() == RecordHeader.Kind.INDEX && head.offset() < end)
        .mapToLong(RecordHeader::offset)
        .findFirst()
        .orElse(end);
  }

  private void report(long number, String name, SegmentScan.Bad bad) {
    RecordHeader head = bad.head();
    if (head == null) {
      hole(
          number,
          new Damage(
              name, bad.from(), "%s in %d bytes".formatted(bad.what(), bad.to() - bad.from())));
    } else {
      // Its index names the persistence id, which gets an error when it is replayed.
      damages.add(new Damage(name, bad.from(), bad.what()));
    }
  }

  private void hole(long number, Damage damage) {
    damages.add(damage);
    catalog.hole(number, damage);
  }

  /** Writes again what may only be in the system's cache, as after a failed fsync. */
  private static void rewrite(DiskFile file, long from, long to) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate(1 << 20);
    for (long at = from; at < to; at += piece.limit()) {
      piece.clear().limit((int) Math.min(piece.capacity(), to - at));
      file.read(piece, at);
      file.write(piece.flip(), at);
    }
  }
}
