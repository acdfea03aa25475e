package dev.memdi.command.key;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.Numbers;
import dev.memdi.command.PartReader;
import dev.memdi.command.Planner;
import dev.memdi.command.StepPlan;
import dev.memdi.command.StringView;
import java.util.List;
import java.util.function.Function;

/** {@code OBJECT}: how a key is stored and used. */
public final class ObjectCommands {

  private static final String NO_IDLE_TIME =
      "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when"
          + " switching between policies at runtime LRU and LFU data will take some time to adjust.";
  private static final String NO_FREQUENCY =
      "ERR An LFU maxmemory policy is not selected, access frequency not"
          + " tracked. Please note that when switching between policies at"
          + " runtime LRU and LFU data will take some time to adjust.";

  private static final int MAX_EMBEDDED = 44;

  private ObjectCommands() {}

  public static List<DataCommand> rows() {
    Planner refcount = in -> ofKey(in, _ -> ReplyValue.integer(1));
    return List.of(
        row(
            "encoding",
            new PartReader(ObjectCommands::encoding, ObjectCommands::encodingInShard),
            "the name that Redis has for the encoding of this string, or of a large key of this type"),
        row("refcount", refcount, "the reference count of a value, which is always 1"),
        row(
            "idletime",
            use(false),
            "the seconds since a key was used, unless the eviction policy is LFU"),
        row(
            "freq",
            use(true),
            "the logarithmic access count of a key; needs an LFU eviction policy"));
  }

  private static DataCommand row(String name, DataCommand.Action action, String what) {
    return DataCommand.read("object|" + name, 3, action, "Returns " + what)
        .keys(KeySpec.at(2, KeySpec.Access.READ));
  }

  private static StepPlan encoding(Arguments in) {
    return ofKey(in, ObjectCommands::encodingOfLarge);
  }

  private static ReplyValue encodingOfLarge(String type) {
    return ReplyValue.text(
        switch (type) {
          case "hash", "set" -> "hashtable";
          case "list" -> "quicklist";
          case "zset" -> "skiplist";
          case "stream" -> "stream";
          default -> "raw";
        });
  }

  private static ReplyValue encodingInShard(Arguments in, Keys keys) {
    CollectionType type = keys.collectionType(in.key(2));
    if (type != null) {
      return encodingOfLarge(type.text());
    }
    StringView string = keys.stringView(in.key(2));
    if (string == null) {
      return ReplyValue.NULL;
    } else if (string.length() > MAX_EMBEDDED || !keys.allowsLargeData()) {
      return encodingOfLarge("string"); // in the writes of memdi 0.2, every string has it
    }
    Bytes value = Bytes.wrap(string.read(0, string.length()));
    return ReplyValue.text(Numbers.integer(value).isPresent() ? "int" : "embstr");
  }

  private static DataCommand.AsksLeader use(boolean frequency) {
    return (in, keys) -> {
      long use = keys.use(in.key(2), frequency);
      if (use == Keys.NOT_RECORDED) {
        throw new CommandException(frequency ? NO_FREQUENCY : NO_IDLE_TIME);
      }
      return use == Keys.NO_KEY ? ReplyValue.NULL : ReplyValue.integer(use);
    };
  }

  /** Replies to the type of an existing key, or with null. */
  private static StepPlan ofKey(Arguments in, Function<String, ReplyValue> reply) {
    return StepPlan.one(
        new Step.Peek(in.key(2)),
        answers ->
            answers.result(0) instanceof Result.Found found
                ? reply.apply(KeyCommands.typeOf(found.value()))
                : ReplyValue.NULL);
  }
}
