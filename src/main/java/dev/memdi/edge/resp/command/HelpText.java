package dev.memdi.edge.resp.command;

import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Creates the reply to {@code HELP} from the summaries of the subcommands. */
public final class HelpText {
  private HelpText() {}

  public static Plan plan(Call call) {
    String parent = call.command().name().substring(0, call.command().name().indexOf('|'));
    CommandTable commands = call.backend().commands();
    List<Reply> lines = new ArrayList<>();
    String name = parent.toUpperCase(Locale.ROOT);
    lines.add(Reply.simple(name + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"));
    for (Command command : commands.subcommands(commands.named(parent).orElseThrow())) {
      lines.add(
          Reply.simple(command.name().substring(parent.length() + 1).toUpperCase(Locale.ROOT)));
      lines.add(Reply.simple("    " + command.summary() + "."));
    }
    return Plan.now(Reply.array(lines));
  }
}
