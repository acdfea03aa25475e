package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.command.OwnRefusals;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Maps cursors to the names after which scans continue. Redis' clients expect numbers, so the node
 * remembers the latest cursors. A scan must continue at the node where it started. Thread-safe.
 *
 * <p>Cursors of keys, cursors of elements and used cursors are in three separate caches. So a scan
 * loses its cursor only if very many scans of its kind are begun and not finished.
 */
public final class Cursors {
  /**
   * The largest integer that a double can hold exactly, since some clients store cursors in one.
   */
  private static final long LARGEST = 1L << 53;

  /** The memory for a cursor besides its name. */
  private static final int OVERHEAD = 96;

  private final SplittableRandom random;
  private final Latest ofKeys;
  private final Latest ofElements;
  private final Latest used; // a client may repeat a request

  /**
   * Creates three caches of {@code bytes} each. {@code seed} differs between nodes, so that their
   * cursors do too.
   */
  public Cursors(long bytes, long seed) {
    this.random = new SplittableRandom(seed);
    this.ofKeys = new Latest(bytes);
    this.ofElements = new Latest(bytes);
    this.used = new Latest(bytes);
  }

  /** A cursor of {@code SCAN}. */
  public String afterKey(Bytes key) {
    return add(ofKeys, key);
  }

  /** A cursor of {@code HSCAN} or {@code SSCAN}. */
  public String afterElement(Bytes name) {
    return add(ofElements, name);
  }

  private synchronized String add(Latest latest, Bytes name) {
    long number = random.nextLong(1, LARGEST);
    latest.put(number, name);
    return Long.toString(number);
  }

  /**
   * The name after which a scan continues; empty if it begins. Throws {@link CommandException} for
   * an unknown cursor.
   */
  public Optional<Bytes> resolve(Bytes cursor) {
    String text = WireRequest.text(cursor);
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
    for (Latest latest : new Latest[] {ofKeys, ofElements, used}) {
      Bytes name = latest.remove(number);
      if (name != null) {
        used.put(number, name);
        return Optional.of(name);
      }
    }
    return Optional.empty();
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
        var _ = remove(names.firstEntry().getKey());
      }
    }

    @Nullable Bytes remove(long number) {
      Bytes name = names.remove(number);
      if (name != null) {
        free += OVERHEAD + name.length();
      }
      return name;
    }
  }
}
