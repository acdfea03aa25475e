package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.read;

import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;

/**
 * {@code OBJECT}: how a key is stored. All strings have the same encoding, and the use of keys is
 * not tracked.
 */
public final class ObjectCommands {

  private static final Reply NO_IDLE_TIME =
      Reply.error("ERR No key is evicted here, idle time not tracked.");
  private static final Reply NO_FREQUENCY =
      Reply.error(
          "ERR An LFU maxmemory policy is not selected, access frequency not"
              + " tracked. Please note that when switching between policies at"
              + " runtime LRU and LFU data will take some time to adjust.");

  private ObjectCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("object"),
        read("object|encoding", 3, ObjectCommands::encoding).keys(KeySpec.SECOND),
        read("object|refcount", 3, call -> ofKey(call, Reply.integer(1))).keys(KeySpec.SECOND),
        read("object|idletime", 3, call -> ofKey(call, NO_IDLE_TIME)).keys(KeySpec.SECOND),
        read("object|freq", 3, call -> ofKey(call, NO_FREQUENCY)).keys(KeySpec.SECOND),
        help("object"));
  }

  private static Plan encoding(Call call) {
    return Plan.one(
        new Step.Peek(call.key(2)),
        answers ->
            answers.result(0) instanceof Result.Found found
                ? Reply.bulk(found.value().isEmpty() ? "raw" : "hashtable")
                : Reply.NULL);
  }

  /** Replies for an existing key, or with null. */
  private static Plan ofKey(Call call, Reply reply) {
    return Plan.one(new Step.Peek(call.key(2)), answers -> answers.found(0) ? reply : Reply.NULL);
  }
}
