package dev.memdi.store;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.registry.KeyLookups;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.store.transaction.MergedTable;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
import dev.memdi.table.WritableTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the current write makes to the table. Part of them can be undone; at the end
 * they are added to the history.
 */
final class WriteTransaction {
  private static final Assurance QUORUM = new Assurance.Acknowledged(Ack.QUORUM);

  /** What remains of a merged change: its cause, for notifications, in a few lists. */
  private static final int CAUSE_BYTES = 16;

  private final WritableTable table;
  private final @Nullable MergedTable merged; // the same table, if it has several shards
  private final History history;
  private ArrayList<Change> changes = new ArrayList<>();
  private final ElementChanges elements;
  private final StringWriter strings;
  private final WriteMemory memory;

  private final LoopBudget budget = new LoopBudget();
  private final KeyAccesses accesses = new KeyAccesses();
  private List<Key> used = new ArrayList<>(); // by the current step
  private boolean touches = true; // whether that step is a use; the creation of a key always is
  private final List<Runnable> givenUses = new ArrayList<>(); // they override this write's access
  private WriteBounds bounds = WriteBounds.WIDEST;
  private long index;
  private long stamp;
  private long ttlsFrom; // the stamp, except within Step.AsOf
  private Outcome.@Nullable Done replaced; // the outcome of each set that replaces a value
  private boolean twice; // whether a key may have been changed more than once

  private boolean usesCommands;
  private long work;

  private record Change(
      Key key, @Nullable StoredValue before, @Nullable StoredValue after, List<Cause> causes) {
    @SuppressWarnings("ReferenceEquality") // see putCollection
    boolean isOnlyEvent() {
      return before == after;
    }
  }

  WriteTransaction(WritableTable table, History history) {
    this.table = table;
    this.merged = table instanceof MergedTable several ? several : null;
    this.history = history;
    this.elements = new ElementChanges(table.elements());
    this.memory = new WriteMemory(elements);
    this.strings = new StringWriter(this, table.elements());
  }

  /**
   * Begins a write. Each burst has its own object for the bounds, and gets new lists: with G1, each
   * reference that is stored into an old object costs a memory fence.
   */
  @SuppressWarnings("ReferenceEquality") // a needless renewal does no harm
  void begin(WriteBounds within, long atIndex, long atStamp) {
    if (bounds != within) {
      bounds = within;
      changes = new ArrayList<>(changes);
      used = new ArrayList<>(used);
      elements.renew();
    }
    index = atIndex;
    stamp = atStamp;
    ttlsFrom = atStamp;
    memory.begin(within);
    replaced = null;
    elements.begin(atIndex);
  }

  /** The write will change about that many keys. */
  void expect(int keys) {
    changes.ensureCapacity(keys);
  }

  /** From now on, the state may hold what nodes below the feature level of commands can't read. */
  void noteCommands() {
    usesCommands = true;
  }

  boolean usesCommands() {
    return usesCommands;
  }

  void countWork(long units) {
    work += units;
  }

  /** The work of all commands so far, also of those that were undone. */
  long work() {
    return work;
  }

  long stamp() {
    return stamp;
  }

  /** Each shard has its own time. In a table of several, this turns to the time of a key. */
  void useTimeOf(Key key) {
    if (merged != null) {
      boolean countsFromStamp = ttlsFrom == stamp;
      stamp = merged.shardTime(key);
      ttlsFrom = countsFromStamp ? stamp : ttlsFrom;
    }
  }

  void useTimeOf(Step step) {
    if (merged == null || (merged.hasOneShard() && stamp == merged.moment())) {
      return;
    }
    List<Key> keys = step.keys();
    if (!keys.isEmpty()) {
      useTimeOf(keys.getFirst());
    }
  }

  /** By how much the time of {@code to} is ahead; empty if both keys are in one shard. */
  OptionalLong shiftBetween(Key from, Key to) {
    return merged == null || merged.shardOf(from) == merged.shardOf(to)
        ? OptionalLong.empty()
        : OptionalLong.of(merged.shardTime(to) - merged.shardTime(from));
  }

