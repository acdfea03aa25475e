package dev.memdi.script;

import dev.memdi.access.CommandRights;
import dev.memdi.access.Prefixes;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.Optional;

/**
 * What a script may do: the keys, channels and commands of its user, in each database alike.
 *
 * @param lacksReplicas whether {@code min-replicas-to-write} forbids all writes
 */
public record ScriptRights(
    Prefixes read,
    Prefixes write,
    Prefixes publish,
    CommandRights commands,
    boolean lacksReplicas) {
  public static final ScriptRights ALL = new ScriptRights(Prefixes.ALL, Prefixes.ALL, Prefixes.ALL);

  public ScriptRights(Prefixes read, Prefixes write, Prefixes publish) {
    this(read, write, publish, CommandRights.UNSTATED, false);
  }

  static ScriptRights of(Step.Script script) {
    Step.Script.Allowed allowed = script.allowed();
    return allowed.isAll() && !script.lacksReplicas()
        ? ALL
        : new ScriptRights(
            new Prefixes(allowed.read()),
            new Prefixes(allowed.write()),
            new Prefixes(allowed.publish()),
            new CommandRights(allowed.commands()),
            script.lacksReplicas());
  }

  boolean allow(CommandCall call) {
    return (read.isAll() && write.isAll())
        || DataCommands.firstDenial(call, key -> outside(read, key), key -> outside(write, key))
            .isEmpty();
  }

  /** The keys that {@code FLUSHDB} deletes. */
  List<Bytes> changeable() {
    return read.inOrder().stream().flatMap(name -> write.within(name).inOrder().stream()).toList();
  }

  private static Optional<Key> outside(Prefixes allowed, Key key) {
    return allowed.contains(Database.name(key)) ? Optional.empty() : Optional.of(key);
  }
}
