package dev.memdi.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An operation of a client on one keyspace. */
public sealed interface Operation {
  /** The keys that it names; none for a scan or a count, which concern every shard. */
  default List<Key> keys() {
    return this instanceof Change change ? List.of(change.key()) : List.of();
  }

  /** An operation that changes nothing. */
  sealed interface Read extends Operation
      permits Get,
          GetVersions,
          Contains,
          GetMany,
          Scan,
          Names,
          Count,
          Elements,
          ReadEach,
          UnchangedSince,
          Call,
          Fetch {}

  /** An operation that may change keys, and is replicated in the log. */
  sealed interface Write extends Operation
      permits Change, SetMany, Batch, Steps, Exec, Coordination, SetRun {}

  /** A write of a single key. */
  sealed interface Change extends Write permits Set, Delete, Increment, Append {
    Key key();
  }

  /**
   * Reads a key. Returns {@link Result.Found} or {@link Result.Missing}. Refused if the key holds a
   * collection.
   */
  record Get(Key key) implements Read {
    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /**
   * Reads all values of a key, of which a keyspace without leaders may have several. Returns {@link
   * Result.Versions}.
   */
  record GetVersions(Key key) implements Read {
    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /**
   * Checks whether a key exists. Returns {@link Result.Found} or {@link Result.Missing}. The value
   * is empty, except that a collection answers with the name of its {@link CollectionType}.
   */
  record Contains(Key key) implements Read {
    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /**
   * Reads several keys. Returns {@link Result.Many}, in the order of {@code keys}. With leaders, a
   * linearizable read sees all of them at one point in time.
   */
  record GetMany(List<Key> keys) implements Read {
    public GetMany {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Reads at most {@code limit} entries in key order, whose keys start with {@code prefix} and come
   * after {@code after}. Returns {@link Result.Page}. Collections are left out.
   */
  record Scan(Bytes prefix, Optional<Key> after, int limit) implements Read {
    public Scan {
      if (limit < 1) {
        throw new IllegalArgumentException("limit is at least 1: " + limit);
      }
    }
  }

  /** Like {@link Scan}, with collections, and with what {@link Contains} finds for each key. */
  record Names(Bytes prefix, Optional<Key> after, int limit) implements Read {
    public Names {
      if (limit < 1) {
        throw new IllegalArgumentException("limit is at least 1: " + limit);
      }
    }
  }

  /** Counts the keys that start with {@code prefix}. Returns {@link Result.Counted}. */
  record Count(Bytes prefix) implements Read {}

  /** Reads a collection, as its query says. Refused if the key holds something else. */
  record Elements(Key key, CollectionType type, ElementQuery query) implements Read {
    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /**
   * Executes reads of single keys of one shard, at one point in time. Returns {@link Result.Many},
   * with {@link Result.Failed} for a refused one.
   */
  record ReadEach(List<Read> reads) implements Read {
    public ReadEach {
      reads = List.copyOf(reads);
    }

    @Override
    public List<Key> keys() {
      return reads.stream().flatMap(read -> read.keys().stream()).toList();
    }
  }

  /**
   * Asks the history of one shard whether keys have changed after the revision {@code since}. Fails
   * like a condition if one has, even if it is absent again. Otherwise returns {@link
   * Result.Counted} with the shard's present revision. {@link Revision#NONE} asks for that alone.
   * The revision is 0 if a change may have gone unnoticed: the history does not reach back that
   * far, or a deadline has passed since. Needs a keyspace with leaders.
   */
  record UnchangedSince(List<Key> keys, Revision since) implements Read {
    public UnchangedSince {
      keys = List.copyOf(keys);
      if (keys.isEmpty()) {
        throw new IllegalArgumentException("there must be at least one key");
      }
    }
  }

  /**
   * Runs a Redis command that only reads. Returns {@link Result.Replied}. Needs a keyspace with
   * leaders.
   */
  record Call(CommandCall call) implements Read {
    @Override
    public List<Key> keys() {
      return call.keys();
    }
  }

  /** Sets a key. Returns {@link Result.Written}; refused if the condition does not hold. */
  record Set(Key key, Bytes value, Expiry expiry, Condition condition) implements Change {
    public static Set of(Key key, Bytes value) {
      return new Set(key, value, Expiry.NEVER, Condition.ALWAYS);
    }
  }

  /** Deletes a key. Returns {@link Result.Deleted}; refused if the condition does not hold. */
  record Delete(Key key, Condition condition) implements Change {
    public static Delete of(Key key) {
      return new Delete(key, Condition.ALWAYS);
    }
  }

  /**
   * Adds to a signed 64-bit integer in decimal; a missing key counts as 0. Keeps the TTL. Returns
   * {@link Result.Updated} with the new number. Refused if the value is not such a number, or if
   * the sum overflows.
   */
  record Increment(Key key, long delta) implements Change {}

  /** Appends to a value; a missing key counts as empty. Returns {@link Result.Updated}. */
  record Append(Key key, Bytes suffix) implements Change {}

  /**
   * Sets several keys for a bulk load. Each shard sets its keys by itself, which is faster than a
   * {@link Batch}, and atomic only within a shard. Returns {@link Result.Many} of {@link
   * Result.Written}.
   */
  record SetMany(List<Set> sets) implements Write {
    public SetMany {
      sets = List.copyOf(sets);
    }

    @Override
    public List<Key> keys() {
      return sets.stream().map(Set::key).toList();
    }

    /** A write with the same result that is atomic over all shards. It needs leaders. */
    @Internal
    public Write atomic() {
      return sets.size() < 2 ? this : new Batch(List.of(), List.copyOf(sets));
    }
  }

  /**
   * Changes several keys, all or none. If every check holds and every change is possible, the
   * changes are made in order, and each sees those before it. Otherwise nothing changes. Returns
   * {@link Result.Many}, with one result for each change.
   */
  record Batch(List<Check> checks, List<Change> changes) implements Write {
    public Batch {
      checks = List.copyOf(checks);
      changes = List.copyOf(changes);
    }

    /** The keys of the checks, followed by those of the changes. */
    @Override
    public List<Key> keys() {
      return Stream.concat(checks.stream().map(Check::key), changes.stream().map(Change::key))
          .toList();
    }

    /** Whether it has only unconditional sets, like {@code MSET}. */
    @Internal
    public boolean onlySets() {
      return checks.isEmpty()
          && changes.stream()
              .allMatch(it -> it instanceof Set set && set.condition() instanceof Condition.Always);
    }
  }

  /**
   * Executes steps on keys, in order and without other writes in between. If a check fails, the
   * operation is refused. Otherwise each step sees those before it; a step that is impossible
   * changes nothing, and the next one follows. Returns {@link Result.Many}, with one result for
   * each step and {@link Result.Failed} for a refused one.
   *
   * <p>A transaction is refused as a whole if there is no free memory for one of its steps, or if
   * one exceeds a limit of memdi. Other steps are refused together if they are too large.
   */
  record Steps(List<Check> checks, List<Step> steps) implements Write {
    public Steps {
      checks = List.copyOf(checks);
      steps = List.copyOf(steps);
    }

    /**
     * Whether the client wants the steps executed together, as opposed to steps that only arrived
     * together. The former have at least one check, if only {@link Condition#ALWAYS}, since every
     * version can read that.
     */
    public boolean isTransaction() {
      return !checks.isEmpty();
    }

    /**
     * Whether a step that fails refuses the whole operation. An import needs that. It asks by a
     * first check of a key in {@link Database#SCRIPTS}, which other clients can't name.
     */
    public boolean isAllOrNothing() {
      return isTransaction() && Database.of(checks.getFirst().key()) == Database.SCRIPTS;
    }

    /** The keys of the checks, followed by those of the steps. */
    @Override
    public List<Key> keys() {
      if (checks.isEmpty() && steps.size() == 1) {
        return steps.getFirst().keys();
      }
      List<Key> keys = new ArrayList<>(checks.size() + steps.size());
      for (Check check : checks) {
        keys.add(check.key());
      }
      for (Step step : steps) {
        keys.addAll(step.keys());
      }
      return keys;
    }
  }

  /**
   * Asks a coordinator to execute steps on keys of any shards, atomically. Returns the same result
   * as the steps by themselves. Needs a keyspace with leaders.
   *
   * @param needsRevisions whether the revisions in the result must be true. If not, more requests
   *     share a round of replication, and the revisions of changed keys mean nothing
   */
  record Exec(Steps steps, boolean needsRevisions) implements Write {
    @Override
    public List<Key> keys() {
      return steps.keys();
    }
  }

  /** A message of a coordinator to a shard. Clients may not send it. */
  record Coordination(Bytes message) implements Write {}

  /** A coordinator's read of a shard's rows, which ignores locks. Clients may not send it. */
  record Fetch(Bytes query) implements Read {}

  /** A condition on a key of a batch or of steps. */
  record Check(Key key, Condition condition) {}
}
