package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.plain;

import dev.memdi.access.Need;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;

/** {@code FUNCTION FLUSH}, which test suites send to empty a server. There are no functions. */
public final class FunctionCommands {
  private FunctionCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("function"),
        plain("function|flush", -2, FunctionCommands::flush)
            .flags(Flag.WRITE)
            .noScript()
            .needs(Need.WRITE));
  }

  private static Plan flush(Call call) {
    if (call.size() > 3) {
      throw new CommandException(
          "ERR unknown subcommand or wrong number of arguments for '%s'. Try FUNCTION HELP."
              .formatted(call.text(1)));
    }
    if (call.size() == 3 && !call.option(2).equals("SYNC") && !call.option(2).equals("ASYNC")) {
      throw new CommandException("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
    return Plan.now(Reply.OK);
  }
}
