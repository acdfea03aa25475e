package dev.memdi.leaderless.data;

import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Turns the changes of elements into one event for each hash or set. Other nodes send states and no
 * commands, so the causes follow from what has changed.
 */
final class CollectionEvents {
  /**
   * @param before what showed of the key before its first change, if that was a collection
   */
  private record Changed(Optional<Version> before, Set<Cause> causes) {}

  private static final Set<Cause> OF_SETS = EnumSet.of(Cause.SADD, Cause.SREM, Cause.SPOP);

  private final KeyTable table;
  private final boolean showsSiblings;
  private final Map<Key, Changed> changed = new LinkedHashMap<>();
  private final Map<Key, ElementEdit> commands = new HashMap<>();

  CollectionEvents(KeyTable table, boolean showsSiblings) {
    this.table = table;
    this.showsSiblings = showsSiblings;
  }

  /** See {@link KeyTable#explain}. */
  void explain(Step.Alter command) {
    commands.put(command.key(), command.edit());
  }

  /** Notes that the header of a key is about to change, or many of its elements to go. */
  Set<Cause> changes(Key key) {
    return changed
        .computeIfAbsent(
            key,
            _ ->
                new Changed(
                    shown(key, WatchedTable.ALWAYS).filter(Version::isHeader),
                    EnumSet.noneOf(Cause.class)))
        .causes();
  }

  /** Notes that an element is about to get these versions. */
  void changes(Key row, List<Version> versions) {
    Key key = TableKeys.owner(row);
    boolean isMember = row.bytes().startsWith(TableKeys.elements(key, CollectionType.SET.code()));
    Optional<Version> had = VisibleVersions.element(table.get(row));
    Optional<Version> has = VisibleVersions.element(versions);
    if (isMember ? had.isPresent() == has.isPresent() : had.equals(has)) {
      return;
    }
    boolean isIncrement =
        has.isPresent()
            && versions.stream()
                .anyMatch(each -> each.isCounter() && each.dot().equals(has.get().dot()));
    Cause ofField = has.isEmpty() ? Cause.HDEL : isIncrement ? Cause.HINCRBY : Cause.HSET;
    changes(key).add(isMember ? (has.isEmpty() ? Cause.SREM : Cause.SADD) : ofField);
  }

  private Optional<Version> shown(Key key, long now) {
    List<Version> versions = table.get(TableKeys.of(key));
    return KeyReader.visible(table.contents(), key, versions, now, showsSiblings).stream()
        .findFirst();
  }

  boolean isEmpty() {
    return changed.isEmpty() && commands.isEmpty();
  }

  /** Returns the events since the last call. */
  List<Changes.Event> take(long now) {
    List<Changes.Event> events = new ArrayList<>();
    changed.forEach((key, change) -> {
      Optional<Version> has = shown(key, now).filter(Version::isHeader);
      List<Cause> causes =
          has.map(header -> ofExisting(key, change, header, now))
              .orElseGet(() -> ofMissing(key, change, now));
      if (!causes.isEmpty()) {
        Revision revision = new Revision(has.or(change::before).orElseThrow().stamp());
        events.add(new Changes.Event(key, revision, Optional.empty(), causes));
      }
    });
    changed.clear();
    commands.clear();
    return events;
  }

  private List<Cause> ofExisting(Key key, Changed change, Version header, long now) {
    List<Cause> causes = ofElements(key, change, header);
    Optional<Version> before = change.before().filter(each -> each.deadline() > now);
    if (before.isEmpty() && change.before().isPresent()) {
      causes.removeIf(CollectionEvents::removes);
      causes.addFirst(Cause.EXPIRED);
    }
    if (header.deadline() != before.map(Version::deadline).orElse(Version.NO_DEADLINE)) {
      causes.add(header.deadline() == Version.NO_DEADLINE ? Cause.PERSIST : Cause.EXPIRE);
    }
    return causes;
  }

  /**
   * A value that replaces a collection has an event of its own. An expiry counts when it is done.
   */
  private List<Cause> ofMissing(Key key, Changed change, long now) {
    if (change.before().isEmpty() || shown(key, WatchedTable.ALWAYS).isPresent()) {
      return List.of();
    }
    Version before = change.before().get();
    if (before.deadline() <= now) {
      return List.of(Cause.EXPIRED);
    }
    List<Cause> causes = ofElements(key, change, before);
    ElementEdit command = commands.get(key);
    if (!(command instanceof ElementEdit.Remove || command instanceof ElementEdit.Take)) {
      causes.removeIf(CollectionEvents::removes); // a DEL removes the elements too
    }
    causes.add(Cause.DELETE);
    return causes;
  }

  private static boolean removes(Cause cause) {
    return cause == Cause.HDEL || cause == Cause.SREM || cause == Cause.SPOP;
  }

  /** Leaves out the elements of the other type, which are hidden. */
  private List<Cause> ofElements(Key key, Changed change, Version header) {
    boolean isSet = KeyReader.holds(header, CollectionType.SET);
    ElementEdit command = commands.get(key);
    List<Cause> causes = new ArrayList<>(change.causes());
    causes.removeIf(cause -> OF_SETS.contains(cause) != isSet);
    causes.replaceAll(cause ->
        switch (command) {
          case ElementEdit.Take _ when cause == Cause.SREM -> Cause.SPOP;
          case ElementEdit.IncreaseDecimal _ when cause == Cause.HSET -> Cause.HINCRBYFLOAT;
          case null, default -> cause;
        });
    return causes;
  }
}
