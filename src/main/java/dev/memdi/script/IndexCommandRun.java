package dev.memdi.script;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.access.Prefixes;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchException;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.aggregate.DocumentFilter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Executes one {@link IndexCommand} at the coordinator. A change needs the permissions to read and
 * write all prefixes of each index that it affects. A command that throws is undone.
 */
record IndexCommandRun(IndexRegistry indexes, ScriptPermissions permissions) {
  private static final String ALIAS_IS_NAME = "Alias conflicts with an existing index name";

  /** Throws {@link CommandException}. */
  ReplyValue run(IndexCommand command, List<Bytes> in) {
    command.checkArity(in);
    try {
      return switch (command) {
        case CREATE -> create(IndexDefinition.parse(in.subList(1, in.size())));
        case ALTER -> alter(changeable(in.get(1)), in.subList(2, in.size()));
        case DROPINDEX -> drop(in);
        case CONTINUE_DROP -> continueDrop(changeable(in.get(1)), in.get(2), in.get(3));
        case ALIASADD -> addAlias(in.get(1), in.get(2));
        case ALIASUPDATE -> {
          releaseAlias(in.get(1));
          yield addAlias(in.get(1), in.get(2));
        }
        case ALIASDEL -> deleteAlias(in.get(1));
        case LIST -> list();
        case REPAIR -> {
          in.stream().skip(1).forEach(this::repair);
          yield ReplyValue.OK;
        }
        case RESTORE -> restore(StoredIndex.decode(in.get(1)));
      };
    } catch (SearchException | MalformedBytesException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
  }

  private ReplyValue create(IndexDefinition definition) {
    StoredIndex index = checked(StoredIndex.of(definition, 0, 1));
    if (indexes.find(index.name()).isPresent()) {
      throw new CommandException(IndexCommand.INDEX_EXISTS);
    }
    indexes.put(newIndex(definition));
    return ReplyValue.OK;
  }

  private StoredIndex newIndex(IndexDefinition definition) {
    return StoredIndex.of(DocumentFilter.checked(definition), indexes.keys().epochMicros(), 1);
  }

  private ReplyValue alter(StoredIndex index, List<Bytes> change) {
    indexes.put(
        StoredIndex.of(index.definition().alter(change), index.identity(), index.version() + 1)
            .withAliases(index.aliases()));
    return ReplyValue.OK;
  }

  private ReplyValue drop(List<Bytes> in) {
    if (in.size() > 3) {
      throw CommandException.arity(IndexCommand.DROPINDEX.word());
    }
    StoredIndex index = changeable(in.get(1));
    Bytes option = in.size() == 3 ? in.get(2) : Bytes.EMPTY; // redis-py may send an empty one
    if (Arguments.lower(option).equals("dd")) {
      return dropWithDocuments(index, Optional.empty());
    } else if (!option.isEmpty()) {
      throw new CommandException("Unknown argument " + SearchException.show(option));
    }
    indexes.remove(index);
    return ReplyValue.OK;
  }

  private ReplyValue continueDrop(StoredIndex index, Bytes identity, Bytes lastKey) {
    if (!identity.utf8().equals(Long.toString(index.identity()))) {
      throw new CommandException(IndexCommand.UNKNOWN_INDEX); // it was dropped and created again
    }
    return dropWithDocuments(index, Optional.of(new Key(lastKey)));
  }

  /** The definition goes with the last page, so a client can repeat an interrupted command. */
  private ReplyValue dropWithDocuments(StoredIndex index, Optional<Key> after) {
    Optional<Key> last = new DocumentSweep(indexes.keys(), index.definition()).deletePage(after);
    if (last.isEmpty()) {
      indexes.remove(index);
      return ReplyValue.OK;
    }
    List<Bytes> next =
        arguments(
            IndexCommand.CONTINUE_DROP.word(), index.name(), index.identity(), last.get().bytes());
    return ReplyValue.array(next.stream().map(ReplyValue::bulk).toList());
  }

  private ReplyValue addAlias(Bytes alias, Bytes name) {
    String unknown = IndexCommand.UNKNOWN_INDEX + " (or name is an alias itself)";
    StoredIndex index =
        checked(indexes.named(name).orElseThrow(() -> new CommandException(unknown)));
    if (indexes.named(alias).isPresent()) {
      throw new CommandException(ALIAS_IS_NAME);
    } else if (indexes.withAlias(alias).isPresent()) {
      throw new CommandException("Alias already exists");
    }
    indexes.put(index.withAliases(arguments(index.aliases(), alias)));
    return ReplyValue.OK;
  }

  private ReplyValue deleteAlias(Bytes alias) {
    if (indexes.withAlias(alias).isEmpty()) {
      throw new CommandException("Alias does not exist");
    }
    releaseAlias(alias);
    return ReplyValue.OK;
  }

  private void releaseAlias(Bytes alias) {
    Optional<StoredIndex> owner = indexes.withAlias(alias).map(this::checked);
    if (owner.isPresent()) {
      List<Bytes> rest = owner.get().aliases().stream().filter(it -> !it.equals(alias)).toList();
      indexes.put(owner.get().withAliases(rest));
    }
  }

  private ReplyValue list() {
    return ReplyValue.set(
        indexes
            .all()
            .filter(index -> covers(permissions.read(), index))
            .map(index -> ReplyValue.bulk(index.name()))
            .toList());
  }

  /** Restoring the same definition changes nothing, so a retry causes no second build. */
  private ReplyValue restore(StoredIndex saved) {
    IndexDefinition definition = checked(saved).definition();
    releaseAlias(saved.name());
    Optional<StoredIndex> old = indexes.named(saved.name()).map(this::checked);
    Set<Bytes> aliases = new LinkedHashSet<>(old.map(StoredIndex::aliases).orElse(List.of()));
    for (Bytes alias : saved.aliases()) {
      if (alias.equals(saved.name()) || indexes.named(alias).isPresent()) {
        throw new CommandException(ALIAS_IS_NAME);
      } else if (aliases.add(alias)) {
        releaseAlias(alias);
      }
    }
    indexes.put(
        old.filter(index -> index.definition().equals(definition))
            .orElseGet(() -> newIndex(definition))
            .withAliases(List.copyOf(aliases)));
    return ReplyValue.OK;
  }

  /** The first shard with a copy decides, unless the name has become an alias since the loss. */
  private void repair(Bytes name) {
    indexes
        .named(name)
        .or(() -> indexes.orphan(name))
        .map(this::checked)
        .ifPresent(indexes.withAlias(name).isPresent() ? indexes::remove : indexes::put);
  }

  private StoredIndex changeable(Bytes name) {
    return checked(
        indexes
            .find(name)
            .or(() -> indexes.orphan(name))
            .orElseThrow(() -> new CommandException(IndexCommand.UNKNOWN_INDEX)));
  }

  /** The denial has no name: an alias must not reveal another user's index. */
  private StoredIndex checked(StoredIndex index) {
    if (!covers(permissions.read(), index) || !covers(permissions.write(), index)) {
      throw new CommandException(
          Refusal.Invalid.denied("this user may not read and write all keys of the index"));
    }
    return index;
  }

  private static boolean covers(Prefixes permitted, StoredIndex index) {
    return permitted.isAll() || index.definition().prefixes().stream().allMatch(permitted::covers);
  }
}
