package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps cursors to the names after which scans continue. Redis' clients expect numbers, so the node
 * remembers the latest cursors. Its listener copies them to the other nodes. Thread-safe.
 *
 * <p>A scan whose cursor is unknown starts again. Its further cursors have a cache of their own, or
 * the scans that evicted its cursor would do so at each step, and it would never end. Cursors of
 * keys, cursors of elements and used cursors are in three more caches.
 */
public final class Cursors {
  /** How often a node returns an unknown cursor of a restarted scan, before it starts again. */
  private static final int MAX_DEFERRALS = 16;

  private static final int MAX_DEFERRED = 8192;
  private static final int SHARED_PAGES = 4096;

  /** The memory for a cursor besides its name. */
  private static final int OVERHEAD = 120;

  public enum Cache {
    KEYS,
    ELEMENTS,
    /** A client may retry a request. */
    USED
  }

  /** The last name that a scan has examined, and the number of its pages so far. */
  public record Place(Bytes name, long pages) {}

  /** A cursor, and the cache that it is in. */
  public record Entry(Cache cache, long number, Place place) {}

  /**
   * Where a scan continues.
   *
   * @param after empty at the beginning
   * @param isRestarted whether the scan has ever lost its cursor
   * @param deferral the reply in place of a page, if another node may know the cursor
   */
  public record Position(
      Optional<Bytes> after, long pages, boolean isRestarted, Optional<ReplyValue> deferral) {}

  private final Object lock;
  private final Latest ofKeys;
  private final Latest ofElements;
  private final Latest ofRestarted;
  private final Latest used;
  private final CursorNumbers numbers;
  private final LinkedHashMap<Long, Integer> deferrals;
  private final long[] shared; // the counts of scripts' cursors, by the hashes of their places
  private final boolean isOfScript;
  private Consumer<Entry> listener = _ -> {};
  private Supplier<CursorNumbers.Share> share = () -> new CursorNumbers.Share(0, 1);

  /** Creates three caches of {@code bytes} each, and a quarter of that for restarted scans. */
  public Cursors(long bytes) {
    this.lock = new Object();
    this.ofKeys = new Latest(Cache.KEYS, bytes);
    this.ofElements = new Latest(Cache.ELEMENTS, bytes);
    this.ofRestarted = new Latest(Cache.KEYS, bytes / 4); // other nodes find it by the number
    this.used = new Latest(Cache.USED, bytes);
    this.numbers = new CursorNumbers();
    this.deferrals = new LinkedHashMap<>();
    this.shared = new long[SHARED_PAGES];
    this.isOfScript = false;
  }

  private Cursors(Cursors of, LongConsumer changed) {
    this.lock = of.lock;
    this.ofKeys = of.ofKeys;
    this.ofElements = of.ofElements;
    this.ofRestarted = of.ofRestarted;
    this.used = of.used;
    this.numbers = of.numbers;
    this.deferrals = of.deferrals;
    this.shared = of.shared;
    this.isOfScript = true;
    this.listener = entry -> changed.accept(entry.number);
    this.share = of.share;
  }

  public CursorNumbers numbers() {
    return numbers;
  }

  /**
   * The same cursors for a script. Their changes reach the listener only by {@link #report}.
   * Scripts share the cursor of a place, so those that run again evict no other cursors.
   */
  public Cursors unreported(LongConsumer changed) {
    synchronized (lock) {
      return new Cursors(this, changed);
    }
  }

  /** Reports a cursor as it is now, unless it is forgotten. */
  public void report(long number) {
    synchronized (lock) {
      for (Latest latest : caches()) {
        Place place = latest.places.get(number);
        if (place != null) {
          listener.accept(new Entry(latest.cache, number, place));
        }
      }
    }
  }

  /** The cursor after a page that began at {@code from}, and ended with {@code name}. */
  public String after(Cache cache, Bytes name, Position from) {
    Place place = new Place(name, from.pages + 1);
    synchronized (lock) {
      long count =
          isOfScript && !from.isRestarted ? sharedCount(place) : freeCount(from.isRestarted);
      long number = CursorNumbers.numberOf(count, from.isRestarted);
      change(new Entry(cache, number, place));
      return Long.toString(number);
    }
  }

  private long sharedCount(Place place) {
    int slot = Math.floorMod(place.hashCode(), SHARED_PAGES);
    Place known = find(CursorNumbers.numberOf(shared[slot], false));
    if (!place.equals(known) || !numbers.isRecent(shared[slot])) {
      shared[slot] = freeCount(false);
    }
    return shared[slot];
  }

