package dev.memdi.pekko;

import dev.memdi.RefusedException;
import dev.memdi.api.Bytes;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.jdk.Failures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * The streams of the journal: one for each persistence ID, one for each tag, and one that lists the
 * persistence IDs. Entry N of a stream has the ID {@code 0-N}. A stream refuses an ID that is not
 * above its last one, also after a deletion. That is the condition of each write.
 */
final class EventLog {
  /** The error of {@code XADD} for an ID that is taken, in the words of Redis. */
  private static final String ID_NOT_NEWER =
      "The ID specified in XADD is equal or smaller than the target stream top item";

  static final String EVENT = "event";
  static final String PERSISTENCE_ID = "id";
  static final String SEQUENCE_NR = "seq";

  /**
   * Stores the writes of several entities, and returns the error of each, or "". A script keeps its
   * changes after an error, so only the first event of a write may fail. The keys are the streams
   * of the tags, of the IDs, and of each entity. The arguments are the number of tags, and each
   * write's persistence ID, number of events, and whether it may create its stream. After these,
   * each event has its number, its bytes, and the positions of its tags.
   */
  static final String APPEND =
      """
      local ids, at, errors = ARGV[1] + 1, 2, {}
      for k = 1, ids do
        redis.call('xlen', KEYS[k])
        if not redis.acl_check_cmd('xadd', KEYS[k], '*', 'id', '') then
          return redis.error_reply('NOPERM this user may not write ' .. KEYS[k])
        end
      end
      for k = ids + 1, #KEYS do
        local id, first, add = ARGV[at], at + 3, redis.pcall
        local isNew = redis.call('exists', KEYS[k]) == 0
        local isGone = isNew and ARGV[at + 2] == 'false'
        at, errors[k - ids] = first + 3 * ARGV[at + 1], isGone and 'GONE' or ''
        for i = first, isGone and 0 or at - 1, 3 do
          local added = add('xadd', KEYS[k], '0-' .. ARGV[i], 'event', ARGV[i + 1])
          if added.err then errors[k - ids] = added.err break end
          if isNew then redis.call('xadd', KEYS[ids], '0-*', 'id', id) end
          add, isNew = redis.call, false
          for tag in string.gmatch(ARGV[i + 2], '%d+') do
            redis.call('xadd', KEYS[tonumber(tag)], '0-*', 'id', id, 'seq', ARGV[i], 'event', ARGV[i + 1])
          end
        end
      end
      return errors
      """;

  /** A request with more bytes of events has only one atomic write. */
  static final int MAX_BYTES = 256 << 10;

  /** If an entity is forgotten, its first write may fail once. */
  private static final int MAX_UNWRITTEN = 10_000;

  private final StoreCommands commands;
  private final KeyNames keys;
  private final Executor afterBurst;
  private final Map<List<String>, Group> gathering = new HashMap<>(); // guarded by this

  /** The latest entities that have recovered without a stream. Guarded by this. */
  private final SequencedSet<String> unwritten = new LinkedHashSet<>();

  EventLog(StoreCommands commands, KeyNames keys) {
    this(commands, keys, Runnable::run);
  }

  /** Writes with the same tags share a script until {@code afterBurst} runs the task to send it. */
  EventLog(StoreCommands commands, KeyNames keys, Executor afterBurst) {
    this.commands = commands;
    this.keys = keys;
    this.afterBurst = afterBurst;
  }

  /** The stream has that number, or a later one. */
  static final class NumberTakenException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NumberTakenException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  record Event(long sequenceNr, Bytes stored, List<String> tags) {}

  /** The entity's highest number. Call it for each recovery. */
  CompletionStage<Long> recover(String persistenceId) {
    return highest(keys.events(persistenceId))
        .thenApply(highest -> {
          if (highest == 0) {
            mayBeginAnywhere(persistenceId);
          }
          return highest;
        });
  }

  /** Its first event need not be number 1: it may follow a snapshot or a rejected one. */
  synchronized void mayBeginAnywhere(String persistenceId) {
    unwritten.addLast(persistenceId);
    if (unwritten.size() > MAX_UNWRITTEN) {
      unwritten.removeFirst();
    }
  }

  /**
   * Stores all events and their tags, or nothing. Fails if the first number is taken, or if the
   * earlier events are gone.
   */
  CompletionStage<?> append(String persistenceId, List<Event> events) {
    Event first = events.getFirst();
    boolean isPlain = events.size() == 1 && first.tags.isEmpty() && first.sequenceNr > 1;
    return (isPlain ? appendPlain(persistenceId, first) : appendByScript(persistenceId, events))
        .exceptionally(failure -> {
          Fault fault = faultOf(failure);
          if (fault == Fault.GONE) {
            throw new IllegalStateException(
                "the events of %s before number %d are gone: they were erased or flushed"
                    .formatted(persistenceId, first.sequenceNr),
                failure);
          }
          throw fault == Fault.NUMBER_TAKEN
              ? new NumberTakenException(
                  "another incarnation of %s has stored event %d or a later one"
                      .formatted(persistenceId, first.sequenceNr),
                  failure)
              : new CompletionException(Failures.causeOf(failure));
        });
  }

