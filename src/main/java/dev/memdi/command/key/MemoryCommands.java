package dev.memdi.command.key;

import static dev.memdi.command.Planner.read;

import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Footprint;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionCall;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Doubles;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.PartReader;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.StringView;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code MEMORY}: the memory use of keys. */
public final class MemoryCommands {
  /** Programs read these fields. They are 0, since {@code used_memory} counts only data. */
  private static final List<String> OVERHEADS =
      List.of(
          "startup.allocated",
          "replication.backlog",
          "clients.slaves",
          "clients.normal",
          "aof.buffer",
          "lua.caches",
          "overhead.total");

  /** The types that a plan asks for one by one. Each costs work, on which replay depends. */
  private static final List<CollectionType> PROBED =
      List.copyOf(EnumSet.range(CollectionType.HASH, CollectionType.STREAM));

  private MemoryCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        read(
                "memory|usage",
                -3,
                new PartReader(MemoryCommands::usage, MemoryCommands::usageInShard),
                "Returns the bytes of memory that a key, its value and its TTL take in each replica")
            .keys(KeySpec.at(2, KeySpec.Access.READ)));
  }

  private static ReplyValue usageInShard(Arguments in, Keys keys) {
    StepPlan plan = usage(in);
    Key key = in.key(2);
    CollectionType type = keys.collectionType(key);
    if (type != null && !PROBED.contains(type)) {
      return usage(in, List.of(type)).runOn(keys);
    }
    StringView string = type == null ? keys.stringView(key) : null;
    return string == null ? plan.runOn(keys) : ReplyValue.integer(string.footprint());
  }

  /**
   * The reply to {@code MEMORY STATS}.
   *
   * @param info the section {@code memory} of {@code INFO}
   */
  public static ReplyValue stats(String info, long keys) {
    long used = field(info, "used_memory");
    long peak = field(info, "used_memory_peak");
    long resident = field(info, "used_memory_rss");
    Map<String, ReplyValue> all = new LinkedHashMap<>();
    all.put("peak.allocated", ReplyValue.integer(peak));
    all.put("total.allocated", ReplyValue.integer(used));
    for (String overhead : OVERHEADS) {
      all.put(overhead, ReplyValue.integer(0));
    }
    all.put("keys.count", ReplyValue.integer(keys));
    all.put("keys.bytes-per-key", ReplyValue.integer(keys == 0 ? 0 : used / keys));
    all.put("dataset.bytes", ReplyValue.integer(used));
    all.put("dataset.percentage", Doubles.reply(used == 0 ? 0 : 100));
    all.put("peak.percentage", Doubles.reply(peak == 0 ? 0 : 100.0 * used / peak));
    all.put("fragmentation", Doubles.reply(used == 0 ? 0 : (double) resident / used));
    all.put("fragmentation.bytes", ReplyValue.integer(resident - used));
    List<ReplyValue> items = new ArrayList<>();
    all.forEach((name, value) -> items.addAll(List.of(ReplyValue.text(name), value)));
    return ReplyValue.map(items);
  }

  private static long field(String info, String name) {
    return info.lines()
        .filter(line -> line.startsWith(name + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
        .sum();
  }

  private static StepPlan usage(Arguments in) {
    return usage(in, PROBED);
  }

  private static StepPlan usage(Arguments in, List<CollectionType> types) {
    for (int at = 3; at < in.size(); at += 2) {
      boolean samples = in.option(at).equals("SAMPLES") && at + 1 < in.size();
      if (!samples || in.integer(at + 1) < 0) {
        throw CommandException.syntax();
      }
    }
    Key key = in.key(2);
    List<Step> steps = new ArrayList<>();
    steps.add(new Step.Look(key));
    for (CollectionType type : types) {
      if (in.context().hasLeaders() || !CollectionCall.needsLeaders(type)) {
        steps.add(new Step.Inspect(new Operation.Elements(key, type, new ElementQuery.Memory())));
      }
    }
    return new StepPlan(steps, answers -> usage(key, answers));
  }

  /** The key holds a value or one of the collections; the other steps were refused. */
  private static ReplyValue usage(Key key, StepAnswers answers) {
    for (int step = 1; step < answers.size(); step++) {
      if (answers.isOfWrongType(0) && !answers.isOfWrongType(step)) {
        return ReplyValue.integer(
            Footprint.of(key.bytes().length(), Footprint.COLLECTION, false)
                + answers.counted(step));
      }
    }
    return answers.result(0) instanceof Result.Found found
        ? ReplyValue.integer(
            Footprint.of(key.bytes().length(), found.value().length(), found.ttl().isPresent()))
        : ReplyValue.NULL;
  }
}
