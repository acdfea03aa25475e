package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.resharding.ImportMarkers;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.command.hash.HashConverter;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The keyspace that an import fills. */
final class ImportedKeyspace implements ImportTarget {
  /** What happens to keys that are there already. */
  enum Existing {
    REFUSED,
    DELETED,
    KEPT
  }

  private final RemoteKeyspace keyspace;
  private final ImportWriter writer;
  private final String source;
  private final KeyScope scope;
  private final ProgressPrinter progress;
  private final UnsupportedKeys unsupported;
  private Existing existing;
  private long keys;

  ImportedKeyspace(
      RemoteKeyspace keyspace,
      String source,
      KeyScope scope,
      Existing existing,
      boolean skipsUnsupported,
      ProgressPrinter progress) {
    this.unsupported = new UnsupportedKeys(skipsUnsupported, progress);
    this.scope = scope;
    this.keyspace = keyspace;
    this.source = source + "\n";
    this.existing = existing;
    this.progress = progress;
    // Imports that share a keyspace have markers of their own, and may run at the same time.
    String markers =
        ImportMarkers.NAME + (existing == Existing.KEPT ? "-" + source.hashCode() : "");
    this.writer =
        new ImportWriter(
            keyspace,
            markers,
            keyspace.entry().shards(),
            line -> progress.update("memdi: warning: " + line));
  }

  /** Throws if the keyspace can't take an import. Returns whether keys must be deleted first. */
  boolean check() {
    String policy = keyspace.entry().eviction();
    if (!policy.isEmpty() && !policy.equals(EvictionPolicy.NOEVICTION.text())) {
      throw new ImportException(
          "keyspace %s evicts keys (%s), so an import could leave half of a hash. Run memdi set memdi.keyspaces.%1$s.eviction noeviction, and set the policy again afterwards"
              .formatted(keyspace.entry().keyspace(), policy));
    }
    flush();
    return existing == Existing.DELETED || (existing == Existing.REFUSED && hasLeftovers());
  }

  @Override
  public void begin() {
    if (check()) {
      if (existing == Existing.REFUSED) {
        progress.print("deleting %s of an unfinished import".formatted(ProgressPrinter.keys(keys)));
      }
      writer.takeOver();
      clear(scope); // before new markers, which need free memory
      if (scope.equals(KeyScope.ALL)) {
        writer.add(CommandReplay.step(0, arguments("FUNCTION", "FLUSH")));
      }
      existing = Existing.REFUSED;
    }
    writer.mark(source);
  }

  /** Whether there are keys. Throws unless an unfinished import of this source wrote them all. */
  private boolean hasLeftovers() {
    long[] marked = new long[keyspace.entry().shards()]; // revisions
    long[] written = new long[marked.length];
    keyspace.retry(() -> {
      keys = 0;
      read(
          "counting the keys",
          (_, _, entry, part) -> {
            int shard = writer.shardOf(entry.key());
            if (writer.isMarkerOfOtherShards(entry.key())) {
              written[shard] = Long.MAX_VALUE; // the revisions of merged shards prove nothing
            } else if (writer.isMarker(shard, entry.key())
                && entry.value().startsWith(Bytes.utf8(source))) {
              marked[shard] = entry.revision().index();
            } else if (scope.has(entry.key())
                || (scope.equals(KeyScope.ALL) && entry.key().equals(ScriptCommand.LIBRARIES))) {
              written[shard] = Math.max(written[shard], entry.revision().index());
              keys += part == null || part.first() ? 1 : 0;
            }
          });
    });
    if (keys > 0
        && IntStream.range(0, marked.length).anyMatch(shard -> written[shard] > marked[shard])) {
      throw new ImportException(
          "keyspace %s has %s already. --replace deletes them first, and --into-existing adds an RDB file to them%s"
              .formatted(
                  keyspace.entry().keyspace(),
                  ProgressPrinter.keys(keys),
                  writer.hasMarkers()
                      ? ". An import has not ended there: to keep its keys, run memdi import --start-ttls"
                      : ""));
    }
    return keys > 0;
  }

  @Override
  public void add(Step step) {
    writer.add(step);
  }

  @Override
  public void flush() {
    writer.flush();
  }

  @Override
  public boolean finds(Step read) {
    flush();
    return switch (writer.read(read)) {
      case Result.Replied(ReplyValue.Aggregate all) -> !all.elements().isEmpty();
      case Result.Replied(ReplyValue.Int(long count)) -> count > 0;
      default -> false;
    };
  }

  @Override
  public void skip(String what) {
    unsupported.add(what);
    if (!unsupported.areSkipped()) {
      reportSkipped();
    }
  }

