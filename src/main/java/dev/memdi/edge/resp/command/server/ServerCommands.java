package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;

/** {@code INFO} and {@code TIME}. */
public final class ServerCommands {
  private ServerCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        server("info", -1, InfoText::plan).alone().also(Category.DANGEROUS),
        server("time", 1, ServerCommands::time).fast());
  }

  private static Plan time(Call call) {
    return new Plan.Now(() -> {
      long now = call.backend().clock().epochMillis();
      return Reply.array(
          List.of(
              Reply.bulk(Long.toString(now / 1000)), Reply.bulk(Long.toString(now % 1000 * 1000))));
    });
  }
}
