package dev.memdi.leaderless.data;

import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.table.layered.ReplicaStores;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** A table that records the visible changes for watches, whichever node has made them. */
public final class WatchedTable extends VersionTable {
  /** A time at which only tombstones have expired. */
  static final long ALWAYS = 0;

  private final PartitionHistory history;
  private final Clock clock;
  private final boolean showsSiblings;
  private CollectionEvents collections;
  private boolean isReplaying;

  public WatchedTable(
      Listener listener,
      PublishedKeys published,
      Optional<ReplicaStores> stores,
      PartitionHistory history,
      Clock clock,
      boolean showsSiblings) {
    super(listener, published, stores);
    this.history = history;
    this.clock = clock;
    this.showsSiblings = showsSiblings;
    this.collections = new CollectionEvents(this, showsSiblings);
  }

  @Override
  public void put(Key key, List<Version> versions) {
    if (isReplaying || !history.isKept()) {
      super.put(key, versions);
      if (!isReplaying && history.isKept()) { // since a moment ago
        history.miss();
      }
      return;
    }
    if (TableKeys.isElement(key)) {
      if (!TableKeys.isSecret(key)) {
        collections.changes(key, versions);
      }
      super.put(key, versions);
      return;
    }
    List<Version> before = get(key);
    if (hasHeader(before) || hasHeader(versions)) {
      collections.changes(TableKeys.owner(key));
    }
    super.put(key, versions);
    change(key, before, versions).ifPresent(history::add);
  }

  @Override
  public void removeElements(Key collection, BiPredicate<Key, Supplier<List<Version>>> which) {
    if (!isReplaying && history.isKept()) {
      Set<Cause> causes = collections.changes(TableKeys.owner(collection));
      super.removeElements(
          collection,
          (row, versions) -> {
            boolean goes = which.test(row, versions);
            if (goes && causes.isEmpty()) {
              causes.addAll(List.of(Cause.HDEL, Cause.SREM)); // the type decides later
            }
            return goes;
          });
    } else {
      super.removeElements(collection, which);
    }
  }

  /** After a failure of its engine, the partition may come back without its latest changes. */
  @Override
  public void clear() {
    super.clear();
    if (isInEngine()) {
      collections = new CollectionEvents(this, showsSiblings);
      history.miss();
    }
  }

  @Override
  public void setReplaying(boolean now) {
    isReplaying = now;
  }

  private static boolean hasHeader(List<Version> versions) {
    return versions.stream().anyMatch(Version::isHeader);
  }

  @Override
  public void explain(Step.Alter command) {
    if (history.isKept()) {
      collections.explain(command);
    }
  }

  @Override
  public void endChanges() {
    if (!collections.isEmpty()) {
      collections.take(clock.epochMillis()).forEach(history::add);
    }
  }

  private Optional<Changes.Event> change(Key key, List<Version> before, List<Version> after) {
    long now = clock.epochMillis();
    List<Version> had = values(before, ALWAYS);
    List<Version> has = values(after, now);
    if (had.equals(has)) {
      return Optional.empty();
    }
    if (has.isEmpty()) {
      Version last = had.getFirst();
      Cause cause = last.deadline() <= now ? Cause.EXPIRED : Cause.DELETE;
      return Optional.of(event(key, last, Optional.empty(), cause));
    }
    Version last = has.getFirst();
    return Optional.of(event(key, last, Optional.of(last), cause(had, last, after)));
  }

  /** A collection counts as no value. */
  private List<Version> values(List<Version> versions, long now) {
    List<Version> shown = VisibleVersions.of(versions, now, showsSiblings);
    return !shown.isEmpty() && shown.getFirst().isHeader() ? List.of() : shown;
  }

  private static Cause cause(List<Version> had, Version last, List<Version> after) {
    boolean isRetimed =
        !had.isEmpty()
            && had.getFirst().stamp() == last.stamp()
            && had.getFirst().value().equals(last.value());
    if (isRetimed) {
      return last.deadline() == Version.NO_DEADLINE ? Cause.PERSIST : Cause.EXPIRE;
    }
    boolean isIncrement =
        after.stream().anyMatch(version -> version.isCounter() && version.dot().equals(last.dot()));
    return isIncrement ? Cause.INCREMENT : Cause.SET;
  }

  private static Changes.Event event(
      Key key, Version last, Optional<Version> present, Cause cause) {
    return new Changes.Event(
        TableKeys.owner(key),
        new Revision(last.stamp()),
        present.map(Version::value),
        List.of(cause));
  }
}