  /** Like {@link #get}, for a key that may have expired since the write does not name it. */
  @Nullable StoredValue getUnlessDue(Key key) {
    StoredValue stored = get(key);
    return stored == null || (merged == null && stored.isDue(stamp)) ? null : stored;
  }

  /** The time from which TTLs count. */
  long ttlsFrom() {
    return ttlsFrom;
  }

  void countTtlsFrom(long epochMillis) {
    ttlsFrom = shardTimeAt(epochMillis);
  }

  /** That Unix time if it is near, else the stamp. In a batch, it is one moment for all shards. */
  long shardTimeAt(long millis) {
    long now = merged == null ? stamp : merged.moment();
    long tolerance = Step.AsOf.TOLERANCE.toMillis();
    return millis >= now - tolerance && millis <= now + tolerance ? stamp + millis - now : stamp;
  }

  void countTtlsFromStamp() {
    ttlsFrom = stamp;
  }

  /** The deadline for a positive TTL. It lies after the stamp. */
  long deadline(long ttlMillis, StoreRules rules) {
    long deadline = rules.deadline(ttlsFrom, ttlMillis);
    return ttlsFrom < stamp ? Math.max(deadline, stamp + 1) : deadline;
  }

  /** The new revision of every key that this write changes. */
  Revision revision() {
    return new Revision(index);
  }

  WriteBounds bounds() {
    return bounds;
  }

  WriteMemory memory() {
    return memory;
  }

  @Nullable StoredValue get(Key key) {
    Change last = lastChangeIfOf(key);
    StoredValue stored = last == null ? table.get(key) : last.after;
    if (stored != null
        && touches
        && (countsChanges() || (accesses.isOn() && stored.revision() != index))
        && !isLastUsed(key)) {
      used.add(key);
    }
    return stored;
  }

  /** Like {@link #get}, for a check that does not count as a use of the key. */
  @Nullable StoredValue peek(Key key) {
    return table.get(key);
  }

  private boolean isLastUsed(Key key) {
    return !used.isEmpty() && used.getLast().equals(key);
  }

  /** If not, the revision of a changed key tells its time. */
  private boolean countsChanges() {
    return merged != null || accesses.recordsWrites();
  }

  /** Pipelines often change one collection many times. A merged table must see each use. */
  private @Nullable Change lastChangeIfOf(Key key) {
    return merged == null && !changes.isEmpty() && changes.getLast().key.equals(key)
        ? changes.getLast()
        : null;
  }

  LoopBudget budget() {
    return budget;
  }

  /** The table, if this is the run of a coordinator. */
  @Nullable MergedTable merged() {
    return merged;
  }

  KeyAccesses accesses() {
    return accesses;
  }

  /** Counts the hits and misses of a step. See {@link KeyLookups#touches} for {@code ofClient}. */
  void beginStep(Step step, boolean ofClient) {
    if (merged != null || accesses.isOn()) {
      touches = KeyLookups.touches(step, ofClient);
      List<Key> counted = KeyLookups.counted(step);
      for (int i = 0; i < counted.size(); i++) { // most steps have none, and need no iterator
        Key key = counted.get(i);
        (merged != null ? merged : accesses.counter).lookedUp(key, peek(key) != null);
      }
    }
  }

  /** Whether what follows counts as a use, until {@link #endStep}. */
  void setTouches(boolean isUse) {
    touches = isUse;
  }

  /** A step counts once for each key that it has read or changed. */
  void endStep() {
    if (!used.isEmpty()) {
      (used.size() == 1 ? used : new LinkedHashSet<>(used))
          .forEach(merged == null ? key -> accesses.touch(key, stamp) : merged::used);
      used.clear();
    }
    touches = true;
  }

  private void recordAccesses() {
    if (!accesses.recordsWrites()) {
      accesses.wrote(index, stamp);
    }
    for (int i = 0; twice && i < changes.size(); i++) { // each removal sets it
      Change change = changes.get(i);
      if (change.after == null && (changes.size() == 1 || table.get(change.key) == null)) {
        accesses.forget(change.key);
      }
    }
    givenUses.forEach(Runnable::run);
    givenUses.clear();
  }

