package dev.memdi.client;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Where a command of {@code KeyValues.call} runs. The client has no table of commands, so this
 * lists those that no shard runs. A test compares it with the table.
 */
public enum CommandTarget {
  /** A request to the shards of its keys; see {@link Backend#call}. */
  SHARDS,
  /** A node's Redis server, on the connection for quick commands that need no keyspace. */
  MESSAGES,
  /** A node's Redis server, in the caller's keyspace. */
  SERVER;

  private static final Set<String> OF_MESSAGES = names("publish pubsub ping echo time");

  private static final Set<String> OF_SERVER =
      names(
          "acl bgrewriteaof bgsave client cluster command config dbsize flushall flushdb hscan info"
              + " hotkeys keys lastsave latency memdi memory|help memory|stats module randomkey role"
              + " save scan sentinel slowlog spublish sscan swapdb vdel vget vset zscan"
              + " function|help object|help script|help xgroup|help xinfo|help");

  private static Set<String> names(String text) {
    return Set.of(text.split(" ", -1));
  }

  /** The route of a command that has a name. The server explains a missing argument best. */
  public static CommandTarget of(List<Bytes> arguments) {
    String name = argument(arguments, 0);
    if (OF_MESSAGES.contains(name)) {
      return MESSAGES;
    }
    return arguments.size() == 1
            || name.startsWith("ft.")
            || OF_SERVER.contains(name)
            || OF_SERVER.contains(name + "|" + argument(arguments, 1))
        ? SERVER
        : SHARDS;
  }

  /** The error for a command that can't run, since all callers share their connections. */
  public static Optional<String> error(List<Bytes> arguments) {
    if (arguments.isEmpty()) {
      return Optional.of("ERR a command needs at least its name");
    }
    String first = argument(arguments, 0);
    String name =
        first.equals("client") || first.equals("memdi")
            ? first + " " + argument(arguments, 1)
            : first;
    return substitute(name)
        .map(other ->
            "ERR %s needs a connection of its own: use %s"
                .formatted(name.toUpperCase(Locale.ROOT), other));
  }

  private static Optional<String> substitute(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "subscribe", "psubscribe" -> "pubSub().subscribe or subscribeToPatterns";
          case "unsubscribe", "punsubscribe" -> "Subscription.close";
          case "multi", "exec", "discard", "watch", "unwatch" -> "batch, or a script with EVAL";
          case "auth", "hello" -> "the user and the secret in the URL of MemdiClient";
          case "quit", "reset" -> "MemdiClient.close";
          case "select", "client keyspace" -> "keyspace(name) of Memdi or MemdiClient";
          case "wait", "waitaof", "client ack" -> "with(Ack)";
          case "readonly", "readwrite", "client read" -> "with(Consistency)";
          case "client tracking", "client trackinginfo", "client caching", "client getredir" ->
              "nearCache or watch";
          case "memdi hello", "memdi do" -> "execute";
          case "monitor", "ssubscribe", "sunsubscribe" -> "a Redis client";
          case "client id", "client info", "client getname", "client setname", "client setinfo" ->
              "a Redis client";
          case "client reply", "client no-evict", "client no-touch" -> "a Redis client";
          default -> null;
        });
  }

  /** A key or value may be large, and is longer than any name then. */
  private static String argument(List<Bytes> arguments, int at) {
    return at < arguments.size() && arguments.get(at).length() <= 16
        ? arguments.get(at).utf8().toLowerCase(Locale.ROOT)
        : "";
  }
}
