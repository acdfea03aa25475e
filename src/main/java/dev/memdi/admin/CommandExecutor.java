package dev.memdi.admin;

import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration;
import java.util.concurrent.CompletionStage;

/**
 * An administration in which every command passes {@link #execute}. {@link Administration} can't
 * have these defaults itself, because the two methods were released as abstract.
 */
public interface CommandExecutor extends Administration {
  @Override
  CompletionStage<Verdict> execute(AdminCommand command);

  @Override
  default CompletionStage<Verdict> transferLeadership(int shard, String node) {
    return execute(new AdminCommand.TransferLeadership(shard, node));
  }

  @Override
  default CompletionStage<Verdict> removeNode(String node) {
    return execute(new AdminCommand.RemoveNode(node));
  }
}
