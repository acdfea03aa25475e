package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Context;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.store.transaction.ShardQuestion;
import dev.memdi.table.ElementReader;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.LiveFields;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.layered.RowPages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers reads from a table at a shard time. Keys and fields whose deadline has passed are hidden.
 * They are gone for good once an entry has a stamp at or after their deadline, even if they are
 * still stored. So a read hides them by the last stamp if that is later than its own time.
 */
final class TableReader {
  private static final Result MISSING = new Result.Missing();

  /** Up to a hundred elements are copied before they are counted, each for a part of a unit. */
  private static final int UNCOUNTED_WORK = 16;

  private final Table table;
  private final StateMachine state;
  private final LoopBudget budget;
  private final KeyUses.Match due = this::isDue; // so that no read allocates it
  private long memory = StoreBounds.DEFAULT.commandMemory().getAsLong();
  private long dueBy; // the shard time for that match

  TableReader(Table table, StateMachine state, LoopBudget budget) {
    this.table = table;
    this.state = state;
    this.budget = budget;
  }

  /** Sets the heap that one read may use. */
  void limitMemory(long bytes) {
    memory = bytes;
  }

  /**
   * A page has at most {@code pageBytes} bytes, or a single larger entry. A collection that is read
   * as a whole may have {@code answerBytes}. The result is a refusal if it has more than {@code
   * allowed} bytes.
   */
  Result read(Operation.Read read, long shardTime, long pageBytes, long answerBytes, long allowed) {
    budget.spend(read instanceof Operation.UnchangedSince asked ? asked.keys().size() : 1);
    OrderedCells cells = table.elements().cells();
    Result result =
        switch (read) {
          case Operation.Get(Key key) -> get(key, shardTime);
          case Operation.Contains(Key key) ->
              look(key, visible(key, shardTime), false, cells, shardTime);
          case Operation.GetVersions(Key key) ->
              new Result.Versions(
                  get(key, shardTime) instanceof Result.Found found ? List.of(found) : List.of(),
                  new Context(Bytes.EMPTY));
          case Operation.GetMany(List<Key> keys) ->
              Objects.requireNonNull(
                  Allowance.many(keys, key -> get(key, shardTime), allowed, answerBytes));
          case Operation.ReadEach(List<Operation.Read> reads) -> {
            int[] position = {0};
            Function<Operation.Read, @Nullable Result> timed =
                each -> {
                  Result one = read(each, shardTime, pageBytes, answerBytes, Long.MAX_VALUE);
                  budget.timer.lap(position[0]++);
                  return one;
                };
            yield Objects.requireNonNull(Allowance.many(reads, timed, allowed, answerBytes));
          }
          case Operation.Scan _, Operation.Names _ ->
              scan(read, table.keys(), cells, shardTime, expiryTime(shardTime), pageBytes, budget);
          case Operation.Elements elements ->
              elements(
                  elements,
                  visible(elements.key(), shardTime),
                  cells,
                  expiryTime(shardTime),
                  pageBytes,
                  answerBytes,
                  budget,
                  memory);
          case Operation.Call(CommandCall call) ->
              new CommandKeys(
                      key -> visible(key, shardTime),
                      cells,
                      state.appliedIndex(),
                      shardTime,
                      expiryTime(shardTime),
                      budget,
                      memory)
                  .read(call, answerBytes, state.accesses());
          case Operation.Fetch fetch when KeyDraw.isIn(fetch) ->
              KeyDraw.toResult(table.draw(KeyDraw.of(fetch).prefix(), KeyDraw.of(fetch).seed()));
          case Operation.Fetch(Bytes query) when ShardQuestion.isIn(query) -> {
            spendOnCount(shardTime);
            yield new Result.Replied(
                ReplyValue.bulk(
                    ShardQuestion.answer(query, table, state.accesses(), expiryTime(shardTime))));
          }
          case Operation.Fetch(Bytes query) ->
              new Result.Replied(ReplyValue.bulk(RowPages.answer(table, query, pageBytes / 4 + 1)));
          case Operation.UnchangedSince unchanged -> state.unchanged(unchanged, shardTime);
          case Operation.Count(Bytes prefix) -> {
            spendOnCount(shardTime);
            yield new Result.Counted(table.countAt(prefix, expiryTime(shardTime)));
          }
        };
    return result instanceof Result.Many ? result : Allowance.bound(result, allowed);
  }

  /** A count may have to read the expired keys, which an event loop must not do. */
  private void spendOnCount(long shardTime) {
    budget.spend(table.hasBacklog(expiryTime(shardTime)) ? table.count() : 0);
  }

  /** Whether the result of {@code read} may depend on a deadline that no stamp has reached yet. */
  boolean touchesDue(Operation.Read read, long shardTime) {
    if (table.nextDeadline() > shardTime || shardTime <= state.stamp()) {
      return false;
    }
    dueBy = shardTime;
    return KeyUses.anyMatch(read, due);
  }

  private Result get(Key key, long shardTime) {
    StoredValue stored = visible(key, shardTime);
    budget.spendOn(stored);
    return look(key, stored, true, table.elements().cells(), shardTime);
  }

  /** The result for a key that holds {@code stored}; without its value, the result has the type. */
  static Result look(
      Key key,
      @Nullable StoredValue stored,
      boolean withValue,
      OrderedCells cells,
      long shardTime) {
    if (stored == null) {
      return MISSING;
    }
    if (stored.isCollection() && withValue) {
      return new Result.Failed(wrongType(key, stored));
    }
    return new Result.Found(
        withValue ? stored.string(cells) : type(stored),
        new Revision(stored.revision()),
        ttl(stored, shardTime));
  }

