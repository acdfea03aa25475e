package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.ShardLock;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the flushes and mass deletions of a keyspace in its archive, or the changes of one key. */
public final class ArchivedChanges {
  /** A second that loses this many keys has a mass deletion. */
  private static final int MASS = 100;

  /** The deletions of an entry with this many are not made up for by new keys of other entries. */
  private static final int BULK = 10;

  private static final long SECOND = 1_000_000;

  /**
   * A change. The state just before its time lacks it.
   *
   * @param what as in {@code hset}, or {@code 500 keys deleted}
   */
  public record Change(Instant time, String what) {}

  /** The deletions of one second, or of one entry. */
  private static final class Losses {
    long deleted;
    long created;
    long bulk;
    long firstMicros = Long.MAX_VALUE;
    long firstBulkMicros = Long.MAX_VALUE;
    @Nullable Key example;

    boolean isMass() {
      return bulk >= MASS || deleted - created >= MASS;
    }

    void add(Losses other) {
      deleted += other.deleted;
      created += other.created;
      bulk += other.bulk;
      firstMicros = Math.min(firstMicros, other.firstMicros);
      example =
          example == null || other.firstBulkMicros < firstBulkMicros ? other.example : example;
      firstBulkMicros = Math.min(firstBulkMicros, other.firstBulkMicros);
    }
  }

  private final Optional<Bytes> name;
  private final long sinceMicros;
  private final List<Change> changes = new ArrayList<>();
  private final NavigableMap<Long, Losses> seconds = new TreeMap<>();

  private ArchivedChanges(Optional<Bytes> name, Instant since) {
    this.name = name;
    this.sinceMicros = PointEntries.micros(since);
  }

  /**
   * Returns the changes in the order of time.
   *
   * @param name of a key in any database; empty for mass deletions. Flushes are always listed
   */
  public static List<Change> find(
      KeyspaceArchive archive, Instant since, Optional<Bytes> name, PointReplay.Workspace workspace)
      throws IOException {
    ArchivedChanges found = new ArchivedChanges(name, since);
    long start =
        archive.lastPointUntil(since.toEpochMilli()).map(it -> it.point().segment()).orElse(0L);
    for (KeyspaceArchive.Span span : archive.spans()) {
      if (span.last().segment() > Math.max(start, span.first().segment())) {
        StoredBase base = archive.baseFor(span, Math.max(start, span.first().segment()));
        PointReplay.run(
            archive, base, span.last().segment(), workspace, found::read, (_, _, _) -> {});
      }
    }
    found.addMassDeletions();
    return found.changes.stream().sorted(Comparator.comparing(Change::time)).toList();
  }

  private boolean read(PointEntries entries) throws IOException {
    while (entries.hasNext()) {
      long micros = entries.nextMicros();
      if (micros < sinceMicros) {
        entries.state.apply(entries.next());
        continue;
      }
      // The changes of a batch over several shards count at its commit, as in a restore.
      boolean mayFlush = entries.state.transactions().lock().filter(ShardLock::isWhole).isPresent();
      Losses losses = new Losses();
      var commits =
          entries.state.apply(
              entries.next(),
              change -> {
                ParticipantState now = entries.state.transactions();
                long released = now.released().map(it -> it.index()).orElse(0L);
                boolean isOfCommit =
                    now.decision().filter(it -> it.index() == change.revision()).isPresent();
                if (change.revision() != released
                    && !(mayFlush && change.isRemoval() && !isOfCommit)) {
                  note(change.key(), change.causes(), change.wasAbsent(), micros, losses);
                }
              });
      commits.forEach(commit -> note(commit.decisionAt(0).effects().values(), micros, losses));
      count(losses, micros);
    }
    return true;
  }

  private void note(Collection<Bytes> ofShards, long micros, Losses losses) {
    Set<Bytes> flushed = new HashSet<>();
    for (Bytes encoded : ofShards) {
      ShardEffects effects = ShardEffects.read(encoded);
      flushed.addAll(effects.flushed());
      effects
          .writes()
          .forEach(it -> note(new Key(it.stored().key()), it.causes(), false, micros, losses));
      effects
          .sets()
          .ifPresent(sets ->
              sets.keys().forEach(key -> note(key, List.of(Cause.SET), false, micros, losses)));
    }
    var databases =
        flushed.stream().map(it -> Database.of(new Key(it))).collect(Collectors.toSet());
    if (!databases.isEmpty()) {
      add(
          micros,
          databases.size() > 1 ? "FLUSHALL" : "FLUSHDB of database " + databases.iterator().next());
    }
  }

  private void note(Key key, List<Cause> causes, boolean isNew, long micros, Losses losses) {
    if (causes.isEmpty() || Database.of(key) == Database.SCRIPTS) {
      return;
    } else if (name.isPresent() && name.get().equals(Database.name(key))) {
      String events =
          causes.stream()
              .map(it -> it.event().isEmpty() ? "xgroup" : it.event())
              .collect(Collectors.joining(", "));
      add(micros, events + (Database.of(key) == 0 ? "" : " in database " + Database.of(key)));
    }
    if (causes.getLast() == Cause.DELETE) {
      losses.deleted++;
      losses.example = key;
    }
    losses.created += isNew ? 1 : 0;
  }

  private void count(Losses ofEntry, long micros) {
    if (name.isEmpty() && ofEntry.deleted + ofEntry.created > 0) {
      ofEntry.firstMicros = ofEntry.deleted > 0 ? micros : Long.MAX_VALUE;
      if (ofEntry.deleted - ofEntry.created >= BULK) {
        ofEntry.bulk = ofEntry.deleted;
        ofEntry.firstBulkMicros = micros;
      }
      seconds.computeIfAbsent(micros / SECOND, _ -> new Losses()).add(ofEntry);
    }
  }

  /** Joins adjacent seconds that lose keys, since a deletion may begin at the end of one. */
  private void addMassDeletions() {
    seconds.values().removeIf(it -> it.bulk == 0 && it.deleted <= it.created);
    while (!seconds.isEmpty()) {
      Losses run = new Losses();
      for (long second = seconds.firstKey(); seconds.containsKey(second); second++) {
        run.add(Objects.requireNonNull(seconds.remove(second)));
      }
      if (run.isMass()) {
        add(
            2 * run.bulk >= Math.max(MASS, run.deleted - run.created)
                ? run.firstBulkMicros
                : run.firstMicros,
            "%d keys deleted, such as '%s'"
                .formatted(Math.max(run.bulk, run.deleted - run.created), run.example));
      }
    }
  }

  private void add(long micros, String what) {
    changes.add(new Change(Instant.EPOCH.plus(micros, ChronoUnit.MICROS), what));
  }
}
