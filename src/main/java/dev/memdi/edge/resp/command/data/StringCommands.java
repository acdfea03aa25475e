package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Commands that read and write values or parts of them, such as {@code GET} and {@code APPEND}. */
public final class StringCommands {

  private StringCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        read("get", 2, StringCommands::get).fast(),
        write("set", -3, SetCommand::plan).denyOom(),
        write("setnx", 3, StringCommands::setnx).denyOom().fast(),
        write("setex", 4, call -> setex(call, TtlUnit.SECONDS)).denyOom(),
        write("psetex", 4, call -> setex(call, TtlUnit.MILLIS)).denyOom(),
        write("getset", 3, StringCommands::getset).denyOom().fast(),
        write("getdel", 2, StringCommands::getdel).fast(),
        read("mget", -2, StringCommands::mget).keys(KeySpec.ALL).fast(),
        write("mset", -3, StringCommands::mset).keys(KeySpec.PAIRS).denyOom(),
        write("msetnx", -3, StringCommands::msetnx).keys(KeySpec.PAIRS).denyOom(),
        write("append", 3, call -> splice(call, Step.Splice.END, call.word(2))).denyOom().fast(),
        read("strlen", 2, StringCommands::strlen).fast(),
        read("getrange", 4, StringCommands::getrange),
        read("substr", 4, StringCommands::getrange),
        write("setrange", 4, StringCommands::setrange).denyOom());
  }

  private static Plan get(Call call) {
    return Plan.one(new Step.Look(call.key(1)), answers -> answers.value(0));
  }

  private static Plan setnx(Call call) {
    Step step =
        new Step.Make(new Operation.Set(call.key(1), call.word(2), Expiry.NEVER, Condition.ABSENT));
    return Plan.one(step, StepAnswers::oneIfHeld);
  }

  private static Plan setex(Call call, TtlUnit unit) {
    Expiry expiry = new Expiry.After(unit.fromNow(call, 2).left());
    Step step =
        new Step.Make(new Operation.Set(call.key(1), call.word(3), expiry, Condition.ALWAYS));
    return Plan.one(step, StepAnswers::ok);
  }

  private static Plan getset(Call call) {
    Key key = call.key(1);
    List<Step> steps =
        List.of(
            new Step.Look(key), call.onString(new Step.Make(Operation.Set.of(key, call.word(2)))));
    return new Plan.Keyed(steps, StringCommands::before);
  }

  private static Plan getdel(Call call) {
    Key key = call.key(1);
    List<Step> steps =
        List.of(new Step.Look(key), call.onString(new Step.Make(Operation.Delete.of(key))));
    return new Plan.Keyed(steps, StringCommands::before);
  }

  /** Replies with the value that the first step has found, if all steps were done. */
  private static Reply before(StepAnswers answers) {
    answers.checkAllDone();
    return answers.value(0);
  }

  private static Plan mget(Call call) {
    List<Step> steps = new ArrayList<>();
    call.keys(1).forEach(key -> steps.add(new Step.Look(key)));
    return new Plan.Keyed(
        steps,
        answers ->
            Reply.array(
                IntStream.range(0, answers.size()).mapToObj(answers::valueIfString).toList()));
  }

  /** Sets several keys; atomic for the keys of one shard. */
  private static Plan mset(Call call) {
    Map<Integer, List<Operation.Change>> shards = new TreeMap<>();
    for (Operation.Set set : pairs(call)) {
      int shard = call.client().router().shardOf(set.key());
      shards.computeIfAbsent(shard, _ -> new ArrayList<>()).add(set);
    }
    if (shards.size() > 1) {
      call.requireRoom(); // check first, or some shards would execute their part
    }
    List<Step> steps = shards.values().stream().map(StringCommands::batched).toList();
    return new Plan.Keyed(steps, StepAnswers::ok);
  }

  private static Step batched(List<Operation.Change> changes) {
    return changes.size() == 1
        ? new Step.Make(changes.getFirst())
        : new Step.Together(new Operation.Batch(List.of(), changes));
  }

  private static Plan msetnx(Call call) {
    List<Operation.Set> sets = pairs(call);
    List<Key> keys = sets.stream().map(Operation.Set::key).toList();
    call.inOneShard(keys);
    List<Operation.Check> checks =
        keys.stream().map(key -> new Operation.Check(key, Condition.ABSENT)).toList();
    Step step = new Step.Together(new Operation.Batch(checks, List.copyOf(sets)));
    return Plan.one(step, StepAnswers::oneIfHeld);
  }

  private static List<Operation.Set> pairs(Call call) {
    if (call.size() % 2 == 0) {
      throw CommandException.arity(call.command().name());
    }
    List<Operation.Set> sets = new ArrayList<>();
    for (int i = 1; i < call.size(); i += 2) {
      sets.add(Operation.Set.of(call.key(i), call.word(i + 1)));
    }
    return sets;
  }

  private static Plan splice(Call call, long offset, Bytes bytes) {
    return Plan.one(
        new Step.Splice(call.key(1), offset, bytes), answers -> Reply.integer(answers.counted(0)));
  }

  private static Plan setrange(Call call) {
    long offset = call.integer(2);
    if (offset < 0) {
      throw new CommandException("ERR offset is out of range");
    }
    return splice(call, offset, call.word(3));
  }

  private static Plan strlen(Call call) {
    return Plan.one(
        new Step.Look(call.key(1)), answers -> Reply.integer(valueOf(answers).length()));
  }

  private static Bytes valueOf(StepAnswers answers) {
    return answers.result(0) instanceof Result.Found found ? found.value() : Bytes.EMPTY;
  }

  private static Plan getrange(Call call) {
    long start = call.integer(2);
    long end = call.integer(3);
    return Plan.one(
        new Step.Look(call.key(1)), answers -> Reply.bulk(range(valueOf(answers), start, end)));
  }

  /** Both ends are inclusive; negative positions count from the end of the value. */
  private static Bytes range(Bytes value, long start, long end) {
    if (start < 0 && end < 0 && start > end) {
      return Bytes.EMPTY;
    }
    long length = value.length();
    long from = Math.max(start < 0 ? length + start : start, 0);
    long to = Math.min(Math.max(end < 0 ? length + end : end, 0), length - 1);
    return from > to || length == 0
        ? Bytes.EMPTY
        : Bytes.wrap(Arrays.copyOfRange(value.array(), (int) from, (int) to + 1));
  }
}
