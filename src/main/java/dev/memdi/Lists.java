package dev.memdi;

import static dev.memdi.CommandAccess.bytes;
import static dev.memdi.CommandAccess.integer;
import static dev.memdi.CommandAccess.items;
import static dev.memdi.CommandAccess.present;
import static dev.memdi.CommandAccess.seconds;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A view of {@link KeyValues} for keys that hold a list of the Redis protocol. The first value
 * creates the key, and the last one that is removed deletes it. Indices start at 0, and -1 is the
 * last one. Methods are refused if the key holds something else, and in a leaderless keyspace.
 */
public final class Lists {
  private final CommandAccess commands;

  Lists(KeyValues store) {
    this.commands = new CommandAccess(store);
  }

  /** Adds a value at the head. Returns the new size. */
  public CompletionStage<Long> addFirst(Key key, Bytes value) {
    return commands.write(CommandAccess::integer, "LPUSH", key, value);
  }

  /** Adds a value at the tail. Returns the new size. */
  public CompletionStage<Long> addLast(Key key, Bytes value) {
    return addAll(key, List.of(value));
  }

  /** Adds values at the tail, in their order. Returns the new size. */
  public CompletionStage<Long> addAll(Key key, Collection<Bytes> values) {
    return values.isEmpty()
        ? size(key)
        : commands.write(CommandAccess::integer, "RPUSH", key, values);
  }

  /** Removes and returns the first value, if there is one. */
  public CompletionStage<Optional<Bytes>> pollFirst(Key key) {
    return commands.write(Lists::value, "LPOP", key);
  }

  /** Removes and returns the last value, if there is one. */
  public CompletionStage<Optional<Bytes>> pollLast(Key key) {
    return commands.write(Lists::value, "RPOP", key);
  }

  /** Removes and returns the first value. Waits up to {@code timeout} for one. */
  public Wait<Optional<Bytes>> takeFirst(Key key, Duration timeout) {
    return commands.begin(false, Lists::taken, "BLPOP", key, seconds(timeout));
  }

  /** Removes and returns the last value. Waits up to {@code timeout} for one. */
  public Wait<Optional<Bytes>> takeLast(Key key, Duration timeout) {
    return commands.begin(false, Lists::taken, "BRPOP", key, seconds(timeout));
  }

  /**
   * Moves the first value of a list to the tail of another one atomically, and returns it. Waits up
   * to {@code timeout} for one. The keys must be in one shard.
   */
  public Wait<Optional<Bytes>> move(Key from, Key to, Duration timeout) {
    return commands.begin(
        false, Lists::value, "BLMOVE", from, to, "LEFT", "RIGHT", seconds(timeout));
  }

  /** Reads the value at an index. */
  public CompletionStage<Optional<Bytes>> get(Key key, long index) {
    return commands.read(Lists::value, "LINDEX", key, index);
  }

  /** Replaces the value at an index. Refused if there is none. */
  public CompletionStage<Void> set(Key key, long index, Bytes value) {
    return commands.run("LSET", key, index, value);
  }

  /** Reads the values from one index to another, both inclusive. */
  public CompletionStage<List<Bytes>> range(Key key, long first, long last) {
    return commands.read(
        all -> items(all).stream().map(CommandAccess::bytes).toList(), "LRANGE", key, first, last);
  }

  /** Removes the first occurrence of a value. Returns false if there is none. */
  public CompletionStage<Boolean> remove(Key key, Bytes value) {
    return commands.write(removed -> integer(removed) > 0, "LREM", key, 1, value);
  }

  /** Keeps only the values from one index to another, both inclusive. */
  public CompletionStage<Void> trim(Key key, long first, long last) {
    return commands.run("LTRIM", key, first, last);
  }

  /** Returns the number of values; 0 if the key does not exist. */
  public CompletionStage<Long> size(Key key) {
    return commands.read(CommandAccess::integer, "LLEN", key);
  }

  private static Optional<Bytes> value(ReplyValue reply) {
    return present(reply).map(CommandAccess::bytes);
  }

  private static Optional<Bytes> taken(ReplyValue keyAndValue) {
    return present(keyAndValue).map(both -> bytes(items(both).getLast()));
  }
}
