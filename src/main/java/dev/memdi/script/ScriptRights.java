package dev.memdi.script;

import dev.memdi.access.Prefixes;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.Optional;

/** The keys and channels of the user who runs a script, in each database alike. */
public record ScriptRights(Prefixes read, Prefixes write, Prefixes publish) {
  public static final ScriptRights ALL = new ScriptRights(Prefixes.ALL, Prefixes.ALL, Prefixes.ALL);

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