  void setUse(Key key, boolean frequency, long amount) {
    if (accesses.isOn()) {
      givenUses.add(() -> accesses.setUse(key, frequency, amount, stamp));
    }
  }

  /** Returns the previous value. */
  @Nullable StoredValue put(Key key, Bytes value, long deadline, List<Cause> causes) {
    memory.wrote(value.length());
    if (strings.isLong(value.length()) && strings.maySplit(peek(key), value.length())) {
      return put(key, strings.split(value.array(), value.length()), deadline, causes);
    }
    return put(key, StoredValue.of(key.bytes(), value, index, deadline), causes);
  }

  /** Gives a key what another one holds, or the same key another deadline. */
  @Nullable StoredValue put(Key key, StoredValue content, long deadline, List<Cause> causes) {
    if (!content.hasElements()) {
      budget.spendOn(content); // a whole string is copied, and it may be long
    }
    if (strings.isLong(content.length()) && strings.maySplit(content, content.length())) {
      return put(key, content.value(), deadline, causes);
    }
    memory.wrote(content.hasElements() ? 0 : content.length());
    return put(key, content.as(key.bytes(), index, deadline), causes);
  }

  @Nullable StoredValue put(Key key, StringPieces string, long deadline, List<Cause> causes) {
    return put(key, string.entry(key.bytes(), index, deadline), causes);
  }

  /** Stores a cell that has the revision of this write. */
  @Nullable StoredValue put(Key key, StoredValue after, List<Cause> causes) {
    StoredValue before = table.put(key.bytes().array(), after);
    stored(key, before, after, causes);
    return before;
  }

  /** Notes a cell of this revision that is in the table already. */
  void stored(Key key, @Nullable StoredValue before, StoredValue after, List<Cause> causes) {
    twice |= before != null && before.revision() == index;
    memory.hold(CommandMemory.CHANGED_KEY + key.bytes().length());
    if (countsChanges()) {
      if ((touches || before == null) && !isLastUsed(key)) {
        used.add(key);
      }
    } else if (isLastUsed(key)) {
      used.removeLast(); // the change stands for it
    } else if (!touches && before != null && before.revision() != index) {
      accesses.keepIdleTime(key, before.revision(), index, stamp);
    }
    changes.add(new Change(key, before, after, causes));
  }

  /** Creates or changes the key of a collection. */
  void putCollection(Key key, CollectionType type, long number, long deadline, List<Cause> causes) {
    Change last = lastChangeIfOf(key);
    StoredValue stored = last == null ? null : last.after;
    if (stored != null
        && stored.isCollection()
        && stored.number() == number
        && stored.deadline() == deadline
        && stored.revision() == index
        && !stored.hasFieldDeadlines()) {
      stored(key, stored, stored, causes);
    } else {
      put(key, StoredValue.collection(key.bytes(), type, number, index, deadline), causes);
    }
  }

  /** Removes a key that exists. */
  void remove(Key key, List<Cause> causes) {
    twice = true; // possibly: a later put does not see that the key was removed
    memory.hold(CommandMemory.CHANGED_KEY + key.bytes().length());
    changes.add(new Change(key, table.remove(key), null, causes));
  }

  Outcome outcomeOfSet(boolean created) {
    if (created) {
      return done(new Result.Written(revision(), true));
    }
    if (replaced == null) {
      replaced = new Outcome.Done(new Result.Written(revision(), false), QUORUM);
    }
    return replaced;
  }

  /** Replaces the value and keeps the deadline. */
  Outcome update(Key key, Bytes value, @Nullable StoredValue before, List<Cause> causes) {
    put(key, value, before == null ? StoredValue.NO_DEADLINE : before.deadline(), causes);
    return done(new Result.Updated(value, revision()));
  }

  /** The elements of all collections. */
  ElementChanges elements() {
    return elements;
  }

  StringWriter strings() {
    return strings;
  }

  /** The string of a key that holds no collection; null if there is no key. */
  @Nullable Bytes stringOf(@Nullable StoredValue stored) {
    budget.spendOn(stored);
    return stored == null ? null : stored.string(elements.cells());
  }

