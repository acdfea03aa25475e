package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.ReportDetailCodec;
import dev.memdi.command.ScriptReport;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.SetScanner;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.routing.SlowExecution;
import dev.memdi.routing.guard.PlainSets;
import dev.memdi.statistics.KeySampling;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.statistics.RequestTally;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Records a batch of commands, or those of an {@code EXEC}, for statistics and monitors. It reads
 * the clock twice and adds to shared counters at the end, so the commands of a batch share its
 * time. Runs on the connection's thread.
 */
public final class BatchRecord {
  /** The error codes of commands that were refused before they began. */
  private static final Set<String> REJECTIONS =
      Set.of("NOAUTH", "NOPERM", "NOREPLICAS", "READONLY", "OOM", "MOVED", "CROSSSLOT");

  private static final WireRequest[] NO_REQUESTS = {};

  /** A batch keeps the commands of its scripts until it ends, also when its replies are sent. */
  private static final int MAX_TRACE_BYTES = 1 << 20;

  /** The commands that the script with these arguments has run. */
  private record Trace(List<Bytes> words, List<ScriptReport.Command> commands) {}

  private final RespBackend backend;
  private final Client client;
  private final RequestTally tally;
  private final @Nullable SampledBatch sampled; // null while no sample runs
  private WireRequest[] requests;
  private @Nullable PlainSets sets; // in place of the requests
  private int count;
  private int queued; // of these, the commands of transactions, which were requests before
  private @Nullable Command first;
  private @Nullable Command @Nullable [] commands; // null while all are the first
  private int replied;
  private int longestReply; // its position
  private int longestBytes;
  private boolean monitored;
  private long traceBytes;
  private @Nullable Queue<Trace> traces; // only while there are monitors
  private volatile long untilWait = -1; // in nanoseconds

  public BatchRecord(RespBackend backend, Client client, int expected) {
    this.backend = backend;
    this.client = client;
    this.tally = new RequestTally(backend.statistics().node(), NodeStatistics.Protocol.REDIS);
    this.requests = new WireRequest[expected];
    KeySampling sampling = backend.statistics().node().sampling();
    this.sampled = sampling.isOn() ? new SampledBatch(sampling, client) : null;
  }

  /** Adds a request; {@code command} is null if it is unknown. */
  @SuppressWarnings("ReferenceEquality") // rows of one table
  public void add(@Nullable Command command, WireRequest request) {
    if (count == requests.length) {
      grow();
    }
    if (count == 0) {
      first = command;
    } else if (command != first || commands != null) {
      set(count, command);
    }
    requests[count++] = request;
  }

  /** Adds the commands of a transaction, and returns the position of the first. */
  int addQueued(List<Call> calls) {
    calls.forEach(call -> add(call.command(), new WireRequest(call.words())));
    queued += calls.size();
    return count - calls.size();
  }

  void repliedToQueued(int from, List<Reply> replies) {
    replied = from; // a closed connection makes no other replies
    replies.forEach(reply -> replied(reply, 0));
  }

  void discardQueued(int from, int number) {
    for (replied = from; replied < from + number; replied++) {
      set(replied, null);
    }
  }

  /** Adds the only requests of this batch. */
  public void addAll(Command set, PlainSets all) {
    first = set;
    sets = all;
    count = all.count();
  }

  WireRequest request(int at) {
    return sets == null ? requests[at] : SetScanner.request(sets, at);
  }

  private void grow() {
    requests = Arrays.copyOf(requests, 2 * count + 1);
    commands = commands == null ? null : Arrays.copyOf(commands, requests.length);
  }

  /** Null for a command that was not executed. */
  @Nullable Command command(int at) {
    return commands == null ? first : commands[at];
  }

  private void set(int at, @Nullable Command command) {
    if (commands == null) {
      commands = new Command[Math.max(count, requests.length)];
      Arrays.fill(commands, first);
    }
    commands[at] = command;
  }

  /** Whether this node counts the step as a hit or a miss. Shards count the others. */
  private boolean isCounted(Step step) {
    return step instanceof Step.Look
        || step instanceof Step.Peek
        || (step instanceof Step.AsOf timed && isCounted(timed.step()))
        || (step instanceof Step.Inspect && !client.router().hasLeaders());
  }

  /** Counts the hits and misses of a command's steps, and returns its reply. */
  public Reply replyTo(Plan.Keyed keyed, StepAnswers answers) {
    for (int i = 0; i < answers.size(); i++) {
      Step step = keyed.steps().get(i);
      if (isCounted(step)) {
        tally.read(answers.outcome(i));
      } else if (step instanceof Step.Script script
          && ReportDetailCodec.decode(script) == ScriptReport.Detail.COMMANDS) {
        addTrace(script, answers.outcome(i));
      }
    }
    return keyed.replyTo(answers);
  }

