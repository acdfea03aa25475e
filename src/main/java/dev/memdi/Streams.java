package dev.memdi;

import static dev.memdi.CommandAccess.bytes;
import static dev.memdi.CommandAccess.integer;
import static dev.memdi.CommandAccess.items;
import static dev.memdi.CommandAccess.millis;
import static dev.memdi.CommandAccess.present;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A view of {@link KeyValues} for keys that hold a stream of the Redis protocol. IDs have Redis'
 * form, such as {@code 1700000000000-0}, and {@code 0} is before all entries. Methods are refused
 * if the key holds something else, and in a leaderless keyspace.
 */
public final class Streams {
  /** An entry of a stream. It has no fields if it was deleted while it was pending. */
  public record Entry(String id, Map<Bytes, Bytes> fields) {}

  /**
   * The result of {@link Consumer#claim}.
   *
   * @param next where the next call continues; empty if all pending entries have been looked at
   */
  public record Claimed(List<Entry> entries, Optional<String> next) {}

  private final CommandAccess commands;

  Streams(KeyValues store) {
    this.commands = new CommandAccess(store);
  }

  /** Adds an entry with at least one field, and returns its ID. */
  public CompletionStage<String> add(Key key, Map<Bytes, Bytes> fields) {
    var pairs = fields.entrySet().stream().map(it -> List.of(it.getKey(), it.getValue())).toList();
    return commands.write(id -> bytes(id).utf8(), "XADD", key, "*", pairs);
  }

  /** Reads up to {@code limit} entries from one ID to another; "-" and "+" are the two ends. */
  public CompletionStage<List<Entry>> range(Key key, String first, String last, int limit) {
    return commands.read(Streams::entries, "XRANGE", key, first, last, "COUNT", limit);
  }

  /**
   * Reads up to {@code limit} entries after an ID. Waits up to {@code timeout} for the first one.
   *
   * @param after "$" for entries that are added from now on
   */
  public Wait<List<Entry>> read(Key key, String after, int limit, Duration timeout) {
    var options = List.of("COUNT", positive(limit), "BLOCK", millis(timeout));
    return commands.begin(true, Streams::ofKey, "XREAD", options, "STREAMS", key, after);
  }

  /** Deletes an entry. Returns false if there is none with this ID. */
  public CompletionStage<Boolean> remove(Key key, String id) {
    return commands.write(removed -> integer(removed) > 0, "XDEL", key, id);
  }

  /** Keeps only the newest {@code size} entries. Returns how many it has deleted. */
  public CompletionStage<Long> trim(Key key, long size) {
    return commands.write(CommandAccess::integer, "XTRIM", key, "MAXLEN", size);
  }

  /** Returns the number of entries; 0 if the key does not exist. */
  public CompletionStage<Long> size(Key key) {
    return commands.read(CommandAccess::integer, "XLEN", key);
  }

  /**
   * Creates a consumer group, and the stream if there is none. Returns false if the group exists.
   *
   * @param after "0" to deliver all entries, "$" for those that are added from now on
   */
  public CompletionStage<Boolean> createGroup(Key key, String group, String after) {
    return commands
        .write(created -> true, "XGROUP", "CREATE", key, group, after, "MKSTREAM")
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof RefusedException refused
                    && refused.refusal() instanceof Refusal.Invalid invalid
                    && ReplyValue.Failure.codeOf(invalid.commandError().orElse(""))
                        .equals("BUSYGROUP")
                ? CompletableFuture.completedStage(false)
                : CompletableFuture.failedStage(failure));
  }

  /** Deletes a consumer group with its pending entries. Returns false if there is none. */
  public CompletionStage<Boolean> deleteGroup(Key key, String group) {
    return commands.write(deleted -> integer(deleted) > 0, "XGROUP", "DESTROY", key, group);
  }

  /** Returns a view for one consumer of a group. Its first read creates the consumer. */
  public Consumer consumer(Key key, String group, String name) {
    return new Consumer(key, group, name);
  }

  /** A consumer of a group. An entry that it gets is pending until it is acknowledged. */
  public final class Consumer {
    private final Key key;
    private final String group;
    private final String name;

    private Consumer(Key key, String group, String name) {
      this.key = key;
      this.group = group;
      this.name = name;
    }

    /** Takes up to {@code limit} new entries. Waits up to {@code timeout} for the first one. */
    public Wait<List<Entry>> take(int limit, Duration timeout) {
      return read(List.of("COUNT", positive(limit), "BLOCK", millis(timeout)), ">");
    }

    /** Reads up to {@code limit} of its pending entries after an ID again, as after a restart. */
    public CompletionStage<List<Entry>> pending(String after, int limit) {
      return read(List.of("COUNT", positive(limit)), after).result();
    }

    private Wait<List<Entry>> read(List<?> options, String after) {
      return commands.begin(
          false,
          Streams::ofKey,
          "XREADGROUP",
          "GROUP",
          group,
          name,
          options,
          "STREAMS",
          key,
          after);
    }

    /** Marks an entry as done. Returns false if it was not pending in the group. */
    public CompletionStage<Boolean> acknowledge(String id) {
      return commands.write(done -> integer(done) > 0, "XACK", key, group, id);
    }

    /**
     * Takes over up to {@code limit} entries that have been pending for at least {@code idle}.
     *
     * @param from "0" at first, and then {@link Claimed#next}
     */
    public CompletionStage<Claimed> claim(Duration idle, String from, int limit) {
      return commands.write(
          Streams::claimed, "XAUTOCLAIM", key, group, name, idle.toMillis(), from, "COUNT", limit);
    }
  }

  /** These commands would take 0 for no limit. */
  private static int positive(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("the limit must be at least 1, but is " + limit);
    }
    return limit;
  }

  private static Claimed claimed(ReplyValue reply) {
    Optional<String> next = Optional.of(bytes(items(reply).getFirst()).utf8());
    return new Claimed(entries(items(reply).get(1)), next.filter(id -> !id.equals("0-0")));
  }

  private static List<Entry> ofKey(ReplyValue keyAndEntries) {
    return present(keyAndEntries).map(both -> entries(items(both).getLast())).orElse(List.of());
  }

  private static List<Entry> entries(ReplyValue reply) {
    return items(reply).stream().map(Streams::entry).toList();
  }

  private static Entry entry(ReplyValue reply) {
    List<ReplyValue> halves = items(items(reply).getLast());
    Map<Bytes, Bytes> fields = new LinkedHashMap<>();
    for (int i = 0; i < halves.size(); i += 2) {
      fields.put(bytes(halves.get(i)), bytes(halves.get(i + 1)));
    }
    return new Entry(bytes(items(reply).getFirst()).utf8(), Collections.unmodifiableMap(fields));
  }
}
