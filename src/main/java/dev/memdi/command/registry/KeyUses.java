package dev.memdi.command.registry;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.command.KeySpec;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a request uses keys, for permissions, audit, locks, offers, routing and expiry.
 * Locks are applied during replay, so the keys and prefixes of a released write must never change.
 */
public final class KeyUses {
  /** A key may have several uses. A write that reveals the value also reads it. */
  public enum Use {
    READ,
    WRITE,
    /** Reveals whether the key exists, or its revision. */
    CHECK,
    /** Only marks a transaction that checks no key. */
    MARK,
    /** Reads when the key last changed, and the revision of the whole shard. */
    HISTORY,
    /** Lists or counts the keys under a prefix. */
    SCAN,
    /** May read any key under a prefix, as {@code SORT … BY} does. */
    PATTERN,
    /** Has no key: a message between nodes, or a call that misstates its keys. */
    UNKNOWN;

    public boolean isPrefix() {
      return this == SCAN || this == PATTERN;
    }
  }

  /** Sees the uses in their order, until it returns something. */
  public interface Finder<R> {
    @Nullable R at(Key key, Use use);

    /** A script may use any key. By default only those that it declares are visited. */
    default @Nullable R at(Step.Script script) {
      Use use = ScriptCommand.kindOf(script) == ScriptCommand.Kind.RUNS ? Use.WRITE : Use.READ;
      return each(script.keys(), this, (key, finder) -> finder.at(key, use));
    }
  }

  /** A finder that only answers yes or no. */
  public interface Match extends Finder<Use> {
    boolean matches(Key key, Use use);

    @Override
    default @Nullable Use at(Key key, Use use) {
      return matches(key, use) ? use : null;
    }
  }

  private static final Key NO_KEY = new Key(Bytes.EMPTY);

  private KeyUses() {}

  /**
   * The part of a key by which uses conflict. A call of {@code MOVE} or {@code COPY} does not name
   * the database of its target, so a use covers this name in all databases.
   */
  public static Bytes nameOf(Key key) {
    return Database.name(key);
  }

  /** The key that a step of a call writes although the call does not name it; mostly null. */
  public static @Nullable Key unnamedTarget(Step step) {
    return step instanceof Step.Copy copy && Database.of(copy.from()) != Database.of(copy.to())
        ? copy.to()
        : null;
  }

  public static boolean anyMatch(Operation operation, Match match) {
    return find(operation, match) != null;
  }

  /** Allocates nothing for operations on named keys, apart from calls and runs. */
  public static <R> @Nullable R find(Operation operation, Finder<R> finder) {
    return switch (operation) {
      case Operation.Get get -> finder.at(get.key(), Use.READ);
      case Operation.Set set -> write(set.key(), compares(set.condition()), finder);
      case Operation.Delete delete -> write(delete.key(), compares(delete.condition()), finder);
      case Operation.Increment increment -> write(increment.key(), true, finder);
      case Operation.Append append -> write(append.key(), true, finder);
      case Operation.GetVersions get -> finder.at(get.key(), Use.READ);
      case Operation.Contains contains -> finder.at(contains.key(), Use.READ);
      case Operation.Elements elements -> finder.at(elements.key(), Use.READ);
      case Operation.GetMany many -> each(many.keys(), finder, (key, f) -> f.at(key, Use.READ));
      case Operation.UnchangedSince read ->
          each(read.keys(), finder, (key, f) -> f.at(key, Use.HISTORY));
      case Operation.Scan scan -> finder.at(new Key(scan.prefix()), Use.SCAN);
      case Operation.Names names -> finder.at(new Key(names.prefix()), Use.SCAN);
      case Operation.Count count -> finder.at(new Key(count.prefix()), Use.SCAN);
      case Operation.Call call -> find(call.call(), finder);
      case Operation.ReadEach each -> each(each.reads(), finder, KeyUses::find);
      case Operation.SetMany many -> each(many.sets(), finder, KeyUses::find);
      case Operation.Batch batch -> {
        R found = each(batch.checks(), finder, KeyUses::check);
        yield found != null ? found : each(batch.changes(), finder, KeyUses::find);
      }
      case Operation.Steps steps -> {
        R found = each(steps.checks(), finder, KeyUses::check);
        yield found != null ? found : find(steps.steps(), finder);
      }
      case Operation.Exec exec -> find(exec.steps(), finder);
      case SetRun run -> each(run.keys(), finder, (key, f) -> f.at(key, Use.WRITE));
      case Operation.Coordination _, Operation.Fetch _ -> finder.at(NO_KEY, Use.UNKNOWN);
    };
  }

  public static <R> @Nullable R find(List<Step> steps, Finder<R> finder) {
    return each(steps, finder, KeyUses::find);
  }

