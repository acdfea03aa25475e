package dev.memdi.command.string;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.key.Ttl;
import java.util.List;
import java.util.Optional;

/** {@code SET} with its options. */
final class SetCommand {
  /** {@code GET} returns the value, and {@code IFEQ} lets a client guess it. */
  static final KeySpec KEY = KeySpec.written(SetCommand::revealsValue);

  private final Arguments in;
  private Condition condition = Condition.ALWAYS;
  private boolean answersBefore;
  private boolean keeps;
  private Optional<Ttl> ttl = Optional.empty();

  private static boolean revealsValue(List<Bytes> arguments) {
    return Arguments.has(arguments, 3, "get") || Arguments.has(arguments, 3, "ifeq");
  }

  private SetCommand(Arguments in) {
    this.in = in;
    for (int at = 3; at < in.size(); at++) {
      switch (in.option(at)) {
        case "NX" -> when(Condition.ABSENT);
        case "XX" -> when(Condition.PRESENT);
        case "IFEQ" -> when(new Condition.Holds(in.argument(++at)));
        case "GET" -> answersBefore = true;
        case "KEEPTTL" -> {
          onlyOneExpiry();
          keeps = true;
        }
        default -> {
          Ttl wanted = Ttl.ofOption(in, at++);
          onlyOneExpiry();
          ttl = Optional.of(wanted);
        }
      }
    }
  }

  static StepPlan plan(Arguments in) {
    return new SetCommand(in).plan();
  }

  private void when(Condition wanted) {
    if (!condition.equals(Condition.ALWAYS)) {
      throw CommandException.syntax();
    }
    condition = wanted;
  }

  private void onlyOneExpiry() {
    if (keeps || ttl.isPresent()) {
      throw CommandException.syntax();
    }
  }

  private StepPlan plan() {
    Key key = in.key(1);
    Step set = new Step.Make(change(key, in.argument(2), ttl, keeps, condition));
    if (answersBefore) {
      return new StepPlan(
          List.of(new Step.Look(key), timed(in.onString(set))), StepAnswers::previousValue);
    }
    if (condition instanceof Condition.Holds && in.hasNewOptions()) {
      set = in.onString(set);
    }
    return StepPlan.one(timed(set), answers -> answers.held(0) ? ReplyValue.OK : ReplyValue.NULL);
  }

  private Step timed(Step set) {
    return ttl.isPresent() ? ttl.get().exactly(set, in) : set;
  }

  /** The write to execute; a TTL that has already passed deletes the key. */
  static Operation.Change change(
      Key key, Bytes value, Optional<Ttl> ttl, boolean keeps, Condition condition) {
    if (ttl.isPresent() && ttl.get().left().toMillis() < 1) {
      return new Operation.Delete(key, condition);
    }
    Expiry expiry =
        ttl.isPresent() ? new Expiry.After(ttl.get().left()) : keeps ? Expiry.KEEP : Expiry.NEVER;
    return new Operation.Set(key, value, expiry, condition);
  }
}
