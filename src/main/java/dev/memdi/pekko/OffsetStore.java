package dev.memdi.pekko;

import static java.util.stream.Collectors.joining;

import dev.memdi.RefusedException;
import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.jdk.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The hash of one projection: its {@code offset}, whether it is {@code paused}, and for operators
 * its {@code position} and {@code event-time}. Release 0.5.0 kept the writes before a failed
 * command, and noted how many commands for the {@code next} offset are {@code done}.
 */
record OffsetStore(StoreCommands commands, Bytes key) {
  /**
   * The arguments are the expected {@code offset} and {@code done}, and commands, each after its
   * length. The last command stores the next offset.
   *
   * <p>{@code unpack} has a limit, so {@code call} prepends the words of a long command in
   * hundreds.
   */
  static final String ADVANCE =
      """
      local stored = redis.call('hmget', KEYS[1], 'offset', 'done')
      if (stored[1] or '') ~= ARGV[1] or (stored[2] or '0') ~= ARGV[2] then
        return redis.error_reply('ERR another instance or a flush has changed the offset')
      end
      local a, at, count = ARGV, 3, 0
      local function call(i, ...)
        if i == at + 1 then return redis.pcall(...) end
        return call(i - 100, %s, ...)
      end
      while at <= #a do
        local last = at + a[at]
        local cut = last - (a[at] - 1) %% 100
        local reply = call(cut, unpack(a, cut, last))
        if type(reply) == 'table' and reply.err then
          local isBad = last < #a and not reply.err:find('^OOM') and not reply.err:find('^NOREPLICAS')
          redis.undo((isBad and 'command ' .. count .. ': ' or '') .. reply.err)
        end
        at, count = last + 1, count + 1
      end
      """
          .formatted(IntStream.range(-100, 0).mapToObj(i -> "a[i" + i + "]").collect(joining(",")));

  private static final Pattern FAILED = Pattern.compile("ERR command (\\d+): (.*)", Pattern.DOTALL);

  /**
   * The handler's commands were undone, and would fail again. Full memory, a lost connection or
   * another instance is no such failure, so that no recovery strategy skips an envelope for it.
   */
  static final class BadCommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BadCommandException(String message) {
      super(message);
    }
  }

  /** {@code offset} and {@code next} are a {@link ProjectionPosition} or empty. */
  record State(Bytes offset, boolean isPaused, Bytes next, int done) {
    static State at(Bytes offset) {
      return new State(offset, false, Bytes.EMPTY, 0);
    }
  }

  /** An offset to store, with what operators see of it. */
  record Progress(Bytes offset, String position, String eventTime) {}

  CompletionStage<State> read() {
    return commands
        .call("HMGET", key, "offset", "paused", "next", "done")
        .thenApply(reply -> {
          List<Bytes> fields =
              StoreCommands.items(reply).stream()
                  .map(it -> it instanceof ReplyValue.Bulk(Bytes value) ? value : Bytes.EMPTY)
                  .toList();
          int done = Integer.parseInt("0" + fields.get(3).utf8());
          return new State(fields.get(0), fields.get(1).utf8().equals("true"), fields.get(2), done);
        });
  }

  /**
   * Commits the commands with the next offset, wholly or not at all, unless the hash has changed.
   */
  CompletionStage<?> advance(State expected, Progress next, List<List<Bytes>> writes) {
    List<Object> arguments = new ArrayList<>();
    writes.forEach(command -> arguments.add(List.of(command.size(), command)));
    List<Bytes> store = storing(next);
    return commands
        .call(
            "EVAL", ADVANCE, 1, key, expected.offset, expected.done, arguments, store.size(), store)
        .exceptionallyCompose(
            failure -> CompletableFuture.failedStage(explained(Failures.causeOf(failure), writes)));
  }

  private static Throwable explained(Throwable cause, List<List<Bytes>> writes) {
    if (!(cause instanceof RefusedException refused) || writes.isEmpty()) {
      return cause;
    }
    String why = refused.refusal().message();
    Matcher failed = FAILED.matcher(why);
    if (failed.find()) {
      List<Bytes> command = writes.get(Integer.parseInt(failed.group(1)));
      return new BadCommandException("%s failed: %s".formatted(shown(command), failed.group(2)));
    } else if (refused.refusal() instanceof Refusal.TooLarge large
        ? large.kind() == RefusalKind.LARGE_GROWTH
        : refused.refusal().kind() != RefusalKind.LIMIT_ERROR) {
      return cause;
    }
    return new BadCommandException(
        "one of the commands %s%s failed: %s"
            .formatted(
                writes.stream().limit(10).map(OffsetStore::shown).collect(joining(", ")),
                writes.size() > 10 ? ", ..." : "",
                why));
  }

  /** Whether the commands' number or one of them may have caused the failure of a commit. */
  static boolean mayPassInParts(Throwable failure) {
    return failure instanceof BadCommandException
        || (failure.getCause() instanceof RefusedException refused
            && !(refused.refusal() instanceof Refusal.Unavailable));
  }

  /** Only the name and the key, since values may be large or confidential. */
  private static String shown(List<Bytes> command) {
    String start = command.stream().limit(2).map(Bytes::utf8).collect(joining(" "));
    return start.substring(0, Math.min(start.length(), 200));
  }

  CompletionStage<?> set(Progress progress) {
    return commands.run(storing(progress));
  }

  private List<Bytes> storing(Progress next) {
    return StoreCommands.words(
        List.of("HSET", key, "offset", next.offset, "done", 0),
        List.of("position", next.position, "event-time", next.eventTime));
  }

  CompletionStage<?> setPaused(boolean isPaused) {
    return commands.call("HSET", key, "paused", isPaused);
  }
}
