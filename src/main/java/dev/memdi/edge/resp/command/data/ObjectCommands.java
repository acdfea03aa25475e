package dev.memdi.edge.resp.command.data;

import dev.memdi.access.Need;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.HelpText;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Keys;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.function.Supplier;

/**
 * {@code OBJECT}: how a key is stored. All strings have the same encoding, and the use of keys is
 * not tracked.
 */
public final class ObjectCommands {
  private static final String FLAGS = "readonly";

  private ObjectCommands() {}

  public static List<Command> rows() {
    CommandRow row = new CommandRow("generic", Category.KEYSPACE);
    return List.of(
        row.parent("object", "How values are stored"),
        row.batched(
            "object|encoding",
            3,
            FLAGS,
            Need.READ,
            Keys.SECOND,
            "Returns the encoding of a key: raw for a string, hashtable for a hash or a set",
            ObjectCommands::encoding),
        row.batched(
            "object|refcount",
            3,
            FLAGS,
            Need.READ,
            Keys.SECOND,
            "Returns the reference count of a value, which is always 1",
            call -> ofKey(call, () -> Reply.integer(1))),
        row.batched(
            "object|idletime",
            3,
            FLAGS,
            Need.READ,
            Keys.SECOND,
            "Returns an error, since idle time is not tracked",
            call ->
                ofKey(
                    call,
                    () -> {
                      throw new CommandException(
                          "ERR No key is evicted here, idle time not tracked.");
                    })),
        row.batched(
            "object|freq",
            3,
            FLAGS,
            Need.READ,
            Keys.SECOND,
            "Returns an error, since access frequency is not tracked",
            call ->
                ofKey(
                    call,
                    () -> {
                      throw new CommandException(
                          "ERR An LFU maxmemory policy is not selected, access frequency not"
                              + " tracked. Please note that when switching between policies at"
                              + " runtime LRU and LFU data will take some time to adjust.");
                    })),
        row.batched(
            "object|help",
            2,
            "loading,stale",
            Need.USER,
            "Lists the subcommands of OBJECT",
            HelpText::plan));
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
  private static Plan ofKey(Call call, Supplier<Reply> answer) {
    return Plan.one(
        new Step.Peek(call.key(2)), answers -> answers.found(0) ? answer.get() : Reply.NULL);
  }
}
