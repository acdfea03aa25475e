package dev.memdi.command.string;

import static dev.memdi.command.Planner.read;
import static dev.memdi.command.Planner.update;
import static dev.memdi.command.Planner.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.PartReader;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.StringView;
import dev.memdi.command.key.Ttl;
import dev.memdi.command.key.TtlUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Commands that read and write values or parts of them, such as {@code GET} and {@code APPEND}. */
public final class StringCommands {

  private static final KeySpec PAIRS = KeySpec.range(1, -1, 2, KeySpec.Access.WRITE);
  private static final PartReader STRLEN =
      new PartReader(StringCommands::strlen, StringCommands::strlenInShard);
  private static final PartReader GETRANGE =
      new PartReader(StringCommands::getrange, StringCommands::getrangeInShard);

  private StringCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        read("get", 2, StringCommands::get, "Returns the value of a key").fast(),
        write(
                "set",
                -3,
                SetCommand::plan,
                "Sets a key; NX, XX, IFEQ value, GET, EX, PX, EXAT, PXAT, KEEPTTL")
            .keys(SetCommand.KEY)
            .denyOom(),
        write("setnx", 3, StringCommands::setnx, "Sets a key if it does not exist")
            .denyOom()
            .fast(),
        write("setex", 4, in -> setex(in, TtlUnit.SECONDS), "Sets a key with a TTL in seconds")
            .denyOom(),
        write("psetex", 4, in -> setex(in, TtlUnit.MILLIS), "Sets a key with a TTL in milliseconds")
            .denyOom(),
        update("getset", 3, StringCommands::getset, "Sets a key and returns its old value")
            .denyOom()
            .fast(),
        update("getdel", 2, StringCommands::getdel, "Deletes a key and returns its old value")
            .fast(),
        update(
                "getex",
                -2,
                StringCommands::getex,
                "Returns the value of a key and changes its TTL; EX, PX, EXAT, PXAT, PERSIST")
            .fast(),
        read("mget", -2, StringCommands::mget, "Returns the values of keys")
            .keys(KeySpec.range(1, -1, 1, KeySpec.Access.READ))
            .fast(),
        write("mset", -3, StringCommands::mset, "Sets keys").keys(PAIRS).denyOom(),
        write("msetnx", -3, StringCommands::msetnx, "Sets keys if none of them exists")
            .keys(PAIRS)
            .denyOom(),
        ConditionalCommands.msetex(),
        ConditionalCommands.delex(),
        write(
                "append",
                3,
                in -> splice(in, Step.Splice.END, in.argument(2)),
                "Appends bytes to a value")
            .denyOom()
            .fast(),
        read("strlen", 2, STRLEN, "Returns the length of a value in bytes").fast(),
        read("getrange", 4, GETRANGE, "Returns a part of a value"),
        read("substr", 4, GETRANGE, "The old name of GETRANGE"),
        write(
                "setrange",
                4,
                StringCommands::setrange,
                "Overwrites a part of a value from an offset on")
            .denyOom());
  }

  private static StepPlan get(Arguments in) {
    return StepPlan.one(new Step.Look(in.key(1)), answers -> answers.value(0));
  }

  private static StepPlan setnx(Arguments in) {
    Step step =
        new Step.Make(new Operation.Set(in.key(1), in.argument(2), Expiry.NEVER, Condition.ABSENT));
    return StepPlan.one(step, StepAnswers::oneIfHeld);
  }

  private static StepPlan setex(Arguments in, TtlUnit unit) {
    Expiry expiry = new Expiry.After(unit.fromNow(in, 2).left());
    Step step =
        new Step.Make(new Operation.Set(in.key(1), in.argument(3), expiry, Condition.ALWAYS));
    return StepPlan.one(step, StepAnswers::ok);
  }

  private static StepPlan getset(Arguments in) {
    return getAnd(in, Operation.Set.of(in.key(1), in.argument(2)));
  }

  private static StepPlan getdel(Arguments in) {
    return getAnd(in, Operation.Delete.of(in.key(1)));
  }

  /** Replies with the value before the change, if both steps were done. */
  private static StepPlan getAnd(Arguments in, Operation.Change change) {
    return new StepPlan(
        List.of(new Step.Look(change.key()), in.onString(new Step.Make(change))),
        answers -> {
          answers.checkAllDone();
          return answers.value(0);
        });
  }

  private static StepPlan getex(Arguments in) {
    Key key = in.key(1);
    Step.Look look = new Step.Look(key);
    if (in.size() == 2) {
      return StepPlan.one(look, answers -> answers.value(0));
    }
    Step retime;
    if (in.size() == 3 && in.option(2).equals("PERSIST")) {
      retime = in.onString(new Step.Retime(key, Optional.empty(), Step.When.SOME));
    } else if (in.size() == 4) {
      Ttl ttl = Ttl.ofOption(in, 2);
      Step always = new Step.Retime(key, Optional.of(ttl.left()), Step.When.ALWAYS);
      retime = ttl.exactly(in.onString(always), in);
    } else {
      throw CommandException.syntax();
    }
    return new StepPlan(List.of(look, retime), StepAnswers::previousValue);
  }

  private static StepPlan mget(Arguments in) {
    List<Step> steps = new ArrayList<>();
    in.keys(1).forEach(key -> steps.add(new Step.Look(key)));
    return new StepPlan(
        steps,
        answers -> {
          ReplyValue[] values = new ReplyValue[answers.size()];
          Arrays.setAll(values, answers::valueIfString);
          return ReplyValue.array(List.of(values));
        });
  }

  /** Sets several keys; shard by shard where they can't be used together. */
  private static StepPlan mset(Arguments in) {
    Map<Integer, List<Operation.Change>> shards = new TreeMap<>();
    boolean together = in.context().allowsAnyKeys();
    for (Operation.Set set : pairs(in)) {
      int shard = together ? 0 : in.context().shardOf(set.key());
      shards.computeIfAbsent(shard, _ -> new ArrayList<>()).add(set);
    }
    if (shards.size() > 1) {
      in.context().requireCapacity(); // check first, or some shards would execute their part
    }
    List<Step> steps = shards.values().stream().map(StringCommands::batched).toList();
    return new StepPlan(steps, StepAnswers::ok);
  }

  private static Step batched(List<Operation.Change> changes) {
    return changes.size() == 1
        ? new Step.Make(changes.getFirst())
        : new Step.Together(new Operation.Batch(List.of(), changes));
  }

  private static StepPlan msetnx(Arguments in) {
    List<Operation.Set> sets = pairs(in);
    List<Key> keys = sets.stream().map(Operation.Set::key).toList();
    in.context().requireTogether(keys);
    List<Operation.Check> checks =
        keys.stream().map(key -> new Operation.Check(key, Condition.ABSENT)).toList();
    Step step = new Step.Together(new Operation.Batch(checks, List.copyOf(sets)));
    return StepPlan.one(step, StepAnswers::oneIfHeld);
  }

  private static List<Operation.Set> pairs(Arguments in) {
    if (in.size() % 2 == 0) {
      throw CommandException.arity(in.command());
    }
    List<Operation.Set> sets = new ArrayList<>();
    for (int i = 1; i < in.size(); i += 2) {
      sets.add(Operation.Set.of(in.key(i), in.argument(i + 1)));
    }
    return sets;
  }

  private static StepPlan splice(Arguments in, long offset, Bytes bytes) {
    return StepPlan.one(new Step.Splice(in.key(1), offset, bytes), StringCommands::splicedLength);
  }

  private static ReplyValue splicedLength(StepAnswers answers) {
    if (answers.refusal(0).orElse(null) instanceof Refusal.TooLarge large
        && large.kind() == RefusalKind.LARGE_VALUE) {
      throw new CommandException(
          "ERR string exceeds maximum allowed size (proto-max-bulk-len): %d bytes are over the limit of %d"
              .formatted(large.size(), large.limit()));
    }
    return ReplyValue.integer(answers.counted(0));
  }

  private static StepPlan setrange(Arguments in) {
    return splice(in, in.atLeast(2, 0, "ERR offset is out of range"), in.argument(3));
  }

  private static StepPlan strlen(Arguments in) {
    return StepPlan.one(
        new Step.Look(in.key(1)), answers -> ReplyValue.integer(valueOf(answers).length()));
  }

  private static ReplyValue strlenInShard(Arguments in, Keys keys) {
    StringView string = keys.stringView(in.key(1));
    return ReplyValue.integer(string == null ? 0 : string.length());
  }

  private static Bytes valueOf(StepAnswers answers) {
    return answers.result(0) instanceof Result.Found found ? found.value() : Bytes.EMPTY;
  }

  private static StepPlan getrange(Arguments in) {
    long start = in.integer(2);
    long end = in.integer(3);
    return StepPlan.one(
        new Step.Look(in.key(1)),
        answers -> {
          Bytes value = valueOf(answers);
          Range range = Range.of(start, end, value.length());
          return ReplyValue.bulk(Bytes.copyOf(value.array(), range.from, range.to));
        });
  }

  private static ReplyValue getrangeInShard(Arguments in, Keys keys) {
    long start = in.integer(2);
    long end = in.integer(3);
    StringView string = keys.stringView(in.key(1));
    if (string == null) {
      return ReplyValue.bulk(Bytes.EMPTY);
    }
    Range range = Range.of(start, end, string.length());
    return ReplyValue.bulk(Bytes.wrap(string.read(range.from, range.to)));
  }

  /** The bytes from {@code from} on and before {@code to}. */
  private record Range(int from, int to) {
    /** Both ends are inclusive; negative positions count from the end of the value. */
    static Range of(long start, long end, int length) {
      long from = Math.max(start < 0 ? length + start : start, 0);
      long last = Math.min(Math.max(end < 0 ? length + end : end, 0), length - 1L);
      boolean isEmpty = from > last || (start < 0 && end < 0 && start > end);
      return isEmpty ? new Range(0, 0) : new Range((int) from, (int) last + 1);
    }
  }
}