  /** See {@link Operation.Contains}. */
  private static Bytes type(StoredValue stored) {
    return stored.isCollection() ? Bytes.utf8(stored.type().text()) : Bytes.EMPTY;
  }

  static Refusal wrongType(Key key, StoredValue holds) {
    return holds.isCollection()
        ? Refusal.Invalid.wrongType(key, holds.type())
        : Refusal.Invalid.notCollection(key);
  }

  /** Reads the collection that {@code stored} names, without the fields that have expired. */
  static Result elements(
      Operation.Elements read,
      @Nullable StoredValue stored,
      OrderedCells cells,
      long fieldTime,
      long pageBytes,
      long answerBytes,
      LoopBudget budget,
      long memory) {
    if (stored == null) {
      return ElementReader.ofNothing(read.query());
    }
    if (!stored.isCollection() || stored.type() != read.type()) {
      return new Result.Failed(wrongType(read.key(), stored));
    }
    OrderedCells live = LiveFields.of(cells, stored, fieldTime);
    ElementReader reader = new ElementReader(live, stored.number());
    Supplier<@Nullable Refusal> admission =
        () -> {
          Refusal refusal =
              CommandMemory.claim(CommandMemory.of(read.query(), reader), memory, budget);
          if (refusal == null) {
            budget.spend(scans(read) ? LiveFields.hidden(live) : 0);
            budget.spendOn(read.query(), cells, stored);
          }
          return refusal;
        };
    if (read.query() instanceof ElementQuery.All(boolean values)
        && !stored.hasDueField(fieldTime)) {
      budget.spend(UNCOUNTED_WORK);
      return reader.all(values, answerBytes, CommandMemory.uncounted(memory), admission);
    }
    Refusal refusal = admission.get();
    return refusal == null
        ? reader.read(read.query(), pageBytes, answerBytes)
        : new Result.Failed(refusal);
  }

  static boolean scans(Operation.Elements read) {
    return switch (read.query()) {
      case ElementQuery.Named _, ElementQuery.Size _, ElementQuery.Memory _ -> false;
      case ElementQuery.All _, ElementQuery.Page _, ElementQuery.Sample _ -> true;
    };
  }

  /** The outcome of a step or a read that may have failed. */
  static Outcome outcome(Result result) {
    return result instanceof Result.Failed(Refusal refusal)
        ? new Outcome.Refused(refusal)
        : WriteTransaction.done(result);
  }

  /** Scans values, or the types of all keys. */
  static Result scan(
      Operation.Read read,
      OrderedCells keys,
      OrderedCells cells,
      long shardTime,
      long expiryTime,
      long pageBytes,
      LoopBudget budget) {
    boolean values = read instanceof Operation.Scan;
    Operation.Scan scan =
        read instanceof Operation.Names(Bytes prefix, Optional<Key> after, int limit)
            ? new Operation.Scan(prefix, after, limit)
            : (Operation.Scan) read;
    List<Result.Entry> entries = new ArrayList<>();
    boolean[] more = new boolean[1];
    long[] bytes = new long[1];
    Table.scan(
        keys,
        scan.prefix(),
        scan.after().orElse(null),
        stored -> {
          budget.spendOn(values ? stored : null);
          if (stored.isDue(expiryTime) || (values && stored.isCollection())) {
            return true;
          }
          if (values && !entries.isEmpty() && bytes[0] + stored.stringLength() > pageBytes) {
            more[0] = true; // before a long string is copied in vain
            return false;
          }
          Bytes value = values ? stored.string(cells) : type(stored);
          Result.Entry entry = entry(stored, value, shardTime);
          bytes[0] += SizeEstimate.of(entry);
          more[0] = entries.size() == scan.limit() || (!entries.isEmpty() && bytes[0] > pageBytes);
          if (!more[0]) {
            entries.add(entry);
          }
          return !more[0];
        });
    return new Result.Page(entries, more[0]);
  }

  private @Nullable StoredValue visible(Key key, long shardTime) {
    StoredValue stored = table.get(key);
    return stored == null || stored.isDue(expiryTime(shardTime)) ? null : stored;
  }

  private long expiryTime(long shardTime) {
    return Math.max(shardTime, state.stamp());
  }

  private boolean isDue(Key key, KeyUses.Use use) {
    if (use != KeyUses.Use.READ) {
      return use.isPrefix() && table.mayHaveDue(List.of(key.bytes()), dueBy);
    }
    StoredValue stored = table.get(key);
    return stored != null
        && !stored.isDue(state.stamp())
        && (stored.isDue(dueBy)
            || (stored.hasDueField(dueBy) && deadlines(stored).firstAfter(state.stamp()) <= dueBy));
  }

  private FieldDeadlines deadlines(StoredValue hash) {
    return new FieldDeadlines(table.elements().cells(), hash.number());
  }

  static Result.Entry entry(StoredValue stored, Bytes value, long shardTime) {
    return new Result.Entry(
        new Key(stored.key()), value, new Revision(stored.revision()), ttl(stored, shardTime));
  }

  private static Optional<Duration> ttl(StoredValue stored, long shardTime) {
    return stored.hasDeadline()
        ? Optional.of(Duration.ofMillis(stored.deadline() - shardTime))
        : Optional.empty();
  }
}
