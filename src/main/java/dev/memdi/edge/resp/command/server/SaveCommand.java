package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Need;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;

/**
 * {@code SAVE}. It commits an empty write in each shard. All earlier entries are then on the disks
 * of a majority, also those with {@code ack=leader}.
 */
public final class SaveCommand {
  private static final Operation NOTHING = new Operation.Steps(List.of(), List.of());

  private SaveCommand() {}

  public static List<CommandRow> rows() {
    return List.of(
        CommandRow.plain("save", 1, SaveCommand::save)
            .admin(Need.OPERATE)
            .flags(Flag.NO_ASYNC_LOADING, Flag.NO_MULTI)
            .noMulti());
  }

  private static Plan save(Call call) {
    Keyspace keyspace = call.client().router().keyspace();
    CommandException.throwIf(keyspace.refuseLeadersWork("this command"));
    if (keyspace.durability() != Durability.SYNC) {
      throw new CommandException(
          "ERR SAVE needs a keyspace with durability = sync; for a file, run: memdi backup");
    }
    return commitFrom(0, call);
  }

  private static Plan commitFrom(int shard, Call call) {
    if (shard == call.client().router().shards()) {
      return Plan.now(Reply.OK);
    }
    Request request =
        new Request(
            NOTHING, Ack.QUORUM, Consistency.LINEARIZABLE, call.client().options().timeout());
    return Plan.<Outcome>after(
        whenDone -> call.client().router().submit(shard, request, whenDone),
        outcome ->
            switch (outcome) {
              case Outcome.Done _ -> commitFrom(shard + 1, call);
              case Outcome.Refused refused -> throw new CommandException(refused.refusal());
              case Outcome.Unknown unknown -> throw new CommandException(unknown);
            });
  }
}