  /** The number of changes of keys so far. */
  int size() {
    return changes.size();
  }

  /** Visits the key and the number of causes of each change from that number on. */
  void countCauses(int since, ObjIntConsumer<Key> visitor) {
    changes.subList(since, size()).forEach(one -> visitor.accept(one.key, one.causes.size()));
  }

  /**
   * Merges the changes from that number on into earlier ones of the same strings, which hold the
   * values to undo to. Afterwards nothing may be undone to a point between the two.
   *
   * @param latest the number of the last change of some keys, which this keeps up to date
   */
  void mergeOverwrites(int since, Map<Key, Integer> latest) {
    boolean mayMerge = !elements.changedSince(since); // their records name positions
    List<Change> fresh = List.copyOf(changes.subList(since, changes.size()));
    changes.subList(since, changes.size()).clear();
    for (Change change : fresh) {
      Integer at = latest.get(change.key);
      if (at == null || !mayMerge || hasElements(change.before) || hasElements(change.after)) {
        latest.put(change.key, changes.size());
        changes.add(change);
        continue;
      }
      Change earlier = changes.get(at);
      changes.set(
          at,
          new Change(
              change.key, earlier.before, change.after, joined(earlier.causes, change.causes)));
      long overwritten = change.before == null ? 0 : change.before.length();
      memory.setWritten(Math.max(0, memory.written() - overwritten));
      memory.hold(CAUSE_BYTES - CommandMemory.CHANGED_KEY - change.key.bytes().length());
    }
  }

  private static boolean hasElements(@Nullable StoredValue stored) {
    return stored != null && stored.hasElements();
  }

  /** An {@link ArrayList} is the result of an earlier call, and grows in place. */
  private static List<Cause> joined(List<Cause> first, List<Cause> more) {
    List<Cause> all = first instanceof ArrayList<Cause> own ? own : new ArrayList<>(first);
    for (int i = 0; i < more.size(); i++) { // addAll would copy them first
      all.add(more.get(i));
    }
    return all;
  }

  void undoDownTo(int size) {
    elements.undoDownTo(size);
    while (changes.size() > size) {
      Change change = changes.removeLast();
      if (change.before == null) {
        table.remove(change.key);
        endStep(); // only a key that exists may have a record
        accesses.forget(change.key);
      } else {
        table.put(change.key.bytes().array(), change.before);
      }
    }
    if (merged != null) {
      merged.undoFlushes(index, size);
    }
  }

  /**
   * Adds one event to the history for each changed key, with all its causes and its final value.
   */
  void publish() {
    budget.spent(changes.size());
    endStep();
    if (accesses.isOn()) {
      recordAccesses();
    }
    for (Change change : changes) {
      if (!change.isOnlyEvent()) {
        elements.replaced(change.before, change.after);
      }
    }
    strings.publish(history, index);
    elements.publish(history);
    if (merged != null) { // its effects need only the causes
      changes.forEach(change -> merged.changed(change.key, change.causes));
    } else if (!twice || changes.size() == 1) {
      changes.forEach(change -> publish(change, change, change.causes));
    } else if (!changes.isEmpty()) {
      Map<Key, KeyChanges> byKey = new LinkedHashMap<>();
      KeyChanges recent = null;
      for (Change change : changes) {
        if (recent == null || !recent.last.key.equals(change.key)) {
          recent = byKey.get(change.key);
        }
        if (recent == null) {
          recent = new KeyChanges(change);
          byKey.put(change.key, recent);
        } else {
          recent.add(change);
        }
      }
      byKey.values().forEach(whole -> publish(whole.first, whole.last, whole.causes));
    }
    changes.clear();
    twice = false;
  }

  private void publish(Change first, Change last, List<Cause> causes) {
    // A key that was written in between has changed, even if it is absent again.
    StoredValue removed = first.after == null && first.equals(last) ? first.before : null;
    long visibleAt = removed == null ? index : Math.min(index, history.expiredAt(removed));
    boolean hadExpired = removed != null && removed.isDue(stamp());
    history.add(event(last), causes, first.before == null, hadExpired, visibleAt);
  }

