package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.Key;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.client.Transaction;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.BatchRecord;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.dispatch.TransactionRun;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands for transactions, such as {@code MULTI} and {@code WATCH}. */
public final class TransactionCommands {

  private TransactionCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        fast("multi", 1, TransactionCommands::multi).neverQueued(),
        server("exec", 1, call -> exec(call, null))
            .noScript()
            .flags(Flag.SKIP_SLOWLOG)
            .neverQueued(),
        fast("discard", 1, TransactionCommands::discard).neverQueued(),
        fast("watch", -2, TransactionCommands::watch)
            .needs(Need.READ)
            .keys(KeySpec.ALL)
            .neverQueued(),
        fast("unwatch", 1, TransactionCommands::unwatch));
  }

  private static CommandRow fast(String name, int arity, Command.Action action) {
    return server(name, arity, action).noScript().fast().flags(Flag.ALLOW_BUSY);
  }

  private static Plan multi(Call call) {
    if (call.client().transaction().isPresent()) {
      return Plan.now(Reply.error("ERR MULTI calls can not be nested"));
    }
    call.client().beginTransaction();
    return Plan.now(Reply.OK);
  }

  private static Plan discard(Call call) {
    inTransaction(call, "DISCARD");
    call.client().endTransaction();
    return Plan.now(Reply.OK);
  }

  private static Transaction inTransaction(Call call, String name) {
    return call.client()
        .transaction()
        .orElseThrow(() -> new CommandException("ERR " + name + " without MULTI"));
  }

  /** See {@link TransactionRun#exec}. */
  public static Plan exec(Call call, @Nullable BatchRecord ofBatch) {
    Transaction transaction = inTransaction(call, "EXEC");
    try {
      return TransactionRun.exec(transaction, call.client(), call.backend(), ofBatch);
    } finally { // only now, so that WAIT is planned as a part of the transaction
      call.client().endTransaction();
    }
  }

  private static Plan watch(Call call) {
    if (call.client().transaction().isPresent()) {
      return Plan.now(Reply.error("ERR WATCH inside MULTI is not allowed"));
    }
    List<Key> keys = call.in().keys(1);
    return call.client()
        .watched()
        .add(keys, call.client(), call.backend().live().limits().message());
  }

  /** Has no effect in a transaction, whose end clears the watched keys anyway. */
  private static Plan unwatch(Call call) {
    return Plan.ok(() -> call.client().unwatch());
  }
}
