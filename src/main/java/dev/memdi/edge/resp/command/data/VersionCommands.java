package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.key.Ttl;
import dev.memdi.command.key.TtlUnit;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import java.util.List;

/** Commands for keys that may have several values, in keyspaces without leaders. */
public final class VersionCommands {
  private VersionCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        read("vget", 2, VersionCommands::vget).fast().noMulti(),
        write("vset", -4, VersionCommands::vset).denyOom().fast(),
        write("vdel", 3, VersionCommands::vdel).fast());
  }

  private static Plan vget(Call call) {
    Operation read = new Operation.GetVersions(call.in().key(1));
    ConnectionPages pages = new ConnectionPages(call);
    return pages.later(
        () -> pages.read(read, result -> pages.reply(versions((Result.Versions) result))));
  }

  private static ReplyValue versions(Result.Versions all) {
    List<ReplyValue> values =
        all.versions().stream().map(one -> ReplyValue.bulk(one.value())).toList();
    return ReplyValue.array(ReplyValue.text(all.context().text()), ReplyValue.array(values));
  }

  private static Plan vset(Call call) {
    Operation.Set set =
        new Operation.Set(call.in().key(1), call.argument(3), expiry(call), condition(call));
    return Plan.one(
        new Step.Make(set), answers -> answers.held(0) ? ReplyValue.OK : ReplyValue.NULL);
  }

  private static Expiry expiry(Call call) {
    if (call.size() == 4) {
      return Expiry.NEVER;
    }
    call.in().expectEnd(6);
    Ttl ttl =
        switch (call.option(4)) {
          case "EX" -> TtlUnit.SECONDS.fromNow(call.in(), 5);
          case "PX" -> TtlUnit.MILLIS.fromNow(call.in(), 5);
          default -> throw CommandException.syntax();
        };
    return new Expiry.After(ttl.left());
  }

  private static Plan vdel(Call call) {
    Operation.Delete delete = new Operation.Delete(call.in().key(1), condition(call));
    return Plan.one(new Step.Make(delete), answers -> ReplyValue.flag(answers.deleted(0)));
  }

  private static Condition condition(Call call) {
    if (!call.router().keyspace().isLeaderless()) {
      throw new CommandException(
          "ERR keyspace %s has leaders, and needs no context: use WATCH, CAS or SET IFEQ"
              .formatted(call.router().keyspace().name()));
    }
    return new Condition.Seen(
        Context.parse(Arguments.latin1(call.argument(2)))
            .orElseThrow(
                () -> new CommandException("ERR pass the context on as VGET returned it")));
  }
}
