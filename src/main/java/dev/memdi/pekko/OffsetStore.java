package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The hash of one projection: its {@code offset}, whether it is {@code paused}, and how many
 * commands for the {@code next} offset are {@code done}.
 */
record OffsetStore(StoreCommands commands, Bytes key) {
  /**
   * The arguments are the expected offset, the next one, and commands, each after its length. A
   * script keeps its changes after an error, so it notes where the retry must continue.
   */
  static final String ADVANCE =
      """
      local stored = redis.call('hmget', KEYS[1], 'offset', 'next', 'done')
      if (stored[1] or '') ~= ARGV[1] then
        return redis.error_reply('ERR another instance or a flush has changed the offset')
      end
      local at, count, done = 3, 0, stored[2] == ARGV[2] and tonumber(stored[3]) or 0
      redis.call('hset', KEYS[1], 'next', ARGV[2], 'done', done)
      while at <= #ARGV do
        count = count + 1
        if count > done then
          redis.call(unpack(ARGV, at + 1, at + ARGV[at]))
          redis.call('hset', KEYS[1], 'done', count)
        end
        at = at + 1 + ARGV[at]
      end
      return redis.call('hset', KEYS[1], 'offset', ARGV[2], 'done', 0)
      """;

  /** {@code offset} is a {@link ProjectionPosition}, and empty before the first envelope. */
  record State(Bytes offset, boolean isPaused) {}

  CompletionStage<State> read() {
    return commands
        .call("HMGET", key, "offset", "paused")
        .thenApply(StoreCommands::items)
        .thenApply(both ->
            new State(
                both.getFirst() instanceof ReplyValue.Bulk(Bytes offset) ? offset : Bytes.EMPTY,
                both.getLast().equals(ReplyValue.bulk(Bytes.utf8("true")))));
  }

  /** Runs the commands once and stores the next offset, unless the offset has changed. */
  CompletionStage<?> advance(Bytes expected, Bytes next, List<List<Bytes>> writes) {
    return commands.call(
        "EVAL",
        ADVANCE,
        1,
        key,
        expected,
        next,
        writes.stream().map(command -> List.of(command.size(), command)).toList());
  }

  CompletionStage<?> set(Bytes offset) {
    return commands.call("HSET", key, "offset", offset, "done", 0);
  }

  CompletionStage<?> setPaused(boolean isPaused) {
    return commands.call("HSET", key, "paused", isPaused);
  }
}
