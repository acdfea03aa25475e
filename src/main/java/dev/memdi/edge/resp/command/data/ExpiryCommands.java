package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Commands that set or read the TTL of a key. */
public final class ExpiryCommands {

  private ExpiryCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        write("expire", -3, call -> retime(call, TtlUnit.SECONDS.anyFromNow(call, 2))).fast(),
        write("pexpire", -3, call -> retime(call, TtlUnit.MILLIS.anyFromNow(call, 2))).fast(),
        write("expireat", -3, call -> retime(call, TtlUnit.SECONDS.until(call, 2))).fast(),
        write("pexpireat", -3, call -> retime(call, TtlUnit.MILLIS.until(call, 2))).fast(),
        write("persist", 2, ExpiryCommands::persist).fast(),
        read("ttl", 2, call -> ttl(call, TtlUnit.SECONDS, false)).fast(),
        read("pttl", 2, call -> ttl(call, TtlUnit.MILLIS, false)).fast(),
        read("expiretime", 2, call -> ttl(call, TtlUnit.SECONDS, true)).fast(),
        read("pexpiretime", 2, call -> ttl(call, TtlUnit.MILLIS, true)).fast(),
        write("getex", -2, ExpiryCommands::getex).fast().group("string", Category.STRING));
  }

  private static Plan retime(Call call, Ttl ttl) {
    return Plan.one(
        ttl.exactly(new Step.Retime(call.key(1), Optional.of(ttl.left()), when(call)), call),
        StepAnswers::oneIfHeld);
  }

  private static Step.When when(Call call) {
    Set<String> options = new HashSet<>();
    for (int at = 3; at < call.size(); at++) {
      String option = call.option(at);
      if (!List.of("NX", "XX", "GT", "LT").contains(option)) {
        throw new CommandException("ERR Unsupported option " + call.text(at));
      }
      options.add(option);
    }
    if (options.contains("NX") && options.size() > 1) {
      throw new CommandException(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (options.contains("GT") && options.contains("LT")) {
      throw new CommandException("ERR GT and LT options at the same time are not compatible");
    }
    if (options.contains("GT")) {
      return Step.When.LATER; // never holds for a key without a TTL
    }
    if (options.contains("LT")) {
      return options.contains("XX") ? Step.When.SOME_EARLIER : Step.When.EARLIER;
    }
    if (options.contains("NX")) {
      return Step.When.NONE;
    }
    return options.contains("XX") ? Step.When.SOME : Step.When.ALWAYS;
  }

  private static Plan persist(Call call) {
    return Plan.one(
        new Step.Retime(call.key(1), Optional.empty(), Step.When.SOME), StepAnswers::oneIfHeld);
  }

  private static Plan ttl(Call call, TtlUnit unit, boolean absolute) {
    Step peek = new Step.Peek(call.key(1));
    long asked = call.backend().clock().epochMillis();
    // The exact answer comes through the log, which a client that reads locally does not want.
    boolean exact =
        absolute
            && call.client().leadersHave(ClusterView.Node.EXACT_EXPIRY)
            && call.client().readsAtLeaders();
    return Plan.one(
        exact ? new Step.AsOf(asked, peek) : peek,
        answers -> {
          if (!(answers.result(0) instanceof Result.Found found)) {
            return Reply.integer(-2);
          }
          long base = absolute ? asked : 0;
          return Reply.integer(
              found.ttl().map(ttl -> unit.fromMillis(base + ttl.toMillis())).orElse(-1L));
        });
  }

  private static Plan getex(Call call) {
    Key key = call.key(1);
    Step.Look look = new Step.Look(key);
    if (call.size() == 2) {
      return Plan.one(look, answers -> answers.value(0));
    }
    Step retime;
    if (call.size() == 3 && call.option(2).equals("PERSIST")) {
      retime = call.onString(new Step.Retime(key, Optional.empty(), Step.When.SOME));
    } else if (call.size() == 4) {
      Ttl ttl = Ttl.ofOption(call, 2);
      Step always = new Step.Retime(key, Optional.of(ttl.left()), Step.When.ALWAYS);
      retime = ttl.exactly(call.onString(always), call);
    } else {
      throw CommandException.syntax();
    }
    return new Plan.Keyed(List.of(look, retime), StepAnswers::previousValue);
  }
}
