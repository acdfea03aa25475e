package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.command.OwnRefusals;
import dev.memdi.command.Words;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Maps cursors to the names after which scans continue. Redis' clients expect numbers, so the node
 * remembers the latest cursors. A scan must continue at the node where it started. Thread-safe.
 *
 * <p>Cursors of keys, cursors of elements and used cursors are in three separate caches. So a scan
 * loses its cursor only if very many scans of its kind are begun and not finished.
 */
public final class Cursors {
  /** Lua prints 14 digits of a number, and some clients store cursors in a double. */
  private static final long LARGEST = 99_999_999_999_999L;

  /** The memory for a cursor besides its name. */
  private static final int OVERHEAD = 96;

  private final Latest ofKeys;
  private final Latest ofElements;
  private final Latest used; // a client may repeat a request

  /** Creates three caches of {@code bytes} each. */
  public Cursors(long bytes) {
    this.ofKeys = new Latest(bytes);
    this.ofElements = new Latest(bytes);
    this.used = new Latest(bytes);
  }

  /**
   * A cursor of {@code SCAN}. Scripts all have one seed, so their runs share the cursor of a key.
   */
  public String afterKey(Bytes key, long seed) {
    return add(ofKeys, key, seed);
  }

  /** Like {@link #afterKey}, for the scan of a collection. */
  public String afterElement(Bytes name, long seed) {
    return add(ofElements, name, seed);
  }

  private synchronized String add(Latest latest, Bytes name, long seed) {
    CRC32C hash = new CRC32C();
    hash.update(name.array());
    SplittableRandom random = new SplittableRandom(seed + hash.getValue());
    long number;
    Bytes known;
    do {
      number = random.nextLong(1, LARGEST);
      known = find(number);
    } while (known != null && !known.equals(name));
    forget(number);
    latest.put(number, name);
    return Long.toString(number);
  }

  /**
   * The name after which a scan continues; empty if it begins. Throws {@link CommandException} for
   * an unknown cursor.
   */
  public Optional<Bytes> resolve(Bytes cursor) {
    String text = Words.latin1(cursor);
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

  private synchronized Optional<Bytes> use(long number) {
    Bytes name = find(number);
    if (name != null) {
      forget(number);
      used.put(number, name);
    }
    return Optional.ofNullable(name);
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
