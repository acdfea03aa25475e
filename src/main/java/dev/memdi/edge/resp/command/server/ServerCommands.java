package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Need;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;

/** {@code INFO} and {@code TIME}. */
public final class ServerCommands {
  private ServerCommands() {}

  public static List<Command> rows() {
    CommandRow row = new CommandRow("server");
    return List.of(
        row.also(Category.DANGEROUS)
            .alone(
                "info",
                -1,
                "loading,stale",
                Need.USER,
                "Returns details of this node: server, clients, memory, stats, replication,"
                    + " cluster, keyspace",
                InfoText::plan),
        row.batched(
            "time",
            1,
            "loading,stale,fast",
            Need.USER,
            "Returns the time of this node",
            ServerCommands::time));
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