  private long freeCount(boolean isRestarted) {
    long count;
    do {
      count = numbers.next(share.get());
    } while (find(CursorNumbers.numberOf(count, isRestarted)) != null);
    return count;
  }

  /** Divides the numbers with other nodes. */
  public void divide(Supplier<CursorNumbers.Share> own) {
    synchronized (lock) {
      share = own;
    }
  }

  /** Reports each cursor that this node returns or uses, in the order of the changes. */
  public void listen(Consumer<Entry> chosen) {
    synchronized (lock) {
      listener = chosen;
    }
  }

  /**
   * Takes a change of another node. Nodes that disagree about the members may issue one number for
   * two names. The lower name stays, so that one scan repeats keys, and neither skips any.
   */
  public void copy(Entry entry) {
    synchronized (lock) {
      Place known = find(entry.number);
      Place place =
          known != null && known.name.compareTo(entry.place.name) <= 0 ? known : entry.place;
      caches().forEach(latest -> latest.remove(entry.number));
      cacheOf(entry).put(entry.number, place);
    }
  }

  /** All cursors, the oldest of each cache first. */
  public List<Entry> entries() {
    synchronized (lock) {
      List<Entry> all = new ArrayList<>();
      for (Latest latest : caches()) {
        latest.places.forEach((number, place) -> all.add(new Entry(latest.cache, number, place)));
      }
      return all;
    }
  }

  private void change(Entry entry) {
    copy(entry);
    listener.accept(entry);
  }

  private List<Latest> caches() {
    return List.of(ofKeys, ofElements, ofRestarted, used);
  }

  private Latest cacheOf(Entry entry) {
    boolean isRestarted = CursorNumbers.isRestarted(entry.number);
    return switch (entry.cache) {
      case KEYS -> isRestarted ? ofRestarted : ofKeys;
      case ELEMENTS -> isRestarted ? ofRestarted : ofElements;
      case USED -> used;
    };
  }

  /** Throws {@link CommandException} unless the cursor is an unsigned number of 64 bits. */
  public Position resolve(Bytes cursor) {
    String text = Arguments.latin1(cursor);
    if (!text.matches("[0-9]{1,20}") || new BigInteger(text).bitLength() > Long.SIZE) {
      throw new CommandException("ERR invalid cursor");
    }
    long number = Long.parseUnsignedLong(text);
    if (number == 0) {
      return new Position(Optional.empty(), 0, false, Optional.empty());
    }
    synchronized (lock) {
      Place place = find(number);
      if (place != null) {
        change(new Entry(Cache.USED, number, place));
        return new Position(
            Optional.of(place.name),
            place.pages,
            CursorNumbers.isRestarted(number),
            Optional.empty());
      }
      ReplyValue emptyPage = ReplyValue.array(ReplyValue.text(text), ReplyValue.array());
      return new Position(
          Optional.empty(), 0, true, defers(number) ? Optional.of(emptyPage) : Optional.empty());
    }
  }

  /**
   * Whether an unknown cursor goes back to its client. A client that alternates between nodes would
   * otherwise start again at each step, while one of them gets no cursors from the others.
   */
  private boolean defers(long number) {
    if (!CursorNumbers.isRestarted(number) || share.get().nodes() == 1) {
      return false;
    }
    int times = deferrals.merge(number, 1, Integer::sum);
    if (deferrals.size() > MAX_DEFERRED) {
      deferrals.pollFirstEntry();
    }
    return times <= MAX_DEFERRALS;
  }

  private @Nullable Place find(long number) {
    for (Latest latest : caches()) {
      Place place = latest.places.get(number);
      if (place != null) {
        return place;
      }
    }
    return null;
  }

  /** A cache of the latest cursors, limited in bytes. It always keeps the newest one. */
  private static final class Latest {
    private final LinkedHashMap<Long, Place> places = new LinkedHashMap<>();
    private final Cache cache;
    private long free;

    Latest(Cache cache, long bytes) {
      this.cache = cache;
      this.free = bytes;
    }

    void put(long number, Place place) {
      places.put(number, place);
      free -= OVERHEAD + place.name.length();
      while (free < 0 && places.size() > 1) {
        remove(places.firstEntry().getKey());
      }
    }

    void remove(long number) {
      Place place = places.remove(number);
      if (place != null) {
        free += OVERHEAD + place.name.length();
      }
    }
  }
}
