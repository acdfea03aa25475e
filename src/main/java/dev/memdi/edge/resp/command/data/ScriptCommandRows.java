package dev.memdi.edge.resp.command.data;

import dev.memdi.access.Need;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.ReportDetailCodec;
import dev.memdi.command.ScriptReport;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** Turns each {@link ScriptCommand} into a row of the Redis protocol's table. */
public final class ScriptCommandRows {
  private ScriptCommandRows() {}

  public static List<CommandRow> rows() {
    List<CommandRow> rows = new ArrayList<>();
    for (String parent : List.of("script", "function")) {
      rows.addAll(List.of(CommandRow.parent(parent), CommandRow.help(parent)));
    }
    for (ScriptCommand command : ScriptCommand.values()) {
      rows.add(row(command));
    }
    return rows;
  }

  private static CommandRow row(ScriptCommand command) {
    CommandRow row =
        CommandRow.plain(command.word(), command.arity(), call -> plan(command, call))
            .noScript()
            .keys(command.keys())
            .needs(Need.READ_OR_WRITE);
    return switch (command) {
      case EVAL, EVALSHA, FCALL -> running(row);
      case EVAL_RO, EVALSHA_RO, FCALL_RO -> running(row).flags(Flag.READONLY).needs(Need.READ);
      case SCRIPT_LOAD -> row.flags(Flag.STALE).alone();
      case SCRIPT_EXISTS, FUNCTION_LIST, FUNCTION_DUMP -> row.alone();
      case FUNCTION_STATS -> row.flags(Flag.ALLOW_BUSY).alone();
      case SCRIPT_KILL, FUNCTION_KILL -> row.flags(Flag.ALLOW_BUSY).needs(Need.WRITE).alone();
      case SCRIPT_FLUSH -> row.needs(Need.WRITE).alone();
      case FUNCTION_DELETE, FUNCTION_FLUSH -> row.flags(Flag.WRITE).needs(Need.WRITE).alone();
      case FUNCTION_LOAD, FUNCTION_RESTORE ->
          row.flags(Flag.WRITE).denyOom().needs(Need.WRITE).alone();
    };
  }

  private static CommandRow running(CommandRow row) {
    return row.flags(Flag.STALE, Flag.SKIP_MONITOR, Flag.NO_MANDATORY_KEYS, Flag.MOVABLEKEYS);
  }

  private static Plan plan(ScriptCommand command, Call call) {
    // Test suites send it to empty a server, and these keyspaces can have no functions.
    if (command == ScriptCommand.FUNCTION_FLUSH && !call.hasLeaders()) {
      command.checkFlush(call.in());
      return Plan.now(Reply.OK);
    }
    call.requireLeaders();
    Step.Script script = command.step(call.words(), call);
    script = call.touches() ? script : script.withoutTouch();
    if (!call.backend().monitors().isEmpty() && ScriptCommand.runs(script)) {
      script = ReportDetailCodec.request(ScriptReport.Detail.COMMANDS, script);
    }
    if (call.backend().isReplicaPort()) {
      return Plan.one(script.lackingReplicas(), ScriptCommandRows::replyOfReplica);
    }
    boolean lacksReplicas = call.backend().shared().minReplicas().refusesWrites(call.router());
    return Plan.one(
        lacksReplicas ? script.lackingReplicas() : script,
        answers -> ScriptReport.replyOf(answers.result(0)));
  }

  /**
   * A replica refuses the same writes of a script as {@code min-replicas-to-write}. Only the error
   * differs.
   */
  private static ReplyValue replyOfReplica(StepAnswers answers) {
    try {
      return asReplica(ScriptReport.replyOf(answers.result(0)));
    } catch (CommandException e) { // a script that declares writes is refused before it runs
      throw e.hasCode("NOREPLICAS") ? CommandException.readOnly() : e;
    }
  }

  private static ReplyValue asReplica(ReplyValue reply) {
    return switch (reply) {
      case ReplyValue.Failure(String line) ->
          new ReplyValue.Failure(
              line.replace(
                  CommandException.noReplicas().line(), CommandException.readOnly().line()));
      case ReplyValue.Aggregate(var shape, var items) ->
          new ReplyValue.Aggregate(
              shape, items.stream().map(ScriptCommandRows::asReplica).toList());
      default -> reply;
    };
  }
}
