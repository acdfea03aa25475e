package dev.memdi.command.registry;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import java.util.List;

/** Which commands use their keys, and which count hits and misses. The rules are those of Redis. */
public final class KeyLookups {
  private KeyLookups() {}

  /**
   * Whether a step counts for the idle time and the frequency of its keys.
   *
   * @param ofClient false in a script under {@code CLIENT NO-TOUCH}
   */
  public static boolean touches(Step step, boolean ofClient) {
    return step instanceof Step.Call(CommandCall call, _) ? touches(call, ofClient) : ofClient;
  }

  public static boolean touches(CommandCall call, boolean ofClient) {
    DataCommand command = DataCommands.find(call.words());
    return switch (command == null ? "" : command.name()) {
      case "touch" -> true;
      case "exists", "type", "ttl", "pttl", "expiretime", "pexpiretime", "memory|usage" -> false;
      case "object|encoding", "object|refcount", "object|idletime", "object|freq" -> false;
      default -> ofClient && call.touches();
    };
  }

  /** The keys that count as hits or misses. Edges count {@link Step.Look} and {@link Step.Peek}. */
  public static List<Key> counted(Step step) {
    return switch (step) {
      case Step.Call(CommandCall call, _) -> counted(call);
      case Step.Inspect _ -> step.keys();
      case Step.Copy copy when !copy.move() -> List.of(copy.from());
      default -> List.of();
    };
  }

  public static List<Key> counted(CommandCall call) {
    DataCommand command = DataCommands.find(call.words());
    if (command == null) {
      return List.of();
    }
    List<Bytes> words = call.words();
    return switch (command.name()) {
      case "memory|usage" -> List.of();
      case "getdel", "getex", "getset", "pfmerge" -> call.keys();
      case "xack", "xackdel", "xautoclaim", "xclaim", "xreadgroup" -> call.keys();
      case "set" -> Arguments.has(words, 3, "get") ? call.keys() : List.of();
      case "bitfield" ->
          Arguments.has(words, 2, "set") || Arguments.has(words, 2, "incrby")
              ? List.of()
              : call.keys();
      case String _ when !command.has(DataCommand.Trait.WRITE) -> call.keys();
      case String _ when command.keys().isOneKey() -> List.of();
      default ->
          DataCommands.uses(call).stream()
              .filter(use -> use.access() == KeySpec.Access.READ)
              .map(use -> call.key(use.position()))
              .toList();
    };
  }
}
