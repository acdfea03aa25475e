package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.registry.ScriptCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The scripts that a keyspace knows. Shard 0 keeps those of {@code SCRIPT LOAD}. Besides, each
 * shard keeps those that it has run lately, so that {@code EVALSHA} needs no other shard.
 */
final class ScriptTexts {
  /** A renewal costs a script that only reads a log entry, so that script renews less often. */
  private static final Duration RENEWAL_BY_READ = Duration.ofHours(1);

  private static final Duration TTL = Duration.ofDays(7).plus(RENEWAL_BY_READ);
  private static final long RENEWAL_MILLIS = 10_000;
  private static final int MAX_RECENT = 500;
  private static final int MAX_RECENT_BYTES = 4 << 20;

  private static final String RECENT = ScriptCommand.RECENT_SCRIPTS;
  private static final char TEXT = 't';
  private static final char USE = 'u'; // the Unix time of the last renewal, and the text's length

  private final LuaScripts lua;
  private final List<Key> recent;

  ScriptTexts(LuaScripts lua, int shards) {
    this.lua = lua;
    this.recent = Database.hiddenInEachShard(RECENT, shards);
  }

  /** When a shard last renewed a script; empty if it is not among its recent ones. */
  Optional<Long> renewedAt(ScriptKeys keys, String sha, int home) {
    return new ReservedHash(keys, recent.get(home)).get(USE, sha).map(ScriptTexts::timeOf);
  }

  /** Looks in other shards only if the home lacks the script. That sends the request to shard 0. */
  Optional<CompiledScript> find(ScriptKeys keys, String sha, int home, boolean isAtHome) {
    Optional<CompiledScript> cached = lua.cached(sha);
    if (cached.isEmpty()) {
      KeyspaceScripts.requireOffLoop(keys);
    }
    Optional<ReservedHash> holder =
        isAtHome ? Optional.of(new ReservedHash(keys, recent.get(home))) : anyHolder(keys, sha);
    return holder.flatMap(hash -> cached.or(() -> hash.get(TEXT, sha).map(lua::compile)));
  }

  boolean exists(ScriptKeys keys, String sha) {
    return renewedAt(keys, sha, 0).isPresent() || anyHolder(keys, sha).isPresent();
  }

  private Optional<ReservedHash> anyHolder(ScriptKeys keys, String sha) {
    return Stream.concat(Stream.of(ScriptCommand.LOADED), recent.stream())
        .map(key -> new ReservedHash(keys, key))
        .filter(hash -> hash.get(USE, sha).isPresent())
        .findFirst();
  }

  static boolean isRenewalDue(long renewedAt, long epochMillis) {
    return epochMillis - renewedAt > RENEWAL_MILLIS;
  }

  /** Keeps a script until a flush; returns false if there is no space. */
  boolean load(ScriptKeys keys, CompiledScript script, long epochMillis) {
    ReservedHash hash = new ReservedHash(keys, ScriptCommand.LOADED);
    try {
      if (hash.get(USE, script.sha()).isEmpty()) {
        hash.put(List.of(use(script, epochMillis), text(script)));
      }
      return true;
    } catch (CommandException noCapacity) {
      return false;
    }
  }

  /** Keeps a script among the recent ones of a shard, or renews its TTL there. */
  void used(ScriptKeys keys, CompiledScript script, int home, long epochMillis) {
    ReservedHash hash = new ReservedHash(keys, recent.get(home));
    Optional<Bytes> use = hash.get(USE, script.sha());
    if (use.isEmpty()) {
      evict(hash, script.text().length(), epochMillis);
      hash.edit(new ElementEdit.Put(List.of(use(script, epochMillis), text(script)), true));
    } else if (renews(hash, timeOf(use.get()), epochMillis)) {
      hash.edit(new ElementEdit.Put(List.of(use(script, epochMillis)), true));
    } else {
      return;
    }
    hash.edit(new ElementEdit.Retime(Optional.of(TTL)));
  }

  /** In a cache that is half full, the time of a renewal may soon decide an eviction. */
  private static boolean renews(ReservedHash hash, long renewedAt, long epochMillis) {
    return isRenewalDue(renewedAt, epochMillis)
        && (hash.keys().hasWritten()
            || epochMillis - renewedAt > RENEWAL_BY_READ.toMillis()
            || hash.size() > MAX_RECENT); // a script has two fields
  }

  /** Makes space for a text, and drops those whose TTL has ended. */
  private static void evict(ReservedHash hash, long neededBytes, long epochMillis) {
    List<Element> uses = hash.all(USE);
    uses.sort(Comparator.comparingLong(use -> -timeOf(use.value())));
    List<Bytes> dropped = new ArrayList<>();
    long bytes = neededBytes;
    int count = 1;
    for (Element use : uses) {
      bytes += ByteBuffer.wrap(use.value().array()).getInt(Long.BYTES);
      if (++count > MAX_RECENT
          || bytes > MAX_RECENT_BYTES
          || epochMillis - timeOf(use.value()) > TTL.toMillis()) {
        dropped.add(use.name());
        dropped.add(ReservedHash.field(TEXT, ReservedHash.nameOf(use)));
      }
    }
    if (!dropped.isEmpty()) {
      hash.edit(new ElementEdit.Remove(dropped));
    }
  }

  void flush(ScriptKeys keys) {
    new ReservedHash(keys, ScriptCommand.LOADED).delete();
    ReservedHash.deleteAll(keys, RECENT);
  }

  private static Element text(CompiledScript script) {
    return new Element(ReservedHash.field(TEXT, script.sha()), script.text());
  }

  private static Element use(CompiledScript script, long epochMillis) {
    ByteBuffer use = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
    use.putLong(epochMillis).putInt(script.text().length());
    return new Element(ReservedHash.field(USE, script.sha()), Bytes.wrap(use.array()));
  }

  private static long timeOf(Bytes use) {
    return ByteBuffer.wrap(use.array()).getLong();
  }
}
