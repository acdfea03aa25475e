package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.command.OwnRefusals;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Maps cursors to the names after which scans continue. Redis' clients expect numbers, so the node
 * remembers the latest cursors. Its listener copies them to the other nodes. Thread-safe.
 *
 * <p>Cursors of keys, cursors of elements and used cursors are in three separate caches. So a scan
 * loses its cursor only if very many scans of its kind are begun and not finished.
 */
public final class Cursors {
  /** Lua prints 14 digits of a number, and some clients store cursors in a double. */
  private static final long MAX_CURSOR = 99_999_999_999_999L;

  /** The memory for a cursor besides its name. */
  private static final int OVERHEAD = 96;

  public enum Cache {
    KEYS,
    ELEMENTS,
    /** A client may retry a request. */
    USED
  }

  /** A cursor, and the cache that it is in. */
  public record Entry(Cache cache, long number, Bytes name) {}

  private final Object lock;
  private final Latest ofKeys;
  private final Latest ofElements;
  private final Latest used;
  private Consumer<Entry> listener = _ -> {};

  /** Creates three caches of {@code bytes} each. */
  public Cursors(long bytes) {
    this.lock = new Object();
    this.ofKeys = new Latest(bytes);
    this.ofElements = new Latest(bytes);
    this.used = new Latest(bytes);
  }

  private Cursors(Cursors of, LongConsumer changed) {
    this.lock = of.lock;
    this.ofKeys = of.ofKeys;
    this.ofElements = of.ofElements;
    this.used = of.used;
    this.listener = entry -> changed.accept(entry.number);
  }

  /** The same cursors. Their changes reach the listener only by {@link #report}. */
  public Cursors unreported(LongConsumer changed) {
    return new Cursors(this, changed);
  }

  /** Reports a cursor as it is now, unless it is forgotten. */
  public void report(long number) {
    synchronized (lock) {
      for (Cache cache : Cache.values()) {
        Bytes name = latest(cache).names.get(number);
        if (name != null) {
          listener.accept(new Entry(cache, number, name));
        }
      }
    }
  }

  /**
   * A cursor of {@code SCAN}. Scripts all have one seed, so their runs share the cursor of a key.
   */
  public String afterKey(Bytes key, long seed) {
    return add(Cache.KEYS, key, seed);
  }

  /** Like {@link #afterKey}, for the scan of a collection. */
  public String afterElement(Bytes name, long seed) {
    return add(Cache.ELEMENTS, name, seed);
  }

  private String add(Cache cache, Bytes name, long seed) {
    synchronized (lock) {
      CRC32C hash = new CRC32C();
      hash.update(name.array());
      SplittableRandom random = new SplittableRandom(seed + hash.getValue());
      long number;
      Bytes known;
      do {
        number = random.nextLong(1, MAX_CURSOR);
        known = find(number);
      } while (known != null && !known.equals(name));
      change(new Entry(cache, number, name));
      return Long.toString(number);
    }
  }

  /** Reports each cursor that this node returns or uses, in the order of the changes. */
  public void listen(Consumer<Entry> chosen) {
    synchronized (lock) {
      listener = chosen;
    }
  }

  /** Takes a change of another node. */
  public void copy(Entry entry) {
    synchronized (lock) {
      forget(entry.number);
      latest(entry.cache).put(entry.number, entry.name);
    }
  }

  /** All cursors, the oldest of each cache first. */
  public List<Entry> entries() {
    synchronized (lock) {
      List<Entry> all = new ArrayList<>();
      for (Cache cache : Cache.values()) {
        latest(cache).names.forEach((number, name) -> all.add(new Entry(cache, number, name)));
      }
      return all;
    }
  }

  private void change(Entry entry) {
    copy(entry);
    listener.accept(entry);
  }

  private Latest latest(Cache cache) {
    return switch (cache) {
      case KEYS -> ofKeys;
      case ELEMENTS -> ofElements;
      case USED -> used;
    };
  }

  /**
   * The name after which a scan continues; empty if it begins. Throws {@link CommandException} for
   * an unknown cursor.
   */
  public Optional<Bytes> resolve(Bytes cursor) {
    String text = Arguments.latin1(cursor);
    if (!text.matches("[0-9]{1,20}")) {
      throw new CommandException("ERR invalid cursor");
    }
    if (text.matches("0+")) {
      return Optional.empty();
    }
    Optional<Bytes> name = Numbers.integer(cursor).flatMap(this::use);
    if (name.isEmpty()) {
      throw new CommandException(
          "ERR this node does not know the cursor " + text + OwnRefusals.UNKNOWN_CURSOR);
    }
    return name;
  }

  private Optional<Bytes> use(long number) {
    synchronized (lock) {
      Bytes name = find(number);
      if (name != null) {
        change(new Entry(Cache.USED, number, name));
      }
      return Optional.ofNullable(name);
    }
  }

  private @Nullable Bytes find(long number) {
    return ofKeys.names.getOrDefault(
        number, ofElements.names.getOrDefault(number, used.names.get(number)));
  }

  private void forget(long number) {
    ofKeys.remove(number);
    ofElements.remove(number);
    used.remove(number);
  }

  /** A cache of the latest cursors, limited in bytes. It always keeps the newest one. */
  private static final class Latest {
    private final LinkedHashMap<Long, Bytes> names = new LinkedHashMap<>();
    private long free;

    Latest(long bytes) {
      this.free = bytes;
    }

    void put(long number, Bytes name) {
      names.put(number, name);
      free -= OVERHEAD + name.length();
      while (free < 0 && names.size() > 1) {
        remove(names.firstEntry().getKey());
      }
    }

    void remove(long number) {
      Bytes name = names.remove(number);
      if (name != null) {
        free += OVERHEAD + name.length();
      }
    }
  }
}
