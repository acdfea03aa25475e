package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.StringView;
import dev.memdi.command.document.IncompleteDocumentException;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.engine.EngineException;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.store.history.Causes;
import dev.memdi.store.transaction.MergedTable;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The keys of a shard for one run of a command. It counts its work, and bounds its memory. */
final class CommandKeys implements Keys {
  /**
   * The units of work that a write may do if its bounds have no memory, as in the logs of memdi 0.2
   * and before. Replay depends on it.
   */
  static final long MAX_WORK = 400_000;

  /**
   * A command may do more work for each of its arguments, since the size of requests is bounded.
   */
  private static final int WORK_PER_ARGUMENT = 16;

  private static final int BYTES_PER_UNIT = 256;

  /** No command lives to do that much work, and sums of it don't overflow. */
  private static final long ENDLESS = Long.MAX_VALUE / 4 / BYTES_PER_UNIT;

  private final Function<Key, @Nullable StoredValue> keys;
  private final OrderedCells elements;
  private final long revision;
  private final long fieldTime;
  private final Function<Step, Outcome> steps;
  private final @Nullable WriteTransaction transaction;
  private final LoopBudget budget;
  private @Nullable CommandCollection first; // most commands have one collection, and need no map
  private @Nullable Map<Key, CommandCollection> further;
  private @Nullable KeyAccesses accesses; // null in a write, whose result all replicas must share
  private @Nullable StoredValue firstFound;
  private int unannounced; // collections that have changed since their last event
  private final long memory;
  private long held; // by what was read; the transaction counts the changes
  private boolean skims;
  private long workLeft;

  /**
   * For a read of the state at a revision. {@code keys} hides those that have expired. Fields of
   * hashes expire by {@code fieldTime}.
   */
  CommandKeys(
      Function<Key, @Nullable StoredValue> keys,
      OrderedCells elements,
      long revision,
      long shardTime,
      long fieldTime,
      LoopBudget budget,
      long memory) {
    this.keys = keys;
    this.elements = elements;
    this.revision = revision;
    this.fieldTime = fieldTime;
    this.steps = step -> TableReader.outcome(read(step, shardTime));
    this.transaction = null;
    this.budget = budget;
    this.memory = memory;
    this.workLeft = ENDLESS;
  }

  /** For a write. {@code steps} undoes a step that fails. */
  CommandKeys(WriteTransaction transaction, Function<Step, Outcome> steps) {
    this.keys = transaction::getUnlessDue;
    this.elements = transaction.elements().cells();
    this.revision = transaction.revision().index();
    this.fieldTime = transaction.stamp();
    this.steps = steps;
    this.transaction = transaction;
    this.budget = transaction.budget();
    this.memory = transaction.memory().allowed();
    this.workLeft = transaction.bounds().allowsLargeData() ? ENDLESS : MAX_WORK;
    transaction.noteCommands();
  }

  /** Runs a command that only reads. */
  Result read(CommandCall call, long answerBytes, KeyAccesses recorded) {
    accesses = recorded;
    Result result = run(call);
    long size = SizeEstimate.of(result);
    return size <= answerBytes || SizeEstimate.isSmall(result)
        ? result
        : new Result.Failed(new Refusal.TooLarge("the answer", size, answerBytes));
  }

  /**
   * Runs a command. If it fails, the caller undoes its changes. A fault in a command is the same on
   * every replica, so it must not stop the shard. A failed engine concerns this replica alone.
   */
  Result run(CommandCall call) {
    workLeft += (long) WORK_PER_ARGUMENT * call.words().size();
    long allowed = workLeft;
    try {
      ReplyValue reply = DataCommands.of(call.words()).run(call, this);
      checkAnnounced();
      return new Result.Replied(reply);
    } catch (CommandException e) {
      return new Result.Failed(e.refusal());
    } catch (EngineException e) {
      throw e;
    } catch (IncompleteDocumentException e) {
      // With this ending it undoes its transaction, as the error of earlier releases does.
      String line = "ERR " + e.getMessage() + IncompleteDocumentException.ADVICE;
      return new Result.Failed(Refusal.Invalid.ofCommand(line + OwnRefusals.SCRIPT_LIMIT));
    } catch (RuntimeException e) {
      String line =
          "ERR '%s' %s (%s), and changed nothing"
              .formatted(
                  call.words().getFirst(), OwnRefusals.INTERNAL, e.getClass().getSimpleName());
      return new Result.Failed(Refusal.Invalid.ofCommand(line));
    } finally {
      if (transaction != null) {
        transaction.countWork(allowed - workLeft);
      }
    }
  }

