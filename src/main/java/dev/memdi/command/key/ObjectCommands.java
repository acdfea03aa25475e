package dev.memdi.command.key;

import static dev.memdi.command.Planner.read;

import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.StepPlan;
import dev.memdi.command.Words;
import java.util.List;
import java.util.function.Function;

/**
 * {@code OBJECT}: how a key is stored. All strings have the same encoding, and the use of keys is
 * not tracked.
 */
public final class ObjectCommands {

  private static final String NO_IDLE_TIME = "ERR No key is evicted here, idle time not tracked.";
  private static final String NO_FREQUENCY =
      "ERR An LFU maxmemory policy is not selected, access frequency not"
          + " tracked. Please note that when switching between policies at"
          + " runtime LRU and LFU data will take some time to adjust.";

  private ObjectCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        read(
                "object|encoding",
                3,
                ObjectCommands::encoding,
                "Returns the name that Redis has for the encoding of a large key of this type")
            .keys(KeySpec.at(2, KeySpec.Access.READ)),
        read(
                "object|refcount",
                3,
                in -> ofKey(in, _ -> ReplyValue.integer(1)),
                "Returns the reference count of a value, which is always 1")
            .keys(KeySpec.at(2, KeySpec.Access.READ)),
        read(
                "object|idletime",
                3,
                in -> refuse(in, NO_IDLE_TIME),
                "Returns an error, since idle time is not tracked")
            .keys(KeySpec.at(2, KeySpec.Access.READ)),
        read(
                "object|freq",
                3,
                in -> refuse(in, NO_FREQUENCY),
                "Returns an error, since access frequency is not tracked")
            .keys(KeySpec.at(2, KeySpec.Access.READ)));
  }

  private static StepPlan encoding(Words in) {
    return ofKey(
        in,
        type ->
            ReplyValue.text(
                switch (type) {
                  case "string" -> "raw";
                  case "list" -> "quicklist";
                  case "zset" -> "skiplist";
                  case "stream" -> "stream";
                  default -> "hashtable";
                }));
  }

  private static StepPlan refuse(Words in, String error) {
    return ofKey(
        in,
        _ -> {
          throw new CommandException(error);
        });
  }

  /** Replies to the type of an existing key, or with null. */
  private static StepPlan ofKey(Words in, Function<String, ReplyValue> reply) {
    return StepPlan.one(
        new Step.Peek(in.key(2)),
        answers ->
            answers.result(0) instanceof Result.Found found
                ? reply.apply(KeyCommands.typeOf(found.value()))
                : ReplyValue.NULL);
  }
}