  private void addTrace(Step.Script script, Outcome outcome) {
    List<ScriptReport.Command> ran =
        outcome instanceof Outcome.Done done
            ? ScriptReport.of(done.result()).commands()
            : List.of();
    traceBytes += ran.stream().mapToLong(each -> new WireRequest(each.words()).weight()).sum();
    if (traceBytes > MAX_TRACE_BYTES && !ran.isEmpty()) {
      ran = List.of(ScriptReport.Command.omitted(script.database(), ran.size()));
    }
    traces = traces == null ? new ArrayDeque<>() : traces;
    traces.add(new Trace(script.words(), ran));
  }

  /** Notes the reply to the next command. */
  @SuppressWarnings("ReferenceEquality") // a constant
  public void replied(Reply reply, int bytes) {
    int at = replied++;
    if (sampled != null) {
      sampled.replied(at, bytes);
    }
    if (bytes > longestBytes) {
      longestBytes = bytes;
      longestReply = at;
    }
    if (reply == Reply.QUEUED) {
      set(at, null); // EXEC counts it
    } else if (reply instanceof Reply.Failure failure) {
      failed(at, ReplyValue.Failure.codeOf(failure.line()));
    }
  }

  private void failed(int at, String code) {
    Command command = command(at);
    if (command != null) {
      // a script can return any error, and must not hide from monitors that way
      if (!command.takes(request(at).words().size())
          || (REJECTIONS.contains(code) && !command.isIn(Category.SCRIPTING))) {
        backend.statistics().of(command.name()).rejected().increment();
        set(at, null);
      } else {
        backend.statistics().of(command.name()).failed().increment();
      }
    }
  }

  /** A blocking command waits from now on, which does not make it slow. Thread-safe. */
  public void waits() {
    untilWait = untilWait < 0 ? tally.elapsedNanos() : untilWait;
  }

  /** Shows the commands to the samples of keys and to the monitors, once. */
  public void monitor(IntUnaryOperator databaseAt) {
    if (sampled != null && !monitored && !isOfJavaClient()) {
      long nanos = untilWait < 0 ? tally.elapsedNanos() : untilWait;
      sampled.offer(this, count, nanos, databaseAt);
    }
    if (!monitored && !backend.monitors().isEmpty() && !isOfJavaClient()) {
      List<Monitors.Line> lines = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        Command command = command(i);
        if (command != null && !command.has(Command.Flag.ADMIN)) {
          List<Bytes> words = request(i).words();
          ShownCommand shown = ShownCommand.of(command, words, client, client.address());
          lines.add(new Monitors.Line(databaseAt.applyAsInt(i), shown));
          addCommandsOfScript(command, words, lines);
        }
      }
      if (!lines.isEmpty()) {
        backend.monitors().feed(lines, backend);
      }
    }
    monitored = true;
    traces = null;
  }

  private void addCommandsOfScript(Command script, List<Bytes> words, List<Monitors.Line> lines) {
    if (traces != null && !traces.isEmpty() && traces.element().words().equals(words)) {
      for (ScriptReport.Command ran : traces.remove().commands()) {
        // the note on omitted commands has no row
        Command command = backend.commands().find(ran.words()).orElse(script);
        ShownCommand shown = ShownCommand.of(command, ran.words(), client, "lua");
        lines.add(new Monitors.Line(ran.database(), shown));
      }
    }
  }

  /** Its requests are binary, have the secret of a session, and are timed by themselves. */
  private boolean isOfJavaClient() {
    return isOnly("memdi|do");
  }

  private boolean isOnly(String name) {
    Command one = count == 1 ? command(0) : null;
    return one != null && one.name().equals(name);
  }

  /** Adds the batch to the statistics. */
  public void finish() {
    long nanos =
        isOnly("wait") || isOnly("waitaof") ? 0 : untilWait < 0 ? tally.elapsedNanos() : untilWait;
    tally.close(isOfJavaClient() ? 0 : count - queued, nanos);
    List<SlowExecution> slowSteps = client.takeSlowSteps();
    if ((backend.slow().isSlow(nanos) || backend.slow().isSpike(nanos)) && !isOfJavaClient()) {
      new SlowBatch(this, count, backend, client).log(nanos, slowSteps);
    }
    for (int i = 0; i < (commands == null ? Math.min(count, 1) : count); i++) {
      Command command = command(i);
      if (command != null) {
        backend.statistics().of(command.name()).times().add(nanos / count, takeAll(command, i));
      }
    }
    requests = NO_REQUESTS; // an idle connection must not hold them
    sets = null;
  }

  /** Removes all calls of a command, and returns their number. */
  @SuppressWarnings("ReferenceEquality") // rows of one table
  private int takeAll(Command command, int from) {
    if (commands == null) {
      return count;
    }
    int calls = 0;
    for (int i = from; i < count; i++) {
      if (command(i) == command) {
        set(i, null);
        calls++;
      }
    }
    return calls;
  }

  /** The size of a request, and of its reply if that was the longest. */
  long bytesMoved(int at) {
    long weight = sets == null ? requests[at].weight() : sets.end(at) - sets.nameAt(at);
    return weight + (at == longestReply ? longestBytes : 0);
  }
}
