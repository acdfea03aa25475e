package dev.memdi.script;

import dev.memdi.access.ScriptAudit;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.scan.Cursors;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a script: its way to the keys, and the bounds on its work there. */
final class ScriptRun {
  private static final Logger LOG = LoggerFactory.getLogger(ScriptRun.class);
  private static final int STEPS_PER_COMMAND = 200;
  private static final int HEAP_OF_CURSOR = 80;
  private static final int MAX_LINES = 100;
  private static final int MAX_LINE = 1024;

  /** A unit of {@link ScriptKeys#work} takes about as long as this many steps. */
  private static final int STEPS_PER_UNIT = 16;

  final LuaState lua;
  final ScriptRequest request;
  final ScriptKeys keys;
  final LuaScripts scripts;
  final SplittableRandom random;
  final ScriptTally tally = new ScriptTally();
  final ScriptAudit audit;
  int database;

  /** The time for its commands: the request's arrival, or its {@code TIME} once it has asked. */
  long epochMillis;

  boolean isResp3;
  boolean isReadOnly;

  private boolean allowsOom;
  private boolean hasCalledWrite; // even one that failed or changed nothing
  private boolean hasFlushed;
  private boolean awaitsCursors;
  private @Nullable Cursors cursors; // most runs scan nothing
  private int lines;
  private long held; // by its commands, as far as it was charged

  ScriptRun(
      LuaState lua, ScriptRequest request, ScriptKeys keys, LuaScripts scripts, long replyBytes) {
    this.lua = lua;
    this.request = request;
    this.keys = keys;
    this.scripts = scripts;
    this.random = new SplittableRandom(request.seed());
    this.audit = new ScriptAudit(request.permissions().terms().audit(), replyBytes);
    this.database = request.database();
    this.epochMillis = request.epochMillis();
  }

  /** Applies the flags of the script, and makes this run the context of its builtins. */
  void begin(boolean declaresFlags, Set<ScriptFlag> flags) {
    boolean noWrites = flags.contains(ScriptFlag.NO_WRITES);
    if (request.isReadOnly() && declaresFlags && !noWrites) {
      throw new CommandException(
          "ERR Can not execute a script with write flag using *_ro command.");
    }
    isReadOnly = request.isReadOnly() || noWrites;
    if (!isReadOnly) {
      keys.mayWrite();
    }
    allowsOom = flags.contains(ScriptFlag.ALLOW_OOM);
    if (declaresFlags && !noWrites) {
      requireReplicas();
      requireCapacity();
    }
    lua.seedRandom(random.nextInt());
    lua.setHost(this);
  }

  void requireReplicas() {
    if (request.permissions().lacksReplicas()) {
      throw CommandException.noReplicas();
    }
  }

  void requireCapacity() {
    Optional<Refusal.Busy> lack = keys.lackOfRoom();
    if (lack.isPresent() && !allowsOom && !mayExceedQuota()) {
      throw new CommandException(lack.get());
    }
  }

  /** Whether only the quota is used up, and Redis would let the script exceed {@code maxmemory}. */
  private boolean mayExceedQuota() {
    return (allowsOom || hasCalledWrite)
        && keys.lackOfRoom().filter(lack -> lack.kind() == RefusalKind.QUOTA).isPresent();
  }

  CommandValues values() {
    return new CommandValues(lua, isResp3);
  }

  LuaTable strings(List<Bytes> arguments) {
    CommandValues values = values();
    LuaTable table = lua.newTable(arguments.size(), 0);
    for (int i = 0; i < arguments.size(); i++) {
      table.set(i + 1, values.of(ReplyValue.bulk(arguments.get(i))));
    }
    return table;
  }

  /**
   * Runs a step. Throws {@link CommandException} for errors that Redis has too, and else aborts.
   */
  StepAnswers step(Step step) {
    Refusal early = scripts.host.refuse(step).orElse(null);
    long before = keys.work();
    Outcome outcome =
        early != null
            ? new Outcome.Refused(early)
            : mayExceedQuota() ? keys.runEvenIfFull(step) : keys.run(step);
    hasCalledWrite |= step instanceof Step.Call call && call.writes();
    charge(before);
    if (outcome instanceof Outcome.Refused(Refusal refusal)) {
      throw OwnRefusals.contains(refusal)
          ? new ScriptAbort(refusal)
          : new CommandException(refusal);
    }
    if (outcome instanceof Outcome.Unknown(String why)) {
      throw new ScriptAbort(new Refusal.Unavailable(why));
    }
    return new StepAnswers(outcome);
  }

  /** Charges for a command, for the work that it counts, and for the memory that it leaves. */
  <T> T charged(Supplier<T> command) {
    long before = keys.work();
    T result = command.get();
    charge(before);
    return result;
  }

  private void charge(long workBefore) {
    lua.step(STEPS_PER_COMMAND + STEPS_PER_UNIT * (keys.work() - workBefore));
    long holds = keys.held();
    if (holds > held) {
      lua.retain(holds - held);
      held = holds;
    }
  }

  /**
   * This node knows a new cursor at once, since the next script of the batch may continue there.
   * The other nodes learn of it once, and only from a run that is to be committed.
   */
  Cursors cursors() {
    if (cursors == null) {
      Cursors ofNode = scripts.host.cursors();
      Set<Long> changed = new LinkedHashSet<>();
      keys.beforeCommit(() -> changed.forEach(ofNode::report));
      cursors = ofNode.unreported(number -> keys.hold(changed.add(number) ? HEAP_OF_CURSOR : 0));
    }
    return cursors;
  }

  void awaitCursors() {
    if (!awaitsCursors) {
      awaitsCursors = true;
      keys.afterCommit(scripts.host::awaitPeers);
    }
  }

  /**
   * This node logs a flush too: the report is lost if the requesting node gets no answer in time.
   */
  void flushed(String command) {
    audit.flushed(command, database);
    if (!hasFlushed) {
      hasFlushed = true;
      keys.afterCommit(() -> LOG.info("a script has run {}", command));
    }
  }

  /** A script may run several times, so only the run that commits logs. */
  void log(int level, @Nullable Object[] parts) {
    if (++lines > MAX_LINES) {
      return;
    }
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < parts.length && line.length() < MAX_LINE; i++) {
      String part = Objects.requireNonNullElse(lua.toText(parts[i]), "");
      line.append(' ').append(part, 0, Math.min(part.length(), MAX_LINE - line.length()));
    }
    String text = ScriptReplies.line(line.toString()).replaceAll("\\p{Cntrl}", " ");
    keys.afterCommit(() ->
        (level == 3 ? LOG.atWarn() : level == 2 ? LOG.atInfo() : LOG.atDebug())
            .log("script:{}", text));
  }
}
