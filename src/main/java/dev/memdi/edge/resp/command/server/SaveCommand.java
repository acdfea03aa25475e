package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Need;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Administration.Verdict.Impossible;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code SAVE}, {@code BGSAVE} and {@code LASTSAVE}. A save commits an empty write in each shard.
 * All earlier entries are then on the disks of a majority, also those with {@code ack=leader}.
 */
public final class SaveCommand {
  private static final Logger LOG = LoggerFactory.getLogger(SaveCommand.class);
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();
  private static final Operation NOTHING = new Operation.Steps(List.of(), List.of());

  private SaveCommand() {}

  public static List<CommandRow> rows() {
    return List.of(
        operator("save", 1, call -> save(call, Reply.OK)).flags(Flag.NO_MULTI),
        operator("bgsave", -1, SaveCommand::saveInBackground),
        operator("bgrewriteaof", 1, call -> new Plan.Later(to -> rewrite(call, to))),
        CommandRow.server("lastsave", 1, SaveCommand::lastSave)
            .fast()
            .also(Category.ADMIN, Category.DANGEROUS));
  }

  private static CommandRow operator(String name, int arity, Command.Action action) {
    return CommandRow.plain(name, arity, action)
        .admin(Need.OPERATE)
        .flags(Flag.NO_ASYNC_LOADING)
        .noMulti();
  }

  /** Replies only after the save, which takes milliseconds, so that a failure is not hidden. */
  private static Plan saveInBackground(Call call) {
    var _ = call.in().endsWith(1, "SCHEDULE");
    return save(call, Reply.simple("Background saving started"));
  }

  private static void rewrite(Call call, Consumer<Reply> to) {
    Reply ok = Reply.simple("Background append only file rewriting started");
    new ClusterChange(call, new AdminCommand.EraseDeletedData())
        .run(it -> to.accept(it instanceof Impossible(var why) ? Reply.error("ERR " + why) : ok));
  }

  private static Plan lastSave(Call call) {
    return new Plan.Now(() -> Reply.integer(lastSave(call.backend(), call.router().keyspace())));
  }

  /**
   * With {@code durability = sync}, all committed writes are on disk at any time. Otherwise this is
   * the start of the node, as in a Redis that has never saved.
   */
  static long lastSave(RespBackend backend, Keyspace keyspace) {
    return keyspace.durability() == Durability.SYNC
        ? backend.clock().epochMillis() / 1000
        : backend.statistics().node().startedAt().getEpochSecond();
  }

  private static Plan save(Call call, Reply reply) {
    Keyspace keyspace = call.router().keyspace();
    CommandException.throwIf(keyspace.refuseLeadersWork("this command"));
    if (keyspace.durability() != Durability.SYNC) {
      throw new CommandException(
          "ERR %s needs a keyspace with durability = sync; for a file, run: memdi backup"
              .formatted(call.option(0)));
    }
    if (!HAS_WARNED.getAndSet(true)) { // a script for Redis may now copy an old dump.rdb
      LOG.warn("{} writes no file: for a file, run memdi backup or memdi export", call.option(0));
    }
    return commitFrom(0, call.router().pinned(), call, reply);
  }

  private static Plan commitFrom(int shard, Router router, Call call, Reply reply) {
    if (shard == router.shards()) {
      return Plan.now(reply);
    }
    Request request = Router.ownRequest(NOTHING, call.client().options().timeout()).patiently();
    return Plan.<Outcome>after(
        whenDone -> router.submit(shard, request, whenDone),
        outcome ->
            switch (outcome) {
              case Outcome.Done _ -> commitFrom(shard + 1, router, call, reply);
              case Outcome.Refused _ when Retirement.successorIn(outcome).isPresent() ->
                  save(call, reply);
              case Outcome.Refused refused -> throw new CommandException(refused.refusal());
              case Outcome.Unknown unknown -> throw new CommandException(unknown);
            });
  }
}
