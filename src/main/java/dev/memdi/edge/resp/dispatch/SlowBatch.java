package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.feature.Feature;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.SlowCommands.Kind;
import dev.memdi.routing.Router;
import dev.memdi.routing.SlowExecution;
import dev.memdi.routing.guard.LongCommandLog;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Decides which commands of a batch that took long were slow, and which have only waited. */
final class SlowBatch {
  /** To move this much takes a command long, although no shard measures it. */
  private static final long LARGE_BYTES = 1 << 20;

  private final BatchRecord batch;
  private final int count;
  private final Client client;
  private final SlowCommands slow;
  private final long second;

  /** The slow executions in nanoseconds, by the positions of their commands. */
  private final SortedMap<Integer, Long> executed = new TreeMap<>();

  SlowBatch(BatchRecord batch, int count, RespBackend backend, Client client) {
    this.batch = batch;
    this.count = count;
    this.client = client;
    this.slow = backend.slow();
    this.second = backend.clock().epochMillis() / 1000;
  }

  /**
   * Logs the commands whose execution was slow. The rest of the time goes to all others if each
   * one's share is slow, and otherwise to the most likely cause.
   */
  void log(long nanos, List<SlowExecution> steps) {
    steps.stream()
        .filter(step -> slow.isSlow(step.nanos()))
        .forEach(step -> executed.merge(commandOf(step), step.nanos(), Math::max));
    long rest = Math.max(0, nanos - executed.values().stream().mapToLong(it -> it).sum());
    long share = rest / Math.max(1, count - executed.size());
    int suspect = suspect(at -> !executed.containsKey(at));
    int cause = executed.isEmpty() ? suspect : executed.firstKey();
    for (int at = 0; at < count; at++) {
      Command command = batch.command(at);
      if (command == null || command.has(Command.Flag.SKIP_SLOWLOG)) {
        continue;
      }
      Long execution = executed.get(at);
      if (execution != null) {
        log(command, at, execution, Kind.EXECUTION);
      } else if (slow.isSlow(share) || (at == suspect && slow.isSlow(rest))) {
        logWholeTime(command, at, slow.isSlow(share) ? share : rest);
      }
      if (at == cause && slow.isSpike(nanos)) {
        slow.spike(command.has(Command.Flag.FAST) ? "fast-command" : "command", second, nanos);
      }
    }
  }

  private void log(Command command, int at, long nanos, Kind kind) {
    slow.log(second, nanos, kind, ShownCommand.forSlowLog(command, batch.request(at), client));
  }

  private void logWholeTime(Command command, int at, long nanos) {
    boolean isMeasured = isMeasured(command, at);
    log(command, at, nanos, isMeasured && !slow.isBelowResolution() ? Kind.WAITING : Kind.WHOLE);
    if (!isMeasured && nanos >= LongCommandLog.LONG_NANOS && slow.mayWarn(command.name(), second)) {
      String name = command.name().replace('|', ' ').toUpperCase(Locale.ROOT);
      client.router().longCommands().write(name + " ran or waited", nanos);
    }
  }

  /** Shards report scripts and commands on keys, but not scans, searches and large transfers. */
  private boolean isMeasured(Command command, int at) {
    Router router = client.router();
    boolean isOnKeys =
        command.isIn(Category.SCRIPTING) || !command.keys().find(words(at)).isEmpty();
    boolean reports = router.hasLeaders() && Feature.SLOW_STEPS.isIn(router.level());
    return batch.bytesMoved(at) < LARGE_BYTES
        && (command.has(Command.Flag.FAST)
            || (reports && isOnKeys && !command.name().endsWith("scan")));
  }

  /** Finds it by the step's words, or else among the commands that name its keys. */
  private int commandOf(SlowExecution step) {
    for (int at = 0; at < count; at++) {
      if (!executed.containsKey(at) && words(at).equals(step.words())) {
        return at;
      }
    }
    List<Bytes> keys = step.keys().stream().limit(2).map(Database::name).toList();
    return suspect(at -> words(at).containsAll(keys));
  }

  private List<Bytes> words(int at) {
    return batch.request(at).words();
  }

  private int suspect(IntPredicate isCandidate) {
    int best = 0;
    for (int at = 1; at < count; at++) {
      if (isCandidate.test(at) && (suspicion(at) > suspicion(best) || !isCandidate.test(best))) {
        best = at;
      }
    }
    return best;
  }

  /** Ranks commands that Redis does not call fast first, and then by the bytes that they move. */
  private long suspicion(int at) {
    Command command = batch.command(at);
    return command == null || command.has(Command.Flag.SKIP_SLOWLOG)
        ? -1
        : batch.bytesMoved(at) + (command.has(Command.Flag.FAST) ? 0 : 1L << 40);
  }
}