  /** Needs no coordinator. */
  private CompletionStage<ReplyValue> appendPlain(String persistenceId, Event event) {
    Bytes key = keys.events(persistenceId);
    return commands
        .call("XADD", key, "NOMKSTREAM", entryId(event.sequenceNr), EVENT, event.stored)
        .thenCompose(reply ->
            reply instanceof ReplyValue.Null
                ? appendByScript(persistenceId, List.of(event))
                : CompletableFuture.completedStage(reply));
  }

  private synchronized CompletionStage<ReplyValue> appendByScript(
      String persistenceId, List<Event> events) {
    List<String> tags = events.stream().flatMap(event -> event.tags.stream()).distinct().toList();
    Group open = gathering.get(tags);
    if (open != null && open.bytes + sizeOf(events) <= MAX_BYTES) {
      return open.add(persistenceId, events);
    }
    Group group = new Group(tags);
    gathering.put(tags, group);
    CompletionStage<ReplyValue> stored = group.add(persistenceId, events);
    afterBurst.execute(group::send);
    return stored;
  }

  static long sizeOf(List<Event> events) {
    return events.stream().mapToLong(event -> event.stored.length()).sum();
  }

  /** The writes of one script. They have the same tags, so a faulty tag fails no other write. */
  private final class Group {
    private final List<String> tags;
    private final List<Bytes> streams = new ArrayList<>();
    private final List<Object> arguments = new ArrayList<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final CompletionStage<ReplyValue> errors = closed.thenCompose(none -> call());
    private long bytes;

    Group(List<String> tags) {
      this.tags = tags;
    }

    CompletionStage<ReplyValue> add(String persistenceId, List<Event> events) {
      int position = streams.size();
      streams.add(keys.events(persistenceId));
      bytes += sizeOf(events);
      boolean mayCreate = unwritten.remove(persistenceId) || events.getFirst().sequenceNr == 1;
      arguments.addAll(List.of(KeyNames.escape(persistenceId), events.size(), mayCreate));
      for (Event event : events) {
        String positions =
            event.tags.stream()
                .map(tag -> Integer.toString(1 + tags.indexOf(tag)))
                .collect(Collectors.joining(" "));
        arguments.addAll(List.of(event.sequenceNr, event.stored, positions));
      }
      return errors.thenApply(reply -> {
        Bytes error = StoreCommands.bytes(StoreCommands.items(reply).get(position));
        if (!error.isEmpty()) {
          throw new StoreCommands.CommandFailedException(error.utf8());
        }
        return reply;
      });
    }

    void send() {
      synchronized (EventLog.this) {
        gathering.remove(tags, this);
      }
      closed.complete(null);
    }

    private CompletionStage<ReplyValue> call() {
      return commands.call(
          "EVAL",
          APPEND,
          tags.size() + 1 + streams.size(),
          tags.stream().map(keys::tag).toList(),
          keys.persistenceIds(),
          streams,
          tags.size(),
          arguments);
    }
  }

  /** The highest number that a stream has ever had; 0 if there is no such stream. */
  CompletionStage<Long> highest(Bytes stream) {
    return commands
        .call("XINFO", "STREAM", stream)
        .thenApply(reply -> {
          List<ReplyValue> pairs = StoreCommands.items(reply);
          int name = pairs.indexOf(ReplyValue.bulk(Bytes.utf8("last-generated-id")));
          return numberOf(StoreCommands.bytes(pairs.get(name + 1)).utf8());
        })
        .exceptionallyCompose(failure ->
            faultOf(failure) == Fault.NO_STREAM
                ? CompletableFuture.completedStage(0L)
                : CompletableFuture.failedStage(failure));
  }

  CompletionStage<?> deleteTo(String persistenceId, long sequenceNr) {
    return commands.call("XTRIM", keys.events(persistenceId), "MINID", entryId(sequenceNr + 1));
  }

  /** Unsigned, so that there is an ID after that of {@code Long.MAX_VALUE}. */
  static String entryId(long number) {
    return "0-" + Long.toUnsignedString(number);
  }

  static long numberOf(String entryId) {
    return Long.parseLong(entryId.substring(entryId.indexOf('-') + 1));
  }

  private enum Fault {
    GONE,
    NUMBER_TAKEN,
    NO_STREAM,
    OTHER
  }

  /** Decodes the errors of {@link #APPEND}, and those to which Redis gives no code of their own. */
  private static Fault faultOf(Throwable failure) {
    Throwable cause = Failures.causeOf(failure);
    String text = String.valueOf(cause.getMessage());
    if (text.endsWith("ERR no such key")) { // also an unknown outcome, after the client's retry
      return Fault.NO_STREAM;
    }
    boolean isReply =
        cause instanceof StoreCommands.CommandFailedException
            || (cause instanceof RefusedException refused
                && refused.refusal().kind() == RefusalKind.COMMAND_ERROR);
    return isReply && text.contains(ID_NOT_NEWER)
        ? Fault.NUMBER_TAKEN
        : text.equals("GONE") ? Fault.GONE : Fault.OTHER;
  }
}
