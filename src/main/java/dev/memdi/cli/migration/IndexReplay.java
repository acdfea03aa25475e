package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchException;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.aggregate.DocumentFilter;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Imports the definitions of search indexes. Those of a server are read after its snapshot, so the
 * commands that follow may repeat a change. The definitions are equal once all are replayed.
 */
final class IndexReplay {
  interface Target {
    Target NONE =
        new Target() {
          @Override
          public void changeIndex(List<Bytes> command) {}

          @Override
          public void skip(String what) {}
        };

    /** Runs a command on the definition of a search index, after all earlier steps. */
    void changeIndex(List<Bytes> command);

    /** Notes a key or a command of a type that memdi can't read. Throws to stop the import. */
    void skip(String what);
  }

  private final Target target;
  private final KeyScope scope;
  private final Set<Bytes> created = new HashSet<>();

  IndexReplay(Target target, KeyScope scope) {
    this.target = scope.hasIndexes() ? target : Target.NONE;
    this.scope = scope;
  }

  /** Copies the definitions that a server has now, and returns their number. */
  int copy(RedisConnection redis, ProgressPrinter progress) throws IOException {
    List<Bytes> names = List.of();
    try {
      names = redis.call("FT._LIST");
    } catch (RedisConnection.ErrorReply e) {
      if (!e.isRefusal()) {
        throw e;
      } else if (redis.callIfAllowed("INFO", "modules").stream()
          .anyMatch(info -> info.utf8().matches("(?s).*\nsearch_number_of_indexes:[1-9].*"))) {
        target.skip("the search indexes, since FT._LIST is refused: " + e.getMessage());
      } else if (!String.valueOf(e.getMessage()).contains("unknown command")) {
        progress.print("memdi: warning: search indexes are not copied: " + e.getMessage());
      }
    }
    for (Bytes name : names) {
      try {
        redis.send(List.of(arguments("FT.INFO", name)));
        create(arguments(name, RedisIndexInfo.definition(redis.in().reply())));
      } catch (SearchException | RedisConnection.ErrorReply e) {
        if (redis.call("FT._LIST").contains(name)) { // else it was dropped meanwhile
          skip(name, e);
        }
      }
    }
    return names.size();
  }

  /** Replays a logged or replicated command. Returns false if it is none on a definition. */
  boolean replay(String name, List<Bytes> in) {
    List<Bytes> rest = in.subList(1, in.size());
    // Redis passes on conditional forms, such as FT._CREATEIFNX.
    String plain = name.replaceFirst("^FT\\._(\\w+)IFN?X$", "FT.$1");
    try {
      switch (plain) {
        case "FT.CREATE" -> create(rest);
        case "FT.ALTER" -> alter(in.get(1), in.subList(2, in.size()));
        case "FT.DROPINDEX", "FT.DROP" -> {
          List<String> options = rest.stream().skip(1).map(CommandReplay::upper).toList();
          boolean deletes =
              (options.contains("DD") || plain.equals("FT.DROP"))
                  && options.stream().noneMatch(option -> option.endsWith("KEEPDOCS"));
          drop(in.get(1), deletes);
        }
        case "FT.ALIASADD", "FT.ALIASUPDATE" ->
            target.changeIndex(arguments("FT.ALIASUPDATE", rest));
        case "FT.ALIASDEL" -> target.changeIndex(arguments(plain, rest));
        default -> {
          return false;
        }
      }
    } catch (SearchException e) {
      skip(in.get(1), e);
    }
    return true;
  }

  private void create(List<Bytes> definition) {
    Bytes stored =
        StoredIndex.of(DocumentFilter.checked(IndexDefinition.parse(definition)), 0, 1).encode();
    target.changeIndex(arguments(IndexCommand.RESTORE.word(), stored));
    created.add(definition.getFirst());
  }

  /**
   * A deletion could hit other keys than at the source: a definition that is not from this log may
   * be a later one, and the logs of a cluster's other primaries may be ahead.
   */
  private void drop(Bytes name, boolean deletes) {
    boolean isExact = created.remove(name) && scope.slots().isEmpty();
    if (deletes && !isExact) {
      target.skip("the deletion of the documents of the search index '%s'".formatted(name));
    }
    target.changeIndex(arguments("FT.DROPINDEX", name, deletes && isExact ? "DD" : List.of()));
  }

  /** Tries the change on a placeholder first, so that the check finds unsupported fields. */
  private void alter(Bytes name, List<Bytes> change) {
    var _ =
        IndexDefinition.parse(arguments(name, "SCHEMA", "memdi placeholder", "TAG")).alter(change);
    target.changeIndex(arguments("FT.ALTER", name, change));
  }

  private void skip(Bytes name, Exception why) {
    target.skip("the search index '%s': %s".formatted(name, why.getMessage()));
  }
}