  @Override
  public Outcome run(Step step) {
    checkAnnounced();
    spend(1);
    step.keys().forEach(this::forget);
    long written = transaction == null ? 0 : transaction.memory().written();
    Outcome outcome = steps.apply(step);
    if (outcome instanceof Outcome.Refused(Refusal refusal)
        && (refusal instanceof Refusal.TooLarge || refusal instanceof Refusal.Busy)) {
      throw new CommandException(refusal);
    }
    if (outcome instanceof Outcome.Done done) {
      spendOn(
          SizeEstimate.of(done.result())
              + (transaction == null ? 0 : transaction.memory().written() - written));
    }
    return outcome;
  }

  /** Runs a step of a command that only reads. */
  private Result read(Step step, long shardTime) {
    return switch (step) {
      case Step.Look(Key key) -> {
        StoredValue stored = keys.apply(key);
        budget.spendOn(stored);
        yield TableReader.look(key, stored, true, elements, shardTime);
      }
      case Step.Peek(Key key) -> TableReader.look(key, keys.apply(key), false, elements, shardTime);
      case Step.AsOf(long asked, Step.Peek(Key key)) -> {
        StoredValue stored = keys.apply(key);
        boolean near = Math.abs(asked - shardTime) <= Step.AsOf.TOLERANCE.toMillis();
        yield TableReader.look(
            key,
            stored,
            false,
            elements,
            near && stored != null ? Math.min(asked, stored.deadline() - 1) : shardTime);
      }
      case Step.Inspect(Operation.Elements read) ->
          TableReader.elements(
              read,
              keys.apply(read.key()),
              elements,
              fieldTime,
              memory / 2,
              memory / 2,
              budget,
              memory);
      default -> throw new IllegalStateException("a command that only reads has tried to write");
    };
  }

  private void checkAnnounced() {
    if (unannounced != 0) {
      throw new IllegalStateException("a collection was changed without an event");
    }
  }

  @Override
  public @Nullable CollectionType collectionType(Key key) {
    StoredValue stored = get(key);
    return stored != null && stored.isCollection() ? stored.type() : null;
  }

  @Override
  public boolean exists(Key key) {
    return get(key) != null;
  }

  @Override
  public long use(Key key, boolean frequency) {
    MergedTable merged = transaction == null ? null : transaction.merged();
    if (merged != null && transaction().bounds().allowsLargeData()) {
      return merged.use(key, frequency);
    }
    StoredValue stored = get(key);
    if (stored == null) {
      return NO_KEY;
    } else if (accesses == null) {
      throw new CommandException(OwnRefusals.USE_IN_A_WRITE);
    }
    return accesses.use(key, stored.revision(), frequency, fieldTime);
  }

  @Override
  public void setUse(Key key, boolean frequency, long amount) {
    transaction().setUse(key, frequency, amount);
  }

  @Override
  public long shardTime() {
    return fieldTime;
  }

  @Override
  public long shardTimeAt(long epochMillis) {
    return transaction == null
        ? Keys.super.shardTimeAt(epochMillis)
        : transaction.shardTimeAt(epochMillis);
  }

  @Override
  public @Nullable Bytes string(Key key) {
    StringView string = wholeString(key);
    return string == null ? null : Bytes.wrap(string.read(0, string.length()));
  }

  @Override
  public @Nullable StringView wholeString(Key key) {
    StoredValue stored = getString(key);
    if (stored == null) {
      return null;
    }
    spendOn(stored.stringLength());
    return new StoredString(stored, elements, _ -> {});
  }

  private @Nullable StoredValue getString(Key key) {
    StoredValue stored = get(key);
    if (stored != null && stored.isCollection()) {
      throw new CommandException(TableReader.wrongType(key, stored));
    }
    return stored;
  }

  @Override
  public @Nullable StringView stringView(Key key) {
    StoredValue stored = getString(key);
    if (stored == null) {
      return null;
    }
    if (transaction != null && !transaction.bounds().allowsLargeData() && !stored.isInPieces()) {
      spendOn(stored.length()); // as earlier releases count
      return new StoredString(stored, elements, _ -> {});
    }
    return new StoredString(stored, elements, bytes -> spend(1 + bytes / BYTES_PER_UNIT));
  }

  @Override
  public void editString(Key key, int length, List<StringView.Patch> patches, Cause cause) {
    checkLength(key, length);
    StoredValue before = getString(key);
    StringWriter strings = transaction().strings();
    spendOn(strings.editsPieces(before, length) ? 0 : length);
    strings.edit(key, before, length, patches, Causes.of(cause));
    forget(key);
  }

