package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.registry.ScriptCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The libraries of a keyspace, which shard 0 keeps. Another shard gets a copy of a function at its
 * first call there. Each change of a library deletes all copies in the same transaction.
 */
final class FunctionTexts {
  /** The fixed limit of memdi 0.2, which a keyspace may always reach. */
  private static final int MIN_LIBRARIES = 256;

  private static final int BYTES_OF_LIBRARY = 128 << 10;

  private static final String COPIED = ScriptCommand.COPIED_FUNCTIONS;
  private static final char FUNCTION = 'f'; // the SHA of its library's text
  private static final char LIBRARY = 'l'; // the SHA of its text
  private static final char TEXT = ScriptCommand.LIBRARY_TEXT;

  private final LuaScripts lua;
  private final List<Key> copies;

  FunctionTexts(LuaScripts lua, int shards) {
    this.lua = lua;
    this.copies = Database.hiddenInEachShard(COPIED, shards);
  }

  /** Bounds the memory of commands that compile the text of each library. */
  static int maxLibraries(ScriptKeys keys) {
    return maxLibraries(keys.bounds().map(WriteBounds::operation).orElse(0L));
  }

  static int maxLibraries(long message) {
    return Math.clamp(message / BYTES_OF_LIBRARY, MIN_LIBRARIES, Integer.MAX_VALUE);
  }

  /** The library of a function, from the home if it has a copy. */
  Optional<FunctionLibrary> find(ScriptKeys keys, String function, int home) {
    return library(own(keys, home), FUNCTION, lower(function))
        .or(() -> library(own(keys, 0), FUNCTION, lower(function)));
  }

  /** Gives the home a copy if it has none. */
  void used(ScriptKeys keys, FunctionLibrary library, String function, int home) {
    ReservedHash hash = own(keys, home);
    if (hash.get(FUNCTION, lower(function)).isEmpty()) {
      hash.edit(new ElementEdit.Put(fields(library), true));
    }
  }

  boolean has(ScriptKeys keys, String library) {
    return own(keys, 0).get(LIBRARY, library).isPresent();
  }

  /** In the order of their names. The heap may be too small to keep all their syntax trees. */
  Stream<FunctionLibrary> all(ScriptKeys keys) {
    ReservedHash hash = own(keys, 0);
    return hash.all(LIBRARY).stream().flatMap(name -> ofSha(hash, name.value()).stream());
  }

  /** Throws {@link CommandException} if a name is taken, or if there is no space. */
  void load(ScriptKeys keys, FunctionLibrary library, boolean replaces) {
    ReservedHash hash = own(keys, 0);
    Optional<FunctionLibrary> old = library(hash, LIBRARY, library.name());
    if (old.isPresent() && !replaces) {
      throw new CommandException("ERR Library '" + library.name() + "' already exists");
    }
    for (FunctionLibrary.Entry entry : library.functions()) {
      Optional<Bytes> owner = hash.get(FUNCTION, lower(entry.name()));
      if (owner.isPresent() && !owner.equals(hash.get(LIBRARY, library.name()))) {
        throw new CommandException("ERR Function " + entry.name() + " already exists");
      }
    }
    if (old.isEmpty() && hash.all(LIBRARY).size() >= maxLibraries(keys)) {
      throw tooMany(maxLibraries(keys));
    }
    List<Element> fields = fields(library);
    hash.put(fields); // only the first write of a run needs free memory
    if (old.isPresent()) {
      List<Bytes> stale = new ArrayList<>(names(fields(old.get())));
      stale.removeAll(Set.copyOf(names(fields)));
      hash.edit(new ElementEdit.Remove(stale));
      ReservedHash.deleteAll(keys, COPIED);
    }
  }

  static CommandException tooMany(int max) {
    return new CommandException(
        "ERR memdi.limits.message lets a keyspace have " + max + OwnRefusals.TOO_MANY_LIBRARIES);
  }

  /** Returns whether there was a library of that name. */
  boolean delete(ScriptKeys keys, String name) {
    ReservedHash hash = own(keys, 0);
    Optional<FunctionLibrary> old = library(hash, LIBRARY, name);
    if (old.isPresent()) {
      hash.edit(new ElementEdit.Remove(names(fields(old.get()))));
      ReservedHash.deleteAll(keys, COPIED);
    }
    return old.isPresent();
  }

  void flush(ScriptKeys keys) {
    own(keys, 0).delete();
    ReservedHash.deleteAll(keys, COPIED);
  }

  private ReservedHash own(ScriptKeys keys, int shard) {
    return new ReservedHash(keys, shard == 0 ? ScriptCommand.LIBRARIES : copies.get(shard));
  }

  private Optional<FunctionLibrary> library(ReservedHash hash, char kind, String name) {
    return hash.get(kind, name).flatMap(sha -> ofSha(hash, sha));
  }

  private Optional<FunctionLibrary> ofSha(ReservedHash hash, Bytes sha) {
    String name = Arguments.latin1(sha);
    return lua.cachedLibrary(name).or(() -> hash.get(TEXT, name).map(lua::library));
  }

  private static List<Element> fields(FunctionLibrary library) {
    String sha = LuaScripts.sha(library.text());
    List<Element> fields = new ArrayList<>();
    fields.add(new Element(ReservedHash.field(TEXT, sha), library.text()));
    fields.add(new Element(ReservedHash.field(LIBRARY, library.name()), Bytes.utf8(sha)));
    for (FunctionLibrary.Entry entry : library.functions()) {
      fields.add(new Element(ReservedHash.field(FUNCTION, lower(entry.name())), Bytes.utf8(sha)));
    }
    return fields;
  }

  private static List<Bytes> names(List<Element> fields) {
    return fields.stream().map(Element::name).toList();
  }

  static String lower(String function) {
    return function.toLowerCase(Locale.ROOT);
  }
}
