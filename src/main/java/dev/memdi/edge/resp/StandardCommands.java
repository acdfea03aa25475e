package dev.memdi.edge.resp;

import dev.memdi.edge.resp.command.data.ExpiryCommands;
import dev.memdi.edge.resp.command.data.HashCommands;
import dev.memdi.edge.resp.command.data.KeyCommands;
import dev.memdi.edge.resp.command.data.KeyspaceCommands;
import dev.memdi.edge.resp.command.data.MemoryCommands;
import dev.memdi.edge.resp.command.data.NumberCommands;
import dev.memdi.edge.resp.command.data.ObjectCommands;
import dev.memdi.edge.resp.command.data.SetTypeCommands;
import dev.memdi.edge.resp.command.data.StringCommands;
import dev.memdi.edge.resp.command.data.VersionCommands;
import dev.memdi.edge.resp.command.memdi.MemdiCommands;
import dev.memdi.edge.resp.command.server.AclCommands;
import dev.memdi.edge.resp.command.server.ClientCommands;
import dev.memdi.edge.resp.command.server.ClusterCommands;
import dev.memdi.edge.resp.command.server.CommandCommands;
import dev.memdi.edge.resp.command.server.ConfigCommands;
import dev.memdi.edge.resp.command.server.ConnectionCommands;
import dev.memdi.edge.resp.command.server.PubSubCommands;
import dev.memdi.edge.resp.command.server.ServerCommands;
import dev.memdi.edge.resp.command.server.SignInCommands;
import dev.memdi.edge.resp.command.server.TransactionCommands;
import dev.memdi.edge.resp.command.server.WaitCommands;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import java.util.ArrayList;
import java.util.List;

/** Lists all commands of memdi. A new group of commands needs a line here. */
public final class StandardCommands {
  private StandardCommands() {}

  public static CommandTable table() {
    List<Command> rows = new ArrayList<>();
    rows.addAll(ConnectionCommands.rows());
    rows.addAll(SignInCommands.rows());
    rows.addAll(ClientCommands.rows());
    rows.addAll(ServerCommands.rows());
    rows.addAll(ConfigCommands.rows());
    rows.addAll(WaitCommands.rows());
    rows.addAll(CommandCommands.rows());
    rows.addAll(AclCommands.rows());
    rows.addAll(MemoryCommands.rows());
    rows.addAll(StringCommands.rows());
    rows.addAll(NumberCommands.rows());
    rows.addAll(HashCommands.rows());
    rows.addAll(SetTypeCommands.rows());
    rows.addAll(KeyCommands.rows());
    rows.addAll(VersionCommands.rows());
    rows.addAll(ExpiryCommands.rows());
    rows.addAll(ObjectCommands.rows());
    rows.addAll(KeyspaceCommands.rows());
    rows.addAll(TransactionCommands.rows());
    rows.addAll(PubSubCommands.rows());
    rows.addAll(ClusterCommands.rows());
    rows.addAll(MemdiCommands.rows());
    return new CommandTable(rows);
  }
}