  @Override
  public void setString(Key key, Bytes value, boolean keepsTtl, Cause cause) {
    checkLength(key, value.length());
    spendOn(value.length());
    StoredValue before = keepsTtl ? get(key) : null;
    transaction()
        .put(
            key,
            value,
            before == null ? StoredValue.NO_DEADLINE : before.deadline(),
            Causes.of(cause));
    forget(key);
  }

  @Override
  public void checkLength(Key key, long length) {
    long limit = transaction().bounds().value();
    if (length > limit) {
      throw new CommandException(
          new Refusal.TooLarge(
              "the value of key '%s'".formatted(key), length, limit, RefusalKind.LARGE_VALUE));
    }
  }

  @Override
  public boolean allowsLargeData() {
    return transaction == null || transaction.bounds().allowsLargeData();
  }

  @Override
  public boolean delete(Key key) {
    boolean exists = exists(key);
    if (exists) {
      transaction().remove(key, Causes.DELETE);
      forget(key);
    }
    return exists;
  }

  @Override
  public CollectionView collection(Key key, CollectionType type) {
    CommandCollection open =
        first != null && first.key().equals(key)
            ? first
            : further == null ? null : further.get(key);
    if (open != null && open.type() == type) {
      return open;
    }
    StoredValue stored = get(key);
    if (stored != null && !(stored.isCollection() && stored.type() == type)) {
      throw new CommandException(TableReader.wrongType(key, stored));
    }
    CommandCollection opened = new CommandCollection(this, key, type, stored, false);
    forget(key);
    if (first == null) {
      first = opened;
    } else {
      further = further == null ? new HashMap<>() : further;
      further.put(key, opened);
    }
    return opened;
  }

  @Override
  public CollectionView replacement(Key key, CollectionType type) {
    return new CommandCollection(this, key, type, null, true);
  }

  @Override
  public void spend(long units) {
    if (units < 0 || units > workLeft) {
      throw new CommandException(OwnRefusals.TOO_MUCH_WORK);
    }
    workLeft -= units;
    budget.spend(units);
  }

  /** Counts one read or write of that many bytes. */
  void spendOn(long bytes) {
    spend(1 + bytes / BYTES_PER_UNIT);
    keep(bytes);
  }

  /** Counts the read of an element that has that many bytes. */
  void spendOnElement(long bytes) {
    spend(1 + bytes / BYTES_PER_UNIT);
    keep(CommandMemory.READ + bytes);
  }

  @Override
  public void hold(long count, long bytesEach) {
    held += CommandMemory.of(count, bytesEach);
    keep(0);
  }

  @Override
  public long spareMemory() {
    boolean hasRoom = transaction().bounds().room() == WriteBounds.Room.FREE;
    return hasRoom ? Math.max(0, transaction().bounds().memory() - needed()) : 0;
  }

  @Override
  public void skim(Runnable reads) {
    boolean before = skims;
    skims = true;
    try {
      reads.run();
    } finally {
      skims = before;
    }
  }

  private void keep(long bytes) {
    held += skims ? 0 : bytes;
    Refusal refusal = CommandMemory.claim(needed(), memory, budget);
    if (refusal != null) {
      throw new CommandException(refusal);
    }
  }

  private long needed() {
    return transaction == null ? held : held + transaction.memory().held();
  }

  /** The bytes that the command can still read. */
  long bytesLeft() {
    return Math.min(
        workLeft * BYTES_PER_UNIT, transaction == null ? memory : transaction.memory().limit());
  }

  @Override
  public ReplyValue.Blocked block(long timeoutMillis, List<Bytes> retry) {
    return new ReplyValue.Blocked(
        ReplyValue.NULL_ARRAY, timeoutMillis, retry, new Revision(revision));
  }

  OrderedCells elements() {
    return elements;
  }

  WriteTransaction transaction() {
    if (transaction == null) {
      throw new IllegalStateException("a command that only reads has tried to write");
    }
    return transaction;
  }

  /** One more collection has changes without an event, or one less. */
  void countUnannounced(int difference) {
    unannounced += difference;
  }

  /** The key holds something else than its open collection. */
  void forget(Key key) {
    if (first != null && first.key().equals(key)) {
      first = null;
    } else if (further != null) {
      further.remove(key);
    }
  }

  /** The deadline of the first key that the command has found, as it was then. */
  long firstDeadline() {
    return firstFound == null ? StoredValue.NO_DEADLINE : firstFound.deadline();
  }

  private @Nullable StoredValue get(Key key) {
    spend(1);
    StoredValue stored = keys.apply(key);
    firstFound = firstFound == null ? stored : firstFound;
    return stored;
  }
}
