package dev.memdi.leaderless.conditional;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.CollectionRevision;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.ProposedWrites;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleCollection;
import dev.memdi.leaderless.data.KeyOperations;
import dev.memdi.leaderless.data.KeyReader;
import dev.memdi.store.DetachedKeys;
import dev.memdi.table.StoredValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Executes conditional writes in order on copies of their keys, with the executor of ordinary
 * shards. The replica does not change.
 */
final class DryRun {
  private final PartitionState state;
  private final KeyTable table;
  private final long now;
  private final Siblings siblings;
  private final WriteBounds bounds;
  private final DetachedKeys keys = new DetachedKeys();
  private final Map<Key, Integer> versions = new TreeMap<>();
  private final Map<Key, Long> changed = new TreeMap<>();
  private final DryRunElements elements;
  private long stamp;

  /**
   * @param lastStamp that of the latest conditional write. Later ones get higher stamps, so a
   *     revision never comes back.
   * @param now in milliseconds of the wall clock
   */
  DryRun(PartitionState state, long lastStamp, long now, Siblings siblings, WriteBounds.Room room) {
    this.state = state;
    this.table = state.table();
    this.stamp = lastStamp;
    this.now = now;
    this.siblings = siblings;
    this.bounds = new WriteBounds(KeyOperations.MAX_BYTES, KeyOperations.MAX_BYTES, room);
    this.elements = new DryRunElements(state, keys, KeyOperations.MAX_BYTES);
  }

  /** The outcome of a write, and whether it changes anything. */
  record Effect(Outcome outcome, boolean changes) {}

  /** A write whose answer exceeds the {@link Allowance} is refused, and has no effect. */
  Effect run(Operation.Write write, long allowance) {
    List<Key> named = write.keys().stream().distinct().toList();
    named.forEach(this::load);
    for (Key key : named) {
      Optional<Refusal> refusal = refuse(write, key);
      if (refusal.isPresent()) {
        return new Effect(new Outcome.Refused(refusal.get()), false);
      }
    }
    stamp = Math.max(stamp + 1, Version.stampAt(now));
    Map<Key, Long> before = revisions(named);
    Optional<Step.Alter> take =
        ElementNeeds.take(write).filter(alter -> elements.areInTable(alter.key(), alter.type()));
    Outcome outcome = take.map(this::take).orElseGet(() -> execute(write, named, allowance));
    Map<Key, Long> after = revisions(named);
    for (Key key : named) {
      if (!before.getOrDefault(key, 0L).equals(after.getOrDefault(key, 0L))) {
        changed.put(key, stamp);
      }
    }
    return new Effect(outcome, take.isPresent() || !before.equals(after));
  }

  /** Copies what a write needs of a key. Returns why it can't be done, if so. */
  private Optional<Refusal> refuse(Operation.Write write, Key key) {
    int values = versions.getOrDefault(key, 0);
    if (isAnsweredByAny(write)) {
      return Optional.empty();
    }
    if (values > 1) {
      return Optional.of(Refusal.Invalid.siblings(key, values));
    }
    @Nullable StoredValue stored = keys.get(key);
    boolean hasTooMany = elements.hidesTooMany(key);
    if (stored != null && stored.isCollection()) {
      hasTooMany |=
          ElementNeeds.take(write).isEmpty()
              && ElementNeeds.needsAll(write, key)
              && !elements.loadAll(key, stored.type());
      if (!hasTooMany && ElementNeeds.watches(write, key) && !changed.containsKey(key)) {
        keys.setRevision(key, CollectionRevision.of(unchanged(key), keys.elements(key)).index());
      }
    }
    return hasTooMany
        ? Optional.of(
            Refusal.Invalid.needsLeader(
                "a transaction that watches, lists, copies or removes some of more than %d elements"
                    .formatted(DryRunElements.MAX)))
        : Optional.empty();
  }

  /** Whether the answer is the same for each of several values that a key may have. */
  private static boolean isAnsweredByAny(Operation.Write write) {
    return switch (write) {
      case Operation.Set set -> set.condition() instanceof Condition.Absent;
      case Operation.Steps steps ->
          steps.steps().isEmpty()
              && steps.checks().stream()
                  .noneMatch(check -> check.condition() instanceof Condition.AtRevision);
      default -> false;
    };
  }

  /** The revision of a key that no write has changed. */
  private Revision unchanged(Key key) {
    List<Version> all = state.get(TableKeys.of(key)).versions();
    Version shown = KeyReader.visible(table.contents(), key, all, now, siblings.shown()).getFirst();
    return new Revision(VisibleCollection.revision(all, shown));
  }

  private Outcome execute(Operation.Write write, List<Key> named, long allowance) {
    ElementNeeds.named(write).forEach(elements::load);
    ElementNeeds.copies(write).forEach(copy -> elements.loadAlike(copy.from(), copy.to()));
    Outcome outcome = keys.execute(write, bounds, allowance, stamp, now);
    elements.changed(named);
    return outcome;
  }

  private Outcome take(Step.Alter alter) {
    Key key = alter.key();
    ElementQuery.Sample sample = ((ElementEdit.Take) alter.edit()).sample();
    Result taken = elements.take(key, alter.type(), sample);
    return new Outcome.Done(
        new Result.Many(List.of(taken)), new Assurance.Acknowledged(Ack.QUORUM));
  }

  private Map<Key, Long> revisions(List<Key> of) {
    Map<Key, Long> revisions = new TreeMap<>();
    for (Key key : of) {
      StoredValue stored = keys.get(key);
      revisions.put(key, stored == null ? 0 : stored.revision());
    }
    return revisions;
  }

  private void load(Key key) {
    if (versions.containsKey(key)) {
      return;
    }
    List<Version> all = state.get(TableKeys.of(key)).versions();
    List<Version> visible = KeyReader.visible(table.contents(), key, all, now, siblings.shown());
    versions.put(key, visible.size());
    all.forEach(version -> stamp = Math.max(stamp, version.stamp()));
    Optional<Version> first = visible.stream().findFirst();
    Optional<CollectionType> type = first.flatMap(Version::header).map(Header::type);
    elements.shows(key, type);
    first.ifPresent(shown -> {
      if (type.isPresent()) {
        keys.put(key, type.get(), shown.stamp(), shown.deadline());
      } else {
        keys.put(StoredValue.of(key.bytes(), shown.value(), shown.stamp(), shown.deadline()));
      }
    });
  }

  /** The stamp of the last write. */
  long stamp() {
    return stamp;
  }

  /** Adds the writes of all keys that have changed. */
  void propose(ProposedWrites writes) {
    elements.propose(writes, changed.keySet(), stamp);
    changed.forEach((key, at) -> {
      @Nullable StoredValue stored = keys.get(key);
      Key row = TableKeys.of(key);
      List<Version> before = state.get(row).versions();
      DotSet seen = state.seen(row);
      if (stored != null && stored.isCollection()) {
        Timing old = VisibleCollection.timing(before);
        Timing timing =
            stored.deadline() == old.deadline() ? old : new Timing(stored.deadline(), at);
        Header header = new Header(stored.type(), timing.setAt());
        writes.add(
            row, before, seen, dot -> Optional.of(new Version(dot, at, timing.deadline(), header)));
      } else {
        Optional<StoredValue> value = Optional.ofNullable(stored);
        writes.add(
            row,
            before,
            seen,
            dot -> value.map(it -> new Version(dot, at, it.deadline(), it.value())));
      }
    });
  }
}
