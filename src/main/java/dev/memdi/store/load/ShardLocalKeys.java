package dev.memdi.store.load;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.search.StoredIndex;
import dev.memdi.store.transaction.ScriptClock;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates the hidden keys that each shard has for itself. Their names depend on the number of
 * shards, so a new shard would not find them.
 *
 * <ul>
 *   <li>A new shard gets the latest {@code TIME} of the old shards with which it shares slots.
 *   <li>Recent scripts are loaded under temporary names, and merged when the new shard opens. Until
 *       then, an old shard that drops a script can't remove the same script of another one.
 *   <li>Each old shard sends its index definitions to all its new shards. The last load wins, which
 *       is right because the old shards agree under the locks of the switch.
 *   <li>Skews and copies of functions are left out, since coordinators create them again.
 * </ul>
 */
final class ShardLocalKeys {
  private static final Bytes CLOCKS = hidden(Database.CLOCK);
  private static final Bytes TIMES = hidden(ScriptClock.KEY_NAME);
  private static final Bytes RECENT = hidden(ScriptCommand.RECENT_SCRIPTS);
  private static final Bytes FUNCTIONS = hidden(ScriptCommand.COPIED_FUNCTIONS);

  private final List<Key> times;
  private final List<Key> recent;
  private final List<Bytes> indexes;

  ShardLocalKeys(int newShards) {
    this.times = Database.hiddenInEachShard(ScriptClock.KEY_NAME, newShards);
    this.recent = Database.hiddenInEachShard(ScriptCommand.RECENT_SCRIPTS, newShards);
    this.indexes = StoredIndex.prefixes(newShards);
  }

  private static Bytes hidden(String name) {
    return Database.key(Database.SCRIPTS, Bytes.utf8(name)).bytes();
  }

  static boolean isScriptTime(Bytes key) {
    return key.startsWith(TIMES);
  }

  static boolean isCopied(Bytes key) {
    return !key.startsWith(CLOCKS) && !key.startsWith(FUNCTIONS);
  }

  Bytes scriptTimeOf(int target) {
    return times.get(target).bytes();
  }

  Bytes indexIn(int target, Bytes key) {
    return indexes.get(target).concat(StoredIndex.nameOf(key));
  }

  /** The name under which a new shard loads a key. */
  Bytes nameIn(int target, Bytes key) {
    return key.startsWith(RECENT)
        ? recent.get(target).bytes().concat(key.from(RECENT.length()))
        : key;
  }

  static void raiseScriptTime(Table table, StoredValue loaded, long shift) {
    table.put(ScriptClock.later(table.get(new Key(loaded.key())), loaded, shift));
  }

  static void mergeRecentScripts(Table table) {
    List<StoredValue> loaded = new ArrayList<>();
    table.scan(RECENT, null, stored -> !LoadApplier.isHash(stored) || loaded.add(stored));
    for (StoredValue hash : loaded) {
      table.remove(new Key(hash.key()));
      Bytes name = upToFirstTag(hash.key());
      StoredValue merged = table.get(new Key(name));
      if (merged == null) {
        table.put(hash.as(name, hash.revision(), hash.deadline()));
      } else {
        moveFields(table.elements(), hash.number(), merged.number());
        table.put(
            merged.as(
                name,
                Math.max(merged.revision(), hash.revision()),
                Math.max(merged.deadline(), hash.deadline())));
      }
    }
  }

  /**
   * Keeps the greater of two values: a script's texts are equal, and its uses begin with their
   * time.
   */
  private static void moveFields(Elements elements, long from, long to) {
    List<StoredValue> fields = new ArrayList<>();
    elements.cells().scan(Elements.prefix(from), Elements.prefix(from + 1), fields::add);
    elements.removeAll(from);
    for (StoredValue field : fields) {
      StoredValue before = elements.put(Elements.withNumber(field, to));
      if (before != null && before.value().compareTo(field.value()) > 0) {
        elements.put(before);
      }
    }
  }

  private static Bytes upToFirstTag(Bytes key) {
    int end = RECENT.length();
    while (end < key.length() && key.at(end - 1) != '}') {
      end++;
    }
    return Bytes.copyOf(key.array(), 0, end);
  }
}
