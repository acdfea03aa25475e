package dev.memdi.edge.resp.command.data;

import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.Optional;

/** {@code SET} with its options. */
final class SetCommand {
  private final Call call;
  private Condition condition = Condition.ALWAYS;
  private boolean conditional;
  private boolean answersBefore;
  private boolean keeps;
  private Optional<Ttl> ttl = Optional.empty();

  private SetCommand(Call call) {
    this.call = call;
  }

  static Plan plan(Call call) {
    SetCommand set = new SetCommand(call);
    int at = 3;
    while (at < call.size()) {
      at = set.option(at) + 1;
    }
    return set.plan();
  }

  /** Parses the option at {@code at}; returns the position of its last word. */
  private int option(int at) {
    switch (call.option(at)) {
      case "NX" -> when(Condition.ABSENT);
      case "XX" -> when(Condition.PRESENT);
      case "GET" -> answersBefore = true;
      case "KEEPTTL" -> {
        onlyOneExpiry();
        keeps = true;
      }
      default -> {
        return optionWithValue(at);
      }
    }
    return at;
  }

  private int optionWithValue(int at) {
    if (at + 1 == call.size()) {
      throw CommandException.syntax();
    }
    if (call.option(at).equals("IFEQ")) {
      when(new Condition.Holds(call.word(at + 1)));
    } else {
      Ttl wanted = Ttl.ofOption(call, at);
      onlyOneExpiry();
      ttl = Optional.of(wanted);
    }
    return at + 1;
  }

  private void when(Condition wanted) {
    if (conditional) {
      throw CommandException.syntax();
    }
    conditional = true;
    condition = wanted;
  }

  private void onlyOneExpiry() {
    if (keeps || ttl.isPresent()) {
      throw CommandException.syntax();
    }
  }

  private Plan plan() {
    Key key = call.key(1);
    Step set = new Step.Make(change(key));
    if (answersBefore) {
      return new Plan.Keyed(
          List.of(new Step.Look(key), timed(call.onString(set))), StepAnswers::previousValue);
    }
    return Plan.one(timed(set), answers -> answers.held(0) ? Reply.OK : Reply.NULL);
  }

  private Step timed(Step set) {
    return ttl.isPresent() ? ttl.get().exactly(set, call) : set;
  }

  /** The write to execute; a TTL that has already passed deletes the key. */
  private Operation.Change change(Key key) {
    if (ttl.isPresent() && ttl.get().left().toMillis() < 1) {
      return new Operation.Delete(key, condition);
    }
    Expiry expiry =
        ttl.map(Ttl::left)
            .<Expiry>map(Expiry.After::new)
            .orElse(keeps ? Expiry.KEEP : Expiry.NEVER);
    return new Operation.Set(key, call.word(2), expiry, condition);
  }
}
