package dev.memdi.edge.resp.dispatch;

import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.ClientChannels;
import dev.memdi.edge.resp.client.ConnectionMemory;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.memory.Intake;
import java.util.Set;

/**
 * Charges a request to its {@link ConnectionMemory}. By default, a connection is taken to retain
 * the whole request until it closes. So a new command is bounded before anybody has thought of its
 * memory. The exceptions are here, and a test checks them against the heap.
 */
final class Retention {
  /** Commands whose connection retains nothing of them. A name includes its subcommands. */
  private static final Set<String> NOTHING =
      Set.of(
          ("acl auth cluster command config discard echo eval eval_ro evalsha evalsha_ro exec fcall"
                  + " fcall_ro ft.config ft.cursor function hotkeys info lastsave latency memdi memory module multi"
                  + " object ping publish pubsub punsubscribe quit readonly readwrite reset role script select sentinel"
                  + " slowlog spublish sunsubscribe time unsubscribe unwatch wait waitaof xgroup xinfo"
                  + " client|ack client|caching client|getname client|getredir client|help client|id"
                  + " client|info client|keyspace client|no-touch client|read client|reply"
                  + " client|trackinginfo")
              .split(" "));

  /** Commands whose state {@code Client} measures, at about the weight of their request. */
  private static final Set<String> MEASURED =
      Set.of("hello", "client|setname", "client|setinfo", "client|tracking", "watch");

  private static final Set<String> SUBSCRIPTIONS = Set.of("subscribe", "psubscribe", "ssubscribe");

  /** A data command with fewer arguments is not worth a search for its keys. */
  private static final int FEW_ARGUMENTS = 16;

  /** The plan, the request and the reply for each key, until the command has ended. */
  private static final int KEY_BYTES = 256;

  /** A blocking command also has a queue for each key, and a poll at the key's leader. */
  private static final int BLOCKED_KEY_BYTES = 320;

  /** The arguments of operators' commands and of authentication are copied into texts and logs. */
  private static final int MAX_ADMIN_BYTES = 4 << 20;

  private Retention() {}

  /**
   * Throws {@code CommandException} if the connection has no free memory for what the call retains.
   */
  static void charge(Call call, WireRequest request) {
    Command command = call.command();
    if (call.size() > FEW_ARGUMENTS
        || (request.weight() > Intake.FREE && command.has(Command.Flag.BLOCKING))) {
      chargeKeys(call);
    }
    if (request.weight() > MAX_ADMIN_BYTES
        && (command.has(Command.Flag.ADMIN) || command.has(Command.Flag.NO_AUTH))) {
      throw new CommandException(
          "ERR the request of %d bytes is over the limit of %d for '%s': send less at once"
              .formatted(request.weight(), MAX_ADMIN_BYTES, command.name()));
    }
    if (retainsNothing(command)) {
      return;
    }
    boolean subscribes = SUBSCRIPTIONS.contains(command.name());
    long bytes =
        subscribes
            ? ClientChannels.bytesOf(
                call.words().subList(1, call.size()), call.backend().clients().nodes())
            : request.weight();
    long limit = call.backend().live().limits().message();
    call.client().memory().charge(bytes, isMeasured(command), limit);
  }

  /** Stored data have their own limit, and operators must be able to act while memory is short. */
  static boolean retainsNothing(Command command) {
    String name = command.name();
    return command.has(Command.Flag.READONLY)
        || command.has(Command.Flag.WRITE)
        || command.has(Command.Flag.ADMIN)
        || NOTHING.contains(name)
        || (command.isSubcommand() && NOTHING.contains(name.substring(0, name.indexOf('|'))));
  }

  static boolean isMeasured(Command command) {
    return MEASURED.contains(command.name()) || SUBSCRIPTIONS.contains(command.name());
  }

  /** A short key takes far more heap than its bytes. A blocked client retains that for long. */
  private static void chargeKeys(Call call) {
    long freeMemory = call.backend().memory().memoryForRequests();
    if (call.command().has(Command.Flag.BLOCKING)) {
      long names = call.keys().stream().mapToLong(key -> 2L * key.length()).sum();
      long bytes = (long) BLOCKED_KEY_BYTES * call.keys().size() + names;
      // The limit for requests already bounds the names.
      call.client().memory().charge(bytes, true, call.backend().live().limits().message() + names);
    } else if ((long) KEY_BYTES * call.size() > freeMemory) {
      long bytes = (long) KEY_BYTES * call.keys().size();
      if (bytes > freeMemory) {
        throw new CommandException(
            call.backend().memory().account().lackOfMemory(bytes, freeMemory));
      }
    }
  }
}
