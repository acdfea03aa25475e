package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.plan.CommandBatch;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.statistics.RequestTally;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Records a batch of commands, or those of an {@code EXEC}, for statistics and monitors. It reads
 * the clock twice and adds to shared counters at the end, so the commands of a batch share its
 * time. Runs on the connection's thread.
 */
public final class BatchRecord {
  /** The errors of commands that were refused before they began. */
  private static final Pattern REJECTION = Pattern.compile("(NOAUTH|NOPERM|OOM|MOVED|CROSSSLOT) ");

  private final RespBackend backend;
  private final Client client;
  private final RequestTally tally;
  private final List<@Nullable Command> commands; // null for one that was not executed
  private final List<WireRequest> requests;
  private int replied;
  private int longestReply; // its position
  private int longestBytes;
  private boolean monitored;
  private volatile long untilWait = -1; // in nanoseconds

  public BatchRecord(RespBackend backend, Client client, int expected) {
    this.backend = backend;
    this.client = client;
    this.tally = new RequestTally(backend.statistics().node(), NodeStatistics.Protocol.REDIS);
    this.commands = new ArrayList<>(expected);
    this.requests = new ArrayList<>(expected);
  }

  public void add(@Nullable Command command, WireRequest request) {
    commands.add(command);
    requests.add(request);
  }

  /** Counts the hits and misses of a read. */
  public void read(Outcome outcome) {
    tally.read(outcome);
  }

  /** Counts the hits and misses of a command's steps, and returns its reply. */
  public Reply replyTo(Plan.Keyed keyed, StepAnswers answers) {
    for (int i = 0; i < answers.size(); i++) {
      Step step = keyed.steps().get(i);
      if (CommandBatch.readOf(step instanceof Step.AsOf timed ? timed.step() : step) != null) {
        read(answers.outcome(i));
      }
    }
    return keyed.replyTo(answers);
  }

  /** Notes the reply to the next command. */
  @SuppressWarnings("ReferenceEquality") // a constant
  public void replied(Reply reply, int bytes) {
    int at = replied++;
    if (bytes > longestBytes) {
      longestBytes = bytes;
      longestReply = at;
    }
    Command command = commands.get(at);
    if (reply == Reply.QUEUED) {
      commands.set(at, null); // EXEC counts it
    } else if (reply instanceof Reply.Failure(String line) && command != null) {
      // a script can return any error, and must not hide from monitors that way
      if (!command.takes(requests.get(at).words().size())
          || (REJECTION.matcher(line).lookingAt() && !command.isIn(Category.SCRIPTING))) {
        backend.statistics().of(command).rejected().increment();
        commands.set(at, null);
      } else {
        backend.statistics().of(command).failed().increment();
      }
    }
  }

  /** A blocking command waits from now on, which does not make it slow. Thread-safe. */
  public void waits() {
    untilWait = untilWait < 0 ? tally.elapsedNanos() : untilWait;
  }

  /** Shows the commands to the monitors, once. */
  public void monitor(IntUnaryOperator databaseAt) {
    if (!monitored && !backend.monitors().isEmpty() && !isOfJavaClient()) {
      List<ShownCommand> shown = new ArrayList<>();
      for (int i = 0; i < commands.size(); i++) {
        Command command = commands.get(i);
        if (command != null && !command.has(Command.Flag.ADMIN)) {
          shown.add(ShownCommand.of(command, requests.get(i).words(), client));
        }
        boolean last =
            i + 1 == commands.size() || databaseAt.applyAsInt(i + 1) != databaseAt.applyAsInt(i);
        if (last && !shown.isEmpty()) {
          backend.monitors().feed(List.copyOf(shown), databaseAt.applyAsInt(i), backend);
          shown.clear();
        }
      }
    }
    monitored = true;
  }

  /** Its requests are binary, have the secret of a session, and are timed by themselves. */
  private boolean isOfJavaClient() {
    return isOnly("memdi|do");
  }

  private boolean isOnly(String name) {
    Command one = commands.size() == 1 ? commands.getFirst() : null;
    return one != null && one.name().equals(name);
  }

  /**
   * Adds the batch to the statistics.
   *
   * @param areRequests false for commands that were queued, and counted as requests then
   */
  public void finish(boolean areRequests) {
    int count = commands.size();
    long nanos =
        isOnly("wait") || isOnly("waitaof") ? 0 : untilWait < 0 ? tally.elapsedNanos() : untilWait;
    tally.close(areRequests && !isOfJavaClient() ? count : 0, nanos);
    if ((backend.slow().isSlow(nanos) || backend.slow().isSpike(nanos)) && !isOfJavaClient()) {
      noteSlow(nanos);
    }
    for (int i = 0; i < count; i++) {
      Command command = commands.get(i);
      if (command != null) {
        backend.statistics().of(command).times().add(nanos / count, takeAll(command, i));
      }
    }
    requests.clear();
  }

  /** Removes all calls of a command, and returns their number. */
  @SuppressWarnings("ReferenceEquality") // rows of one table
  private int takeAll(Command command, int from) {
    int calls = 0;
    for (int i = from; i < commands.size(); i++) {
      if (commands.get(i) == command) {
        commands.set(i, null);
        calls++;
      }
    }
    return calls;
  }

  /** Logs all commands if each one's share is slow, and otherwise the most likely cause. */
  private void noteSlow(long nanos) {
    SlowCommands slow = backend.slow();
    long second = backend.clock().epochMillis() / 1000;
    int cause =
        IntStream.range(0, commands.size())
            .boxed()
            .max(Comparator.comparingLong(this::suspicion))
            .orElse(-1);
    long share = nanos / Math.max(1, commands.size());
    for (int i = 0; i < commands.size(); i++) {
      Command command = commands.get(i);
      if (command != null && !command.has(Command.Flag.SKIP_SLOWLOG)) {
        if (slow.isSlow(share) || (i == cause && slow.isSlow(nanos))) {
          ShownCommand shown = ShownCommand.of(command, requests.get(i).words(), client);
          slow.log(second, slow.isSlow(share) ? share : nanos, shown.shortened());
        }
        if (i == cause && slow.isSpike(nanos)) {
          slow.spike(command.has(Command.Flag.FAST) ? "fast-command" : "command", second, nanos);
        }
      }
    }
  }

  /** Ranks commands that Redis does not call fast first, and then by the bytes that they move. */
  private long suspicion(int at) {
    long bytes = requests.get(at).weight() + (at == longestReply ? longestBytes : 0);
    Command command = commands.get(at);
    return command != null ? bytes + (command.has(Command.Flag.FAST) ? 0 : 1L << 40) : -1;
  }
}
