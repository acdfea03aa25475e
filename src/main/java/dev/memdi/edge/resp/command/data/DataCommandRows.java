package dev.memdi.edge.resp.command.data;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.StepPlan;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.scan.ElementScan;
import dev.memdi.command.scan.ScanCommands;
import dev.memdi.command.set.IntegerOrder;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.command.CommandBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the commands of {@link DataCommands} into rows of the Redis protocol's table. */
public final class DataCommandRows {
  private DataCommandRows() {}

  public static List<Command> commands() {
    List<Command> commands = new ArrayList<>();
    Set<String> parents = new HashSet<>();
    for (DataCommands.Group group : DataCommands.all()) {
      Set<Category> category =
          group.category().isEmpty()
              ? Set.of()
              : Stream.of(group.category().split(" "))
                  .map(name -> Category.named(name).orElseThrow())
                  .collect(Collectors.toUnmodifiableSet());
      for (DataCommand command : group.commands()) {
        String parent = command.name().substring(0, Math.max(0, command.name().indexOf('|')));
        if (!parent.isEmpty() && parents.add(parent)) {
          commands.add(
              CommandRow.parent(parent).toCommand(group.name(), category, "Has subcommands"));
          commands.add(
              CommandRow.help(parent).toCommand(group.name(), category, "Lists the subcommands"));
        }
        commands.add(row(command).toCommand(group.name(), category, command.summary()));
      }
    }
    return commands;
  }

  private static CommandRow row(DataCommand command) {
    Command.Action action =
        switch (command.action()) {
          case ScanCommands.OfKeys keys -> call -> walk(keys, call);
          case ScanCommands.OfElements(CollectionType type) -> call -> scan(type, call);
          case DataCommand.AsksLeader _ ->
              call -> atLeader(call.plan(command, call.words()).steps().getFirst(), call);
          case DataCommand.DiffersInResp3 differs -> call -> byProtocol(command, differs, call);
          case DataCommand.Action _ when IntegerOrder.concerns(command) ->
              call -> inRedisOrder(command, call);
          default -> call -> keyed(call.plan(command, call.words()));
        };
    CommandRow row =
        command.has(DataCommand.Trait.WRITE)
            ? CommandRow.write(command.name(), command.arity(), action)
            : CommandRow.read(command.name(), command.arity(), action);
    row = command.action() instanceof DataCommand.AsksLeader ? row.alone() : row;
    if (command.action() instanceof ScanCommands.OfKeys) {
      row = command.has(DataCommand.Trait.WRITE) ? row.noMulti() : row.alone();
    }
    for (DataCommand.Trait trait : command.traits()) {
      row =
          trait == DataCommand.Trait.DANGEROUS
              ? row.also(Category.DANGEROUS)
              : row.flags(Command.Flag.valueOf(trait.name()));
    }
    return (command.keys().isMovable() ? row.flags(Command.Flag.MOVABLEKEYS) : row)
        .keys(command.keys());
  }

  private static Plan keyed(StepPlan plan) {
    return new Plan.Keyed(plan.steps(), plan.reply());
  }

  private static Plan byProtocol(
      DataCommand command, DataCommand.DiffersInResp3 action, Call call) {
    StepPlan plan = call.plan(command, call.words());
    return call.client().version() == 2
        ? keyed(plan)
        : new Plan.Keyed(
            plan.steps(), plan.reply().andThen(reply -> action.inResp3(call.words(), reply)));
  }

  private static Plan inRedisOrder(DataCommand command, Call call) {
    StepPlan plan = call.plan(command, call.words());
    return new Plan.Keyed(
        plan.steps(), plan.reply().andThen(reply -> IntegerOrder.of(command, call.words(), reply)));
  }

  private static Plan walk(ScanCommands.OfKeys action, Call call) {
    ConnectionPages pages = new ConnectionPages(call);
    Runnable work = action.plan(call.in(), pages); // checks the arguments and the permissions
    if (!call.joinsTransaction()) {
      return pages.later(OneMoment.isNeededFor(call) ? new OneMoment(call, pages, work) : work);
    } else if (!call.isAtomicFlush()) {
      return asScript(call, List.of());
    }
    return Plan.one(
        pages.flushStep(),
        answers -> {
          ReplyValue reply = answers.replied(0);
          call.backend().tracking().flushed(call.client());
          return reply;
        });
  }

  private static Plan scan(CollectionType type, Call call) {
    if (!call.touches()) { // its steps can't tell that
      return asScript(call, List.of(call.in().key(1)));
    }
    ConnectionPages pages = new ConnectionPages(call);
    ElementScan scan = new ElementScan(type, call.in(), pages);
    // Tracking follows only the steps of a plan.
    if (scan.isLong()
        && ElementScan.mayBeLong(call.command().name(), call.words())
        && call.client().tracker() == null) {
      if (call.client().transaction().isEmpty()) {
        return pages.later(scan::inSlices);
      } else if (call.hasLeaders() && Feature.KEY_ORDER.isIn(call.router().level())) {
        return asScript(call, List.of(call.in().key(1)));
      }
    }
    return keyed(scan.inOneStep());
  }

  private static Plan asScript(Call call, List<Key> keys) {
    var script =
        new Step.Script(call.words(), keys, call.database(), call.epochMillis(), call.seed());
    return Plan.one(call.touches() ? script : script.withoutTouch(), answers -> answers.replied(0));
  }

  /** In a batch, the read could become part of a write, or go to a follower. */
  private static Plan atLeader(Step step, Call call) {
    CommandException.throwIf(call.router().checks().refuse(List.of(step)));
    if (call.joinsTransaction()) {
      return asScript(call, step.keys());
    }
    CommandBatch.Options own = call.client().options();
    CommandBatch batch =
        new CommandBatch(
            call.router(),
            new CommandBatch.Options(
                own.ack(), Consistency.LINEARIZABLE, _ -> false, own.timeout()));
    int number = batch.add(List.of(step));
    return new Plan.Later(whenDone ->
        batch.submit(() ->
            whenDone.accept(
                Errors.replyOrError(() -> Reply.of(batch.answers(number).replied(0))))));
  }
}
