package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.wire.ContextCodec;
import dev.memdi.store.Sums;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Executes operations on one replica of a partition. */
public final class KeyOperations {
  /** All values of a key have to fit into one message. */
  public static final long MAX_BYTES = 32 << 20;

  private final PartitionState state;
  private final KeyTable table;
  private final KeyReader reader;
  private final Clock clock;
  private final Supplier<Room> room;
  private final LocalWrites writes;
  private final CollectionOperations collections;
  private final KeyExpiry expiry;
  private final Siblings siblings;
  private final ClientContexts contexts;

  /**
   * @param room whether the replicas have heap and disk for more data
   * @param pageBytes the size at which a page of a scan ends
   * @param answerBytes the largest answer to one request
   * @param stable the causally stable writes, see {@link KeyExpiry}
   */
  public KeyOperations(
      String keyspace,
      Siblings siblings,
      PartitionState state,
      RetiredWriters retired,
      Clock clock,
      Supplier<Room> room,
      long pageBytes,
      long answerBytes,
      PartitionListener listener,
      Supplier<DotSet> stable) {
    this.state = state;
    this.table = state.table();
    this.clock = clock;
    this.room = room;
    this.siblings = siblings;
    this.contexts = new ClientContexts(new ContextCodec(keyspace), siblings, state, retired);
    this.reader =
        new KeyReader(table, clock, pageBytes, answerBytes, siblings.shown(), contexts::of);
    this.writes = new LocalWrites(state, clock, listener);
    this.collections = new CollectionOperations(state, reader, writes);
    this.expiry =
        new KeyExpiry(state, writes, clock, collections, siblings.shown(), stable, listener);
  }

  /** Whether the replicas have heap and disk for more data. */
  public Room room() {
    return room.get();
  }

  /** Why this can't be done here; empty if it can. */
  public Optional<Refusal> refuse(Operation operation) {
    boolean adds =
        operation instanceof Operation.Set
            || operation instanceof Operation.SetMany
            || operation instanceof Operation.Increment;
    Room left = adds ? room() : Room.FREE;
    return left != Room.FREE ? Optional.of(left.refusal()) : contexts.refuse(operation);
  }

  public LocalWrites writes() {
    return writes;
  }

  public KeyExpiry expiry() {
    return expiry;
  }

  /** All keys as of now, in pages of that size. */
  public PartitionSnapshot snapshot(long pageBytes) {
    return new PartitionSnapshot(table.view(), clock.epochMillis(), pageBytes, siblings.shown());
  }

  /** The writes since the last call, by key. */
  public Map<Key, DotSet> takeWritten() {
    return writes.takeUnsent();
  }

  /**
   * The result of an operation.
   *
   * @param writes the dots that a replica needs in order to have the operation's effect
   */
  public record Executed(Result result, DotSet writes) {}

  public Executed execute(Operation operation) {
    writes.beginOperation();
    Result result = result(operation);
    table.endChanges();
    return new Executed(result, writes.ofOperation());
  }

  private Result result(Operation operation) {
    return switch (operation) {
      case Operation.Read read -> reader.read(read);
      case Operation.Set set -> set(set, replaced(set.key(), set.condition()));
      case Operation.Delete(Key key, Condition.Seen seen) -> delete(key, replaced(key, seen));
      case Operation.Delete delete -> delete(delete.key());
      case Operation.SetMany many -> each(many.sets());
      case Operation.Increment(Key key, long delta) -> increment(key, delta);
      case Operation.Steps steps -> each(steps);
      case Operation.Write other ->
          throw new IllegalArgumentException("refused before: " + other.getClass());
    };
  }

  private Result each(List<? extends Operation> operations) {
    return new Result.Many(operations.stream().map(this::result).toList());
  }

  private Result each(Operation.Steps all) {
    List<Result> results = new ArrayList<>();
    for (Step step : all.steps()) {
      results.add(Step.failNext(all.steps(), results).orElseGet(() -> step(step)));
      table.endChanges();
    }
    return new Result.Many(results);
  }

  /** Steps that have only arrived together. Each is done for itself, or fails for itself. */
  private Result step(Step step) {
    return switch (step) {
      case Step.Look(Key key) -> result(new Operation.Get(key));
      case Step.Peek(Key key) -> result(new Operation.Contains(key));
      case Step.Make(Operation.Change change) ->
          refuse(change).<Result>map(Result.Failed::new).orElseGet(() -> result(change));
      case Step.Together together ->
          refuse(together)
              .<Result>map(Result.Failed::new)
              .orElseGet(() -> each(together.batch().changes()));
      case Step.Inspect(Operation.Elements read) -> result(read);
      case Step.Alter alter -> edit(alter);
      case Step.OnStrings(Step inner) -> {
        Optional<Result> wrong =
            inner.keys().stream()
                .flatMap(key -> notString(key).or(() -> hasSiblings(key)).stream())
                .findFirst();
        yield wrong.orElseGet(() -> step(inner));
      }
      case Step.Retime(Key key, Optional<Duration> ttl, Step.When when)
          when when == Step.When.ALWAYS || (when == Step.When.SOME && ttl.isEmpty()) ->
          retime(key, ttl, when);
      default -> new Result.Failed(Refusal.Invalid.needsLeader("this command"));
    };
  }

  private Result edit(Step.Alter alter) {
    Room left = room();
    if (left != Room.FREE
        && !(alter.edit() instanceof ElementEdit.Remove
            || alter.edit() instanceof ElementEdit.Retime)) {
      return new Result.Failed(left.refusal());
    }
    expiry.expire(TableKeys.of(alter.key()));
    table.explain(alter);
    return collections.edit(alter);
  }

