package dev.memdi.cli.backup;

import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.ByteSize;
import dev.memdi.api.Keyspace;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.engine.EngineException;
import dev.memdi.recovery.archive.ArchivedSetups;
import dev.memdi.recovery.archive.DamagedObjectException;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.MomentReplay;
import dev.memdi.recovery.archive.PointReplay;
import dev.memdi.recovery.archive.SegmentHead;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Turns each keyspace's state before a time into an ordinary backup file.
 *
 * @param moment the first that is left out
 * @param narrowing leaves the wanted keys of a page
 * @param zone in which times are printed
 * @param scratch an empty directory
 */
public record ArchiveRestore(
    ArchiveStore store,
    Instant moment,
    UnaryOperator<Part.Page> narrowing,
    ZoneId zone,
    Path scratch,
    ProgressPrinter progress) {
  /** A keyspace of the file, and what writes its shards, from that number on. */
  private record Chosen(Part.Keyspace keyspace, long millis, Content content) {}

  private interface Content {
    void write(BackupWriter writer, int firstShard) throws IOException;
  }

  /** Writes these keyspaces, or all if none is named. */
  void toFile(Path file, List<String> only) throws IOException {
    Zstandard.loadBeside(file);
    Zstandard.require("the archive");
    SortedMap<String, KeyspaceArchive> all = KeyspaceArchive.listAll(store);
    if (all.isEmpty()) {
      throw new IOException(store.locate("") + " has no archive. For a backup, leave out --time");
    }
    if (until() != Long.MAX_VALUE) {
      progress.print("looking for the state before " + TimeText.format(moment, zone));
    }
    for (String name : only) {
      if (!all.containsKey(name)) {
        throw new IOException(
            "%s has no keyspace %s, only %s"
                .formatted(store.locate(""), name, String.join(", ", all.keySet())));
      }
    }
    List<Chosen> chosen = new ArrayList<>();
    for (KeyspaceArchive archive : all.values()) {
      if (only.isEmpty() || only.contains(archive.keyspace())) {
        choose(archive, !only.isEmpty()).ifPresent(chosen::add);
      }
    }
    if (chosen.isEmpty()) {
      throw new IOException(store.locate("") + " has no keyspace at that time");
    }
    chosen.sort(Comparator.comparing(it -> !it.keyspace.name().equals(Keyspace.DEFAULT)));
    long madeAt = chosen.stream().mapToLong(Chosen::millis).max().orElseThrow();
    SetupJson setup = setup();
    var header =
        new Part.Header(
            chosen.stream().map(Chosen::keyspace).toList(),
            madeAt,
            setup.isInitial() ? "" : setup.text());
    try (BackupWriter writer = BackupWriter.create(file, header)) {
      int firstShard = 0;
      for (Chosen one : chosen) {
        one.content.write(writer, firstShard);
        firstShard += one.keyspace.shards();
      }
      writer.finish();
    } catch (MalformedBytesException | EngineException | IllegalStateException e) {
      throw new IOException(
          "%s can't be replayed: %s. If a later release wrote it, use that one"
              .formatted(store.locate(""), e.getMessage()),
          e);
    }
  }

  private SetupJson setup() throws IOException {
    try {
      return SetupJson.parse(new ArchivedSetups(store).at(until()));
    } catch (DamagedObjectException e) {
      progress.print(
          "memdi: warning: %s. Users and settings are left out".formatted(e.getMessage()));
      return SetupJson.unknown(true); // an earlier one may have a revoked password
    }
  }

  private Optional<Chosen> choose(KeyspaceArchive archive, boolean isNamed) throws IOException {
    String name = archive.keyspace();
    Optional<KeyspaceArchive.Found> found = archive.lastPointUntil(until());
    var copy = archive.copies().floorEntry(until());
    if (copy != null && found.filter(it -> it.point().millis() > copy.getKey()).isEmpty()) {
      return !isNamed && wasDropped(archive, copy.getKey())
          ? Optional.empty()
          : Optional.of(ofCopy(name, copy.getValue()));
    }
    requireLatest(archive, found);
    if (found.isEmpty()) {
      boolean wasCut = !archive.segments().isEmpty() && archive.segments().first() > 1;
      if (isNamed || wasCut || name.equals(Keyspace.DEFAULT)) {
        throw new IOException(
            "keyspace %s has no point %s: see memdi archive --list %s"
                .formatted(
                    name,
                    until() == Long.MAX_VALUE ? "yet" : "before " + time(until()),
                    store.locate("")));
      }
      progress.print(
          "memdi: keyspace %s is left out: it was not archived yet at that time".formatted(name));
      return Optional.empty();
    }
    SegmentHead head = found.get().head();
    if (!isNamed && wasDropped(archive, head.latest().millis())) {
      return Optional.empty();
    }
    if (until() == Long.MAX_VALUE && archive.lastMillis() > head.latest().millis()) {
      progress.print(
          "memdi: warning: keyspace %s has points up to %s, but no complete base for them"
              .formatted(name, time(archive.lastMillis())));
    }
    Optional<SegmentHead.Point> next =
        moment.equals(Instant.ofEpochMilli(head.latest().millis()))
            ? Optional.empty()
            : archive.pointAfter(found.get());
    progress.print(
        next.isPresent()
            ? "keyspace %s: all writes before %s".formatted(name, TimeText.format(moment, zone))
            : "keyspace %s: the point of %s".formatted(name, time(head.latest().millis())));
    // the archiver reads the settings only every few seconds, so they may predate a resharding
    SortedMap<String, String> settings = new TreeMap<>(head.settings());
    settings.replace("shards", Integer.toString(head.to().shards()));
    return Optional.of(
        new Chosen(
            new Part.Keyspace(name, head.to().shards(), settings),
            next.isPresent() ? until() : head.latest().millis(),
            (writer, firstShard) -> replay(archive, found.get(), next, writer, firstShard)));
  }

  private boolean wasDropped(KeyspaceArchive archive, long since) {
    Optional<Long> dropped = archive.droppedSince(since).filter(at -> at <= until());
    dropped.ifPresent(at ->
        progress.print(
            "memdi: keyspace %1$s is left out: it was gone at %2$s. --keyspace %1$s restores it"
                .formatted(archive.keyspace(), time(at))));
    return dropped.isPresent();
  }

  /** The user must agree to an earlier point than the archive once had. */
  private void requireLatest(KeyspaceArchive archive, Optional<KeyspaceArchive.Found> found)
      throws IOException {
    Optional<SegmentHead.Point> point = found.map(KeyspaceArchive.Found::point);
    boolean endsSpan = found.map(it -> it.point().equals(it.span().last())).orElse(true);
    if (endsSpan && point.filter(it -> it.millis() == until()).isEmpty()) {
      Optional<String> fault =
          archive.faultAfter(
              point.map(SegmentHead.Point::segment).orElse(0L), until(), until() == Long.MAX_VALUE);
      if (fault.isPresent()) {
        throw new IOException(fault.get() + ". " + advice(archive, found));
      }
    }
  }

  private String advice(KeyspaceArchive archive, Optional<KeyspaceArchive.Found> earlier) {
    return earlier
        .map(it ->
            "For the last point of keyspace %s before that object, add --time '%s'"
                .formatted(archive.keyspace(), time(it.point().millis())))
        .orElse("memdi archive --verify shows which points are left");
  }

  private void replay(
      KeyspaceArchive archive,
      KeyspaceArchive.Found wanted,
      Optional<SegmentHead.Point> next,
      BackupWriter writer,
      int firstShard)
      throws IOException {
    var workspace = PointReplay.Workspace.of(scratch, archive.keyspace(), progress::update);
    PointReplay.Visitor export =
        (shard, point, state) -> {
          writer.beginShard(
              new Part.Shard(firstShard + shard, state.appliedIndex(), point.millis()));
          state.export(
              point.state().shardTimes().get(shard),
              page -> {
                writer.page(narrowing.apply(new Part.Page(page.entries(), page.collections())));
                String size = ByteSize.text(writer.bytes());
                workspace
                    .progress()
                    .accept("writing shard %d; %s so far".formatted(shard + 1, size));
              });
          writer.endShard();
        };
    BackupWriter.Mark start = writer.mark();
    for (KeyspaceArchive.Found found = wanted; ; ) {
      try {
        warnOfRelease(
            next.isPresent()
                ? MomentReplay.restore(archive, found, next.get(), moment, workspace, export)
                : PointReplay.restore(archive, found, workspace, export));
        return;
      } catch (DamagedObjectException e) {
        archive.exclude(e);
        Optional<KeyspaceArchive.Found> other = archive.lastPointUntil(wanted.point().millis());
        boolean reachesNext =
            other.isPresent() && (next.isEmpty() || archive.pointAfter(other.get()).equals(next));
        found =
            other
                .filter(it -> reachesNext && it.point().equals(wanted.point()))
                .orElseThrow(
                    () -> new IOException(e.getMessage() + ". " + advice(archive, other), e));
        progress.print(
            "memdi: warning: %s. Starting from an earlier base".formatted(e.getMessage()));
        writer.rewind(start);
      }
    }
  }

  private void warnOfRelease(SegmentHead.Point base) {
    String own =
        Objects.requireNonNullElse(getClass().getPackage().getImplementationVersion(), "unknown");
    if (!base.state().release().equals(own)) {
      progress.print(
          "memdi: warning: release %s wrote this archive, and %s has replayed it. A command that was corrected between them may give another result"
              .formatted(base.state().release(), own));
    }
  }

  private Chosen ofCopy(String name, KeyspaceArchive.Copy copy) throws IOException {
    progress.print("keyspace %s: the copy of %s".formatted(name, time(copy.millis())));
    Path file = scratch.resolve(name + ".copy");
    BackupReader.Summary summary = download(store, copy, file);
    return new Chosen(
        summary.header().keyspaces().getFirst(),
        copy.millis(),
        (writer, firstShard) -> new Renumbering(summary, writer, firstShard).run(file));
  }

  /** Writes the copy of a leaderless keyspace to a file, and checks it. */
  public static BackupReader.Summary download(
      ArchiveStore store, KeyspaceArchive.Copy copy, Path file) throws IOException {
    try (InputStream in = store.read(copy.name())) {
      Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
      return BackupReader.read(file, (_, _, _) -> {});
    } catch (BackupReader.DamagedException e) {
      throw new IOException(
          String.valueOf(e.getMessage()).replace(file.toString(), store.locate(copy.name())), e);
    }
  }

  /** Appends the shards of one backup to another. A reader does not visit the empty ones. */
  private final class Renumbering {
    private final List<BackupReader.ShardSummary> shards;
    private final BackupWriter writer;
    private final int firstShard;
    private int open = -1;

    Renumbering(BackupReader.Summary summary, BackupWriter writer, int firstShard) {
      this.shards = summary.shards();
      this.writer = writer;
      this.firstShard = firstShard;
    }

    void run(Path file) throws IOException {
      BackupReader.read(
          file,
          (_, shard, page) -> {
            advanceTo(shard.number());
            writer.page(narrowing.apply(page));
          });
      advanceTo(shards.size());
    }

    private void advanceTo(int number) throws IOException {
      while (open < number) {
        if (open >= 0) {
          writer.endShard();
        }
        if (++open < shards.size()) {
          Part.Shard shard = shards.get(open).shard();
          writer.beginShard(
              new Part.Shard(firstShard + open, shard.revision(), shard.madeAtMillis()));
        }
      }
    }
  }

  private long until() {
    return moment.toEpochMilli();
  }

  private String time(long millis) {
    return TimeText.format(millis, zone);
  }
}