  /** A repeated change fails without harm, and so does one of an index that was left out. */
  @Override
  public void changeIndex(List<Bytes> command) {
    flush();
    Optional<List<Bytes>> next = Optional.of(command);
    while (next.isPresent()) {
      ReplyValue reply = writer.runRepeatable(IndexCommand.step(next.get()));
      if (reply instanceof ReplyValue.Failure(String line)) {
        if (!line.matches("(Unknown index|Duplicate field|Alias does not).*")) {
          throw new ImportException("cannot import a search index: " + line);
        }
        progress.print("memdi: warning: %s changed nothing: %s".formatted(command, line));
      }
      next = IndexCommand.continuation(reply);
    }
  }

  /** Lists all that was skipped. A server may have got more such keys since the check. */
  void reportSkipped() {
    unsupported.report(UNREADABLE);
  }

  /** A listener for the source's side of the comparison. */
  KeyDigests digestsOfSource(DigestFiles digests) {
    return new KeyDigests(scope, unsupported.areSkipped(), digests::add);
  }

  /**
   * Adds the digests of all keys. Returns the time afterwards, by memdi's clock if that is later.
   */
  long digest(DigestFiles digests) {
    flush();
    long[] latest = {0};
    keyspace.retry(() -> {
      CopyTranslator translator = new CopyTranslator(new KeyDigests(scope, false, digests::add));
      read(
          "comparing: reading memdi",
          (_, millis, entry, part) -> {
            latest[0] = Math.max(latest[0], millis);
            if (scope.has(entry.key()) || entry.key().equals(ScriptCommand.LIBRARIES)) {
              var _ = translator.add(millis, entry, part);
            }
          });
      translator.endKey();
    });
    return Math.max(latest[0], System.currentTimeMillis());
  }

  private void read(String task, RemoteKeyspace.Visitor visitor) throws IOException {
    RemoteKeyspace current = keyspace.current();
    current.read((shard, millis, entry, part) -> {
      progress.update(task + ": shard " + (shard + 1) + " of " + current.entry().shards());
      visitor.visit(shard, millis, entry, part);
    });
  }

  @Override
  public void clear(KeyScope deleted) {
    Set<Bytes> indexes = new TreeSet<>();
    deleteIf(
        "deleting keys",
        key -> {
          if (deleted.hasIndexes() && StoredIndex.isKey(key.bytes())) {
            indexes.add(StoredIndex.nameOf(key.bytes())); // a search would repair single deletions
          }
          return deleted.has(key) || writer.isMarkerOfOtherShards(key);
        });
    indexes.forEach(name -> changeIndex(arguments("FT.DROPINDEX", name)));
  }

  @Override
  public void skipModuleData(String module) {}

  @Override
  public void count(RdbKey key, Piece piece, boolean isFirst) {}

  private void deleteIf(String task, Predicate<Key> deleted) {
    keyspace.retry(() -> {
      flush();
      read(
          task,
          (_, _, entry, part) -> {
            if (deleted.test(entry.key()) && (part == null || part.first())) {
              add(new Step.Make(Operation.Delete.of(entry.key())));
            }
          });
    });
  }

  /** Ends the {@link ExpiryHold} of all keys and fields. */
  void startExpiry() {
    keyspace.retry(() -> {
      flush();
      Map<Integer, Long> times = new HashMap<>();
      read(
          "starting the TTLs",
          (shard, millis, entry, part) -> {
            if (entry.ttl().isPresent() && (part == null || part.first())) {
              release(entry.key(), List.of(), entry.ttl().get().toMillis(), millis, shard, times);
            }
            for (Element ttl : part == null ? List.<Element>of() : HashConverter.ttls(part)) {
              long left = HashConverter.millisLeft(ttl);
              release(entry.key(), List.of("FIELDS", 1, ttl.name()), left, millis, shard, times);
            }
          });
    });
    flush();
  }

  /**
   * Corrects the deadline of a key or a field.
   *
   * @param times the exact moment of each shard's copy, which its first deadline reveals
   */
  private void release(
      Key key, List<?> field, long left, long about, int shard, Map<Integer, Long> times) {
    if (!ExpiryHold.isHeld(about + left)) {
      return;
    }
    String kind = field.isEmpty() ? "" : "H";
    int database = Database.of(key);
    Bytes name = Database.name(key);
    long time =
        times.computeIfAbsent(
            shard,
            _ -> {
              Result result =
                  writer.read(
                      CommandReplay.step(database, arguments(kind + "PEXPIRETIME", name, field)));
              ReplyValue reply = ((Result.Replied) result).value();
              ReplyValue only =
                  reply instanceof ReplyValue.Aggregate all ? all.elements().getFirst() : reply;
              return only instanceof ReplyValue.Int(long at) && ExpiryHold.isHeld(at)
                  ? at - left
                  : about;
            });
    add(
        CommandReplay.step(
            database, arguments(kind + "PEXPIREAT", name, time + left - ExpiryHold.SHIFT, field)));
  }

  /** Notes that the import is complete, so that no later one takes its keys for leftovers. */
  void end() {
    writer.unmark();
  }

  /** Stops all imports, also those with other markers, since a resharding would wait for them. */
  void endAll() {
    end();
    deleteIf("ending the imports", ImportMarkers::isMarker);
    flush();
  }
}