  private Optional<Result> notString(Key key) {
    return reader
        .shown(key)
        .filter(Version::isHeader)
        .map(shown -> new Result.Failed(KeyReader.wrongType(key, shown)));
  }

  /** A command that can't return the value, such as {@code GETDEL}, must not change it either. */
  private Optional<Result> hasSiblings(Key key) {
    return Optional.of(reader.read(new Operation.Get(key)))
        .filter(
            read -> read instanceof Result.Failed(Refusal.Invalid why) && why.isAboutSiblings());
  }

  /** A command of several changes. Without conditions, each is done for itself. */
  private Optional<Refusal> refuse(Step.Together together) {
    return together.batch().checks().isEmpty()
        ? together.batch().changes().stream().flatMap(each -> refuse(each).stream()).findFirst()
        : Optional.of(Refusal.Invalid.needsLeader("a write with a condition"));
  }

  /** Changes the deadline alone, so that a value that was set at the same time stays. */
  private Result retime(Key key, Optional<Duration> ttl, Step.When when) {
    Optional<Result> several = hasSiblings(key);
    if (several.isPresent()) {
      return several.get();
    }
    Optional<Version> before = reader.shown(key);
    boolean persists = when == Step.When.SOME;
    if (before.isEmpty() || (persists && before.get().deadline() == Version.NO_DEADLINE)) {
      Revision revision = new Revision(before.map(Version::stamp).orElse(0L));
      return new Result.Failed(new Refusal.ConditionFailed(key, revision));
    }
    if (ttl.isPresent() && !ttl.get().isPositive()) {
      return delete(key);
    }
    long deadline = ttl.map(writes::deadline).orElse(Version.NO_DEADLINE);
    return new Result.Written(new Revision(writes.retime(TableKeys.of(key), deadline)), false);
  }

  /** The causal context of a write. Of a counter, it cancels all that this node has. */
  private Replaced replaced(Key key, Condition condition) {
    Key row = TableKeys.of(key);
    boolean isCounter = table.get(row).stream().anyMatch(Version::isCounter);
    DotSet all = state.seen(row);
    if (condition instanceof Condition.Seen(Context context)) {
      Replaced seen = contexts.read(key, context).orElseThrow();
      return isCounter || !seen.entries().isEmpty() || !siblings.shown() ? seen.and(all) : seen;
    }
    return Replaced.of(siblings.blind() == Siblings.Blind.BESIDE && !isCounter ? DotSet.NONE : all);
  }

  private Result set(Operation.Set set, Replaced replaced) {
    Key row = TableKeys.of(set.key());
    if (siblings.shown()) {
      List<Version> beside = new ArrayList<>(table.get(row));
      beside.removeIf(version -> version.isCounter() || replaced.writes().contains(version.dot()));
      long bytes = beside.stream().mapToLong(version -> version.value().length()).sum();
      if (beside.size() >= Siblings.MOST || bytes + set.value().length() > MAX_BYTES) {
        return new Result.Failed(Refusal.Invalid.siblings(set.key(), beside.size()));
      }
    }
    Optional<Version> before = reader.shown(set.key());
    long deadline =
        switch (set.expiry()) {
          case Expiry.Never never -> Version.NO_DEADLINE;
          case Expiry.Keep keep -> before.map(Version::deadline).orElse(Version.NO_DEADLINE);
          case Expiry.After(Duration ttl) -> writes.deadline(ttl);
        };
    deleteElements(set.key(), replaced.writes());
    long stamp = writes.set(row, replaced, deadline, set.value());
    return new Result.Written(new Revision(stamp), before.isEmpty());
  }

  /** Adds to what this node has. Increments at other nodes add up with it. */
  private Result increment(Key key, long delta) {
    expiry.expire(TableKeys.of(key));
    List<Version> visible = reader.visible(key);
    if (reader.get(key, visible) instanceof Result.Failed several) {
      return several;
    }
    return switch (Sums.add(key, visible.isEmpty() ? null : visible.getFirst().value(), delta)) {
      case Sums.None(Refusal refusal) -> new Result.Failed(refusal);
      case Sums.Sum(Bytes sum) ->
          new Result.Updated(sum, new Revision(writes.add(TableKeys.of(key), delta)));
    };
  }

  private Result.Deleted delete(Key key) {
    Key row = TableKeys.of(key);
    if (table.get(row).stream().allMatch(Version::isCancelled) && reader.shown(key).isEmpty()) {
      writes.foundDone(); // another deletion may be in flight
      return new Result.Deleted(new Revision(writes.nextStamp(row)), false);
    }
    return delete(key, Replaced.of(state.seen(row)));
  }

  /** Deletes what a client has seen, even if it is not here yet. */
  private Result.Deleted delete(Key key, Replaced replaced) {
    boolean existed = reader.shown(key).isPresent();
    deleteElements(key, replaced.writes());
    return new Result.Deleted(new Revision(writes.delete(TableKeys.of(key), replaced)), existed);
  }

  /** Deletes the elements that a write of the key replaces. */
  private void deleteElements(Key key, DotSet replaced) {
    Key row = TableKeys.of(key);
    List<Version> before = table.get(row);
    if (before.isEmpty()
        || before.stream().anyMatch(each -> each.isHeader() && replaced.contains(each.dot()))) {
      boolean all = replaced.containsAll(state.seen(row));
      collections.deleteElements(key, element -> all || replaced.contains(element.dot()));
    }
  }
}
