package dev.memdi.edge.resp;

import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.data.DataCommandRows;
import dev.memdi.edge.resp.command.data.ScriptCommandRows;
import dev.memdi.edge.resp.command.data.VersionCommands;
import dev.memdi.edge.resp.command.hot.HotKeysCommands;
import dev.memdi.edge.resp.command.memdi.MemdiCommands;
import dev.memdi.edge.resp.command.search.SearchCommands;
import dev.memdi.edge.resp.command.server.AclCommands;
import dev.memdi.edge.resp.command.server.AuthenticationCommands;
import dev.memdi.edge.resp.command.server.ClientCommands;
import dev.memdi.edge.resp.command.server.ClusterCommands;
import dev.memdi.edge.resp.command.server.CommandCommands;
import dev.memdi.edge.resp.command.server.ConfigCommands;
import dev.memdi.edge.resp.command.server.ConnectionCommands;
import dev.memdi.edge.resp.command.server.LatencyCommands;
import dev.memdi.edge.resp.command.server.PubSubCommands;
import dev.memdi.edge.resp.command.server.SaveCommand;
import dev.memdi.edge.resp.command.server.SentinelCommands;
import dev.memdi.edge.resp.command.server.ServerCommands;
import dev.memdi.edge.resp.command.server.TrackingCommands;
import dev.memdi.edge.resp.command.server.TransactionCommands;
import dev.memdi.edge.resp.command.server.WaitCommands;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;

/** Lists all commands of memdi. A new group of commands needs a line here. */
public final class StandardCommands {
  private static final CommandTable TABLE = new CommandTable(new StandardCommands().commands);

  private final Properties summaries = summaries();
  private final List<Command> commands = new ArrayList<>();

  private StandardCommands() {
    add(ConnectionCommands.rows(), "connection", Category.CONNECTION);
    add(AuthenticationCommands.rows(), "connection", Category.CONNECTION);
    add(ClientCommands.rows(), "connection", Category.CONNECTION);
    add(TrackingCommands.rows(), "connection", Category.CONNECTION);
    add(ServerCommands.rows(), "server");
    add(ConfigCommands.rows(), "server");
    add(SaveCommand.rows(), "server");
    add(LatencyCommands.rows(), "server");
    add(HotKeysCommands.rows(), "server");
    add(WaitCommands.rows(), "generic", Category.CONNECTION);
    add(CommandCommands.rows(), "server", Category.CONNECTION);
    add(AclCommands.rows(), "server");
    commands.addAll(DataCommandRows.commands());
    add(SearchCommands.rows(), "search", Category.SEARCH);
    add(VersionCommands.rows(), "memdi", Category.STRING);
    add(TransactionCommands.rows(), "transactions", Category.TRANSACTION);
    add(PubSubCommands.rows(), "pubsub");
    add(ScriptCommandRows.rows(), "scripting", Category.SCRIPTING);
    add(ClusterCommands.rows(), "cluster");
    add(SentinelCommands.rows(), "sentinel");
    add(MemdiCommands.rows(), "memdi");
  }

  public static CommandTable table() {
    return TABLE;
  }

  /**
   * @param group the group in Redis' documentation
   * @param categories the ACL categories that do not follow from the flags
   */
  private void add(List<CommandRow> rows, String group, Category... categories) {
    for (CommandRow row : rows) {
      commands.add(row.toCommand(group, Set.of(categories), summaries.getProperty(row.name(), "")));
    }
  }

  /** The summary of each command, by its name. */
  static Properties summaries() {
    try (InputStream in =
        StandardCommands.class.getResourceAsStream("command-summaries.properties")) {
      Properties summaries = new Properties();
      summaries.load(in);
      return summaries;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
