package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.command.registry.ScriptCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private final ProgressPrinter progress;
  private Existing existing;
  private long keys;

  ImportedKeyspace(
      RemoteKeyspace keyspace, String source, Existing existing, ProgressPrinter progress) {
    this.keyspace = keyspace;
    this.source = source + "\n";
    this.existing = existing;
    this.progress = progress;
    // Imports that share a keyspace have markers of their own, and may run at the same time.
    String markers = existing == Existing.KEPT ? "import-" + source.hashCode() : "import";
    this.writer =
        new ImportWriter(keyspace, markers, line -> progress.update("memdi: warning: " + line));
  }

  @Override
  public void begin() {
    String policy = keyspace.entry().eviction();
    if (!policy.isEmpty() && !policy.equals(EvictionPolicy.NOEVICTION.text())) {
      throw new ImportException(
          "keyspace %s evicts keys (%s), so an import could leave half of a hash. Run memdi set memdi.keyspaces.%1$s.eviction noeviction, and set the policy again afterwards"
              .formatted(keyspace.entry().keyspace(), policy));
    }
    flush();
    boolean deletes =
        existing == Existing.DELETED || (existing == Existing.REFUSED && hasLeftovers());
    if (deletes) {
      writer.takeOver();
      clear(ALL_DATABASES); // before new markers, which need room
      writer.add(CommandReplay.step(0, CommandReplay.words("FUNCTION", "FLUSH")));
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
      keyspace.read((shard, _, entry, part) -> {
        if (writer.isMarker(shard, entry.key()) && entry.value().startsWith(Bytes.utf8(source))) {
          marked[shard] = entry.revision().index();
        } else if (Database.of(entry.key()) != Database.SCRIPTS
            || entry.key().equals(ScriptCommand.LIBRARIES)) {
          written[shard] = Math.max(written[shard], entry.revision().index());
          keys += part == null || part.first() ? 1 : 0;
        }
      });
    });
    if (IntStream.range(0, marked.length).anyMatch(shard -> written[shard] > marked[shard])) {
      throw new ImportException(
          "keyspace %s has %s already. --replace deletes them first, and --into-existing adds an RDB file to them%s"
              .formatted(
                  keyspace.entry().keyspace(),
                  ProgressPrinter.keys(keys),
                  writer.hasMarkers()
                      ? ". An import has not ended there: to keep its keys, run memdi import --start-ttls"
                      : ""));
    }
    if (keys > 0) {
      progress.print("deleting %s of an unfinished import".formatted(ProgressPrinter.keys(keys)));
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
  public void clear(int database) {
    keyspace.retry(() -> {
      flush();
      keyspace.read((_, _, entry, part) -> {
        int own = Database.of(entry.key());
        if (own != Database.SCRIPTS
            && (database == ALL_DATABASES || database == own)
            && (part == null || part.first())) {
          add(new Step.Make(Operation.Delete.of(entry.key())));
        }
      });
    });
  }

  @Override
  public void startExpiry() {
    keyspace.retry(() -> {
      flush();
      Map<Integer, Long> times = new HashMap<>();
      keyspace.read((shard, millis, entry, part) -> {
        progress.update(
            "starting the TTLs: shard %d of %d".formatted(shard + 1, keyspace.entry().shards()));
        if (entry.ttl().isPresent() && (part == null || part.first())) {
          release(entry.key(), List.of(), entry.ttl().get().toMillis(), millis, shard, times);
        }
        if (part != null && RemoteKeyspace.hasFieldTtls(part)) {
          for (Element field : part.elements()) {
            release(
                entry.key(),
                List.of("FIELDS", 1, field.name()),
                RemoteKeyspace.millisLeft(field),
                millis,
                shard,
                times);
          }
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
                      CommandReplay.step(
                          database, CommandReplay.words(kind + "PEXPIRETIME", name, field)));
              ReplyValue reply = ((Result.Replied) result).value();
              ReplyValue only =
                  reply instanceof ReplyValue.Aggregate all ? all.elements().getFirst() : reply;
              return only instanceof ReplyValue.Int(long at) && ExpiryHold.isHeld(at)
                  ? at - left
                  : about;
            });
    add(
        CommandReplay.step(
            database,
            CommandReplay.words(kind + "PEXPIREAT", name, time + left - ExpiryHold.SHIFT, field)));
  }

  @Override
  public void end() {
    writer.unmark();
  }
}