  /** The value that is in the table, or a removal. */
  private StoredValue event(Change change) {
    return change.after == null ? StoredValue.removal(change.key.bytes(), index) : change.after;
  }

  /** All changes of one key. */
  private static final class KeyChanges {
    final Change first;
    Change last;
    List<Cause> causes;

    KeyChanges(Change first) {
      this.first = first;
      this.last = first;
      this.causes = first.causes; // shared, since few keys are changed twice
    }

    void add(Change change) {
      last = change;
      causes = joined(causes, change.causes);
    }
  }

  /**
   * Limits the size of the written values, since watches get them in one message, and the requester
   * gets appended values in one, too.
   */
  Outcome bounded(Outcome outcome) {
    Refusal tooMuch = memory.claim(0, budget);
    if (tooMuch != null) {
      return new Outcome.Refused(tooMuch);
    }
    return memory.written() <= bounds.operation()
        ? outcome
        : new Outcome.Refused(
            new Refusal.TooLarge("what the batch writes", memory.written(), bounds.operation()));
  }

  /**
   * Refuses changes that add data while the memory is full. A TTL takes memory too, but is allowed:
   * clients use it to free memory.
   *
   * @param since the number of changes before this one
   */
  Outcome checkCapacity(Outcome outcome, int since) {
    if (bounds.room() == WriteBounds.Room.FREE || outcome instanceof Outcome.Refused) {
      return outcome;
    }
    return growth(since) > 0 ? new Outcome.Refused(bounds.lackOfRoom()) : outcome;
  }

  /**
   * While little memory is left, a short command may add no more data than a request could bring.
   */
  Outcome.@Nullable Refused overshoot() {
    long growth = bounds.nearlyFull() && memory.held() > bounds.operation() ? growth(0) : 0;
    return growth <= bounds.operation()
        ? null
        : new Outcome.Refused(RefusalKind.LARGE_GROWTH.tooLarge(growth, bounds.operation()));
  }

  private long growth(int since) {
    long growth = elements.growth(since);
    for (Change change : changes.subList(since, changes.size())) {
      growth += BPlusTree.growth(change.before, change.after);
      growth += strings.growth(change.before, change.after);
    }
    return growth;
  }

  /** Refuses a value that has grown beyond its limit. */
  Outcome.@Nullable Refused tooLarge(Key key, long size) {
    if (size <= bounds.value()) {
      return null;
    }
    String what = "the value of key '%s' with what is appended".formatted(key);
    return new Outcome.Refused(
        new Refusal.TooLarge(what, size, bounds.value(), RefusalKind.LARGE_VALUE));
  }

  /** The first check that does not hold. */
  Outcome.@Nullable Refused firstFailure(List<Operation.Check> checks) {
    for (Operation.Check check : checks) {
      StoredValue stored = check.condition() instanceof Condition.Always ? null : peek(check.key());
      if (!holds(check.condition(), stored)) {
        return conditionFailed(check.key(), stored);
      }
    }
    return null;
  }

  boolean holds(Condition condition, @Nullable StoredValue stored) {
    return switch (condition) {
      case Condition.Always _ -> true;
      case Condition.Absent _ -> stored == null;
      case Condition.Present _ -> stored != null;
      case Condition.AtRevision(Revision revision) -> {
        if (merged != null && stored != null) {
          merged.usesRevisionOf(stored);
        }
        yield stored != null && stored.revision() == revision.index();
      }
      case Condition.Holds(Bytes value) ->
          stored != null
              && !stored.isCollection()
              && stored.stringLength() == value.length()
              && Objects.equals(value, stringOf(stored));
      case Condition.Seen _ -> false; // refused before: it would need a keyspace without leaders
    };
  }

  static Outcome done(Result result) {
    return new Outcome.Done(result, QUORUM);
  }

  static Outcome.Refused conditionFailed(Key key, @Nullable StoredValue stored) {
    Revision revision = stored == null ? Revision.NONE : new Revision(stored.revision());
    return new Outcome.Refused(new Refusal.ConditionFailed(key, revision));
  }
}
