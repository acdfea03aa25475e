package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.StepAnswers;
import dev.memdi.search.StoredIndex;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored definitions of a keyspace's search indexes, during one run. Lookups read only shard 0.
 * They use {@link StoredIndex#DIRECTORY}, since a listing of keys would lock all shards whole.
 *
 * @param prefixes the {@link StoredIndex#prefixes} of the keyspace
 */
record IndexRegistry(ScriptKeys keys, List<Bytes> prefixes) {
  static final int MAX_INDEXES = 1024;

  // The kinds of the directory's fields. Each holds the name of an index.
  private static final char INDEX = 'i';
  private static final char ALIAS = 'a';

  /** Extends the prefixes of a flush. As in Redis, emptying database 0 drops its indexes. */
  static List<Bytes> inFlush(List<Bytes> flushed) {
    return flushed.contains(Bytes.EMPTY)
        ? Stream.concat(flushed.stream(), Stream.of(StoredIndex.ALL_KEYS)).toList()
        : flushed;
  }

  Optional<StoredIndex> named(Bytes name) {
    return read(StoredIndex.firstKey(name)).map(StoredIndex::decode);
  }

  Optional<StoredIndex> withAlias(Bytes alias) {
    return directory()
        .get(ALIAS, Arguments.latin1(alias))
        .flatMap(this::named)
        .filter(index -> index.aliases().contains(alias));
  }

  Optional<StoredIndex> find(Bytes nameOrAlias) {
    return named(nameOrAlias).or(() -> withAlias(nameOrAlias));
  }

  /** An index that shard 0 has lost, without the aliases that have got another use since. */
  Optional<StoredIndex> orphan(Bytes name) {
    return prefixes.stream()
        .flatMap(prefix -> read(new Key(prefix.concat(name))).stream())
        .findFirst()
        .map(StoredIndex::decode)
        .map(index ->
            index.withAliases(index.aliases().stream().filter(it -> find(it).isEmpty()).toList()));
  }

  /** All indexes, in the order of their names. */
  Stream<StoredIndex> all() {
    return directory().all(INDEX).stream().flatMap(field -> named(field.value()).stream());
  }

  /** Writes a definition into each shard that does not have it. */
  void put(StoredIndex index) {
    Bytes value = index.encode();
    Optional<StoredIndex> old = named(index.name());
    if (value.length() > StoredIndex.MAX_BYTES) {
      throw new CommandException("ERR " + StoredIndex.TOO_LARGE);
    } else if (old.isEmpty() && directory().all(INDEX).size() >= MAX_INDEXES) {
      throw new CommandException(
          "ERR a keyspace has at most " + MAX_INDEXES + " indexes: drop one first");
    }
    for (Bytes prefix : prefixes) {
      Key key = new Key(prefix.concat(index.name()));
      if (!read(key).equals(Optional.of(value))) {
        change(Operation.Set.of(key, value));
      }
    }
    if (!old.equals(Optional.of(index))) {
      old.ifPresent(this::unlist);
      directory().put(fields(index).map(field -> new Element(field, index.name())).toList());
    }
  }

  void remove(StoredIndex index) {
    prefixes.forEach(prefix -> change(Operation.Delete.of(new Key(prefix.concat(index.name())))));
    unlist(index);
  }

  private void unlist(StoredIndex index) {
    directory().edit(new ElementEdit.Remove(fields(index).toList()));
  }

  private static Stream<Bytes> fields(StoredIndex index) {
    return Stream.concat(
        Stream.of(ReservedHash.field(INDEX, Arguments.latin1(index.name()))),
        index.aliases().stream().map(alias -> ReservedHash.field(ALIAS, Arguments.latin1(alias))));
  }

  private ReservedHash directory() {
    return new ReservedHash(keys, StoredIndex.DIRECTORY);
  }

  private Optional<Bytes> read(Key key) {
    return new StepAnswers(keys.run(new Step.Look(key))).result(0) instanceof Result.Found found
        ? Optional.of(found.value())
        : Optional.empty();
  }

  private void change(Operation.Change change) {
    var _ = new StepAnswers(keys.run(new Step.Make(change))).result(0);
  }
}