  public static <R> @Nullable R find(Step step, Finder<R> finder) {
    return switch (step) {
      case Step.Look look -> finder.at(look.key(), Use.READ);
      case Step.Make make -> find(make.change(), finder);
      case Step.Call call -> find(call.call(), finder);
      case Step.Peek peek -> finder.at(peek.key(), Use.READ);
      case Step.Inspect inspect -> find(inspect.read(), finder);
      case Step.Alter alter -> write(alter.key(), returnsData(alter.edit()), finder);
      case Step.OnStrings outer -> find(outer.step(), finder);
      case Step.AsOf outer -> find(outer.step(), finder);
      case Step.Together together -> find(together.batch(), finder);
      case Step.Retime retime -> write(retime.key(), false, finder);
      case Step.Splice splice -> write(splice.key(), false, finder);
      case Step.AddDecimal add -> write(add.key(), true, finder);
      case Step.Script script -> finder.at(script);
      case Step.Copy copy -> {
        R found = finder.at(copy.from(), Use.READ);
        found = found == null && copy.move() ? finder.at(copy.from(), Use.WRITE) : found;
        yield found != null ? found : finder.at(copy.to(), Use.WRITE);
      }
    };
  }

  /** The log has the positions of the keys. The command's row adds only how each is used. */
  public static <R> @Nullable R find(CommandCall call, Finder<R> finder) {
    List<Integer> positions = call.keyPositions();
    List<KeySpec.Use> uses = DataCommands.uses(call);
    boolean agree = uses.size() == positions.size();
    for (int i = 0; agree && i < uses.size(); i++) {
      agree = uses.get(i).position() == positions.get(i);
    }
    R found = agree ? null : finder.at(NO_KEY, Use.UNKNOWN);
    for (int i = 0; found == null && i < positions.size(); i++) {
      Key key = call.key(positions.get(i));
      KeySpec.Access access = agree ? uses.get(i).access() : KeySpec.Access.READ_WRITE;
      found =
          access == KeySpec.Access.READ
              ? finder.at(key, Use.READ)
              : write(key, access == KeySpec.Access.READ_WRITE, finder);
    }
    return found != null
        ? found
        : each(DataCommands.prefixes(call), finder, (prefix, f) -> f.at(prefix, Use.PATTERN));
  }

  private static <R> @Nullable R check(Operation.Check check, Finder<R> finder) {
    boolean marks = check.key().bytes().isEmpty() && check.condition() instanceof Condition.Always;
    return finder.at(
        check.key(), marks ? Use.MARK : compares(check.condition()) ? Use.READ : Use.CHECK);
  }

  private static <R> @Nullable R write(Key key, boolean reads, Finder<R> finder) {
    R found = finder.at(key, Use.WRITE);
    return found == null && reads ? finder.at(key, Use.READ) : found;
  }

  /** A condition on the value lets a client guess it. */
  private static boolean compares(Condition condition) {
    return condition instanceof Condition.Holds;
  }

  private static boolean returnsData(ElementEdit edit) {
    return switch (edit) {
      case ElementEdit.Put _,
          ElementEdit.Remove _,
          ElementEdit.Retime _,
          ElementEdit.Restore _,
          ElementEdit.Patch _ ->
          false;
      case ElementEdit.Take _, ElementEdit.Increase _, ElementEdit.IncreaseDecimal _ -> true;
    };
  }

  /** Passes the finder on, since a lambda that captured it would be allocated. */
  private static <T, R> @Nullable R each(
      List<T> parts, Finder<R> finder, BiFunction<T, Finder<R>, @Nullable R> visit) {
    R found = null;
    for (int i = 0; found == null && i < parts.size(); i++) {
      found = visit.apply(parts.get(i), finder);
    }
    return found;
  }

  /**
   * Finds the first use that the shard of the first key can't execute. A script counts as {@link
   * Use#UNKNOWN}. Each request needs a new instance.
   */
  public static final class BeyondShard implements Finder<Use> {
    private final int shards;
    private @Nullable Key home;

    public BeyondShard(int shards) {
      this.shards = shards;
    }

    @Override
    public @Nullable Use at(Key key, Use use) {
      if (shards == 1 || use == Use.UNKNOWN) {
        return null;
      }
      home = home == null ? key : home;
      boolean spreads = use.isPrefix() && !HashSlot.isShared(key.bytes());
      return spreads || (!key.equals(home) && shardOf(key) != shardOf(home)) ? use : null;
    }

    @Override
    public Use at(Step.Script script) {
      return Use.UNKNOWN;
    }

    private int shardOf(Key key) {
      return HashSlot.shardOf(key, shards);
    }
  }
}
