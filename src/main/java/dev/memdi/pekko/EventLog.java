package dev.memdi.pekko;

import dev.memdi.RefusedException;
import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The streams of the journal: one for each persistence ID, one for each tag, and one that lists the
 * persistence IDs. Entry N of a stream has the ID {@code 0-N}. A stream refuses an ID that is not
 * above its last one, also after a deletion. That is the condition of each write.
 */
record EventLog(StoreCommands commands, KeyNames keys) {
  static final String EVENT = "event";
  static final String PERSISTENCE_ID = "id";
  static final String SEQUENCE_NR = "seq";

  /**
   * A script keeps its writes after an error, so nothing may fail after the first one. The keys are
   * the entity's stream, that of the IDs, and those of the tags. After the persistence ID, each
   * event has three arguments: its number, its bytes, and the positions of its tags' keys.
   */
  static final String APPEND =
      """
      local isNew = redis.call('exists', KEYS[1]) == 0
      for i = isNew and 2 or 3, #KEYS do
        redis.call('xlen', KEYS[i])
        if not redis.acl_check_cmd('xadd', KEYS[i], '*', 'id', '') then
          return redis.error_reply('NOPERM this user may not write ' .. KEYS[i])
        end
      end
      for i = 2, #ARGV, 3 do
        redis.call('xadd', KEYS[1], '0-' .. ARGV[i], 'event', ARGV[i + 1])
        for tag in string.gmatch(ARGV[i + 2], '%d+') do
          redis.call('xadd', KEYS[tonumber(tag)], '0-*', 'id', ARGV[1], 'seq', ARGV[i], 'event', ARGV[i + 1])
        end
      end
      if isNew then redis.call('xadd', KEYS[2], '0-*', 'id', ARGV[1]) end
      return 1
      """;

  record Event(long sequenceNr, Bytes stored, List<String> tags) {}

  /** Stores all events and their tags, or nothing. Fails if the first number is taken. */
  CompletionStage<?> append(String persistenceId, List<Event> events) {
    Event first = events.getFirst();
    boolean isPlain = events.size() == 1 && first.tags.isEmpty() && first.sequenceNr > 1;
    return (isPlain ? appendPlain(persistenceId, first) : appendByScript(persistenceId, events))
        .exceptionally(failure -> {
          throw errorOf(failure).filter(line -> line.contains("equal or smaller")).isPresent()
              ? new IllegalStateException(
                  "another incarnation of %s has stored event %d or a later one"
                      .formatted(persistenceId, first.sequenceNr),
                  failure)
              : new CompletionException(causeOf(failure));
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

  private CompletionStage<ReplyValue> appendByScript(String persistenceId, List<Event> events) {
    List<String> tags = events.stream().flatMap(event -> event.tags.stream()).distinct().toList();
    List<Object> arguments = new ArrayList<>();
    for (Event event : events) {
      String positions =
          event.tags.stream()
              .map(tag -> Integer.toString(3 + tags.indexOf(tag)))
              .collect(Collectors.joining(" "));
      arguments.addAll(List.of(event.sequenceNr, event.stored, positions));
    }
    return commands.call(
        "EVAL",
        APPEND,
        2 + tags.size(),
        keys.events(persistenceId),
        keys.persistenceIds(),
        tags.stream().map(keys::tag).toList(),
        KeyNames.escape(persistenceId),
        arguments);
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
            errorOf(failure).filter(line -> line.contains("no such key")).isPresent()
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

  static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  private static Optional<String> errorOf(Throwable failure) {
    if (causeOf(failure) instanceof StoreCommands.CommandFailedException script) {
      return Optional.ofNullable(script.getMessage());
    }
    return causeOf(failure) instanceof RefusedException refused
            && refused.refusal() instanceof Refusal.Invalid invalid
        ? invalid.commandError()
        : Optional.empty();
  }
}
