package dev.memdi.edge.resp.command.server;

import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Client;
import dev.memdi.edge.resp.dispatch.ClientStats;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandDispatcher;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.PushedAnswers;
import java.util.List;
import java.util.Optional;

/** Plans a command as another user would, and does not execute it. */
public final class AclDryRun {
  private AclDryRun() {}

  /** Why the user may not execute a command; empty if it may. Other errors are of no interest. */
  public static Optional<String> refusal(
      Call asked, User user, Command command, List<Bytes> words) {
    Client client = asked.client();
    Client tried =
        new Client(
            client.id(),
            client.address(),
            client.local(),
            new ClientStats(client.facts().wire(), asked.backend().clock().epochMillis()),
            client.node().tried(user),
            client.router().keyspace().name(),
            asked.backend().live(),
            _ -> {},
            new PushedAnswers(0, () -> {}),
            () -> {});
    Call call = new Call(command, words, tried, asked.backend());
    try {
      call.checkRights();
    } catch (CommandException e) {
      return Optional.of(e.line());
    }
    try {
      var _ = CommandDispatcher.allowed(call);
      return Optional.empty();
    } catch (CommandException e) {
      return Optional.of(e.line()).filter(_ -> e.isDenial());
    }
  }
}
