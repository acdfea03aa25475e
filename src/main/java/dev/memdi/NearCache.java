package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TypedMap} that keeps recently read values in this JVM; see {@link KeyValues#nearCache}.
 * A watch removes those that change. A read sees all writes through this object that have returned,
 * and other writes a moment later. Callers share the cached values, so these should be immutable.
 *
 * <p>Atomic methods, iterators and {@link #size} always ask the cluster, except that {@link
 * #computeIfAbsent} returns a cached value.
 */
public final class NearCache<V> extends TypedMap<V> implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Cached values are used for this long after a successful check has begun. */
  private static final Duration LEASE = Duration.ofSeconds(3);

  /** No key of a map continues its prefix with this, since it is not UTF-8. */
  private static final Bytes NO_NAME = Bytes.wrap(new byte[] {(byte) 0xff});

  /** It is in the cache before its read begins, so that a change during the read removes it. */
  private static final class Slot<V> {
    boolean isLoaded;
    @Nullable V value;
    long revision;
  }

  private final int capacity;
  private final LongSupplier nanos;
  private final LinkedHashMap<Key, Slot<V>> slots =
      new LinkedHashMap<>(16, 0.75f, true); // the lock
  private final Thread checks = Thread.ofVirtual().name("memdi-near-cache").unstarted(this::run);
  private @Nullable Watch watch; // without one, nothing is cached
  private long checkedAt;

  NearCache(KeyValues store, String prefix, Codec<V> codec, int capacity, LongSupplier nanos) {
    super(store.committing(), prefix, codec);
    if (capacity < 1) {
      throw new IllegalArgumentException("a near cache holds at least one key: " + capacity);
    }
    this.capacity = capacity;
    this.nanos = nanos;
    try {
      check(linearizable);
    } catch (RefusedException e) {
      String why =
          "a near cache needs a keyspace with leaders, and the permission to read its prefix: ";
      RefusalKind kind =
          e.refusal().kind() == RefusalKind.NEEDS_LEADER
              ? RefusalKind.NEEDS_LEADER
              : RefusalKind.OTHER;
      throw e.refusal() instanceof Refusal.Invalid
          ? new RefusedException(
              new Refusal.Invalid(why + e.getMessage(), kind, Optional.empty(), ""))
          : e;
    }
    checks.start();
  }

  @Override
  @Nullable V read(Key key) {
    Slot<V> slot = new Slot<>();
    synchronized (slots) {
      if (isWatched()) {
        Slot<V> known = slots.putIfAbsent(key, slot);
        if (known != null && known.isLoaded) {
          return known.value;
        }
        slot = known == null ? slot : known;
        if (slots.size() > capacity) {
          slots.pollFirstEntry();
        }
      }
    }
    // a stale read could return a value whose change the watch has reported already
    Optional<Result.Found> found = Texts.await(linearizable.get(key));
    V value = found.isEmpty() ? null : decode(key, found.get().value());
    synchronized (slots) {
      if (!slot.isLoaded) {
        slot.isLoaded = true;
        slot.value = value;
        slot.revision = found.isEmpty() ? 0 : found.get().revision().index();
      }
    }
    return value;
  }

  @Override
  void changed(Key key) {
    synchronized (slots) {
      slots.remove(key);
    }
  }

  private void reported(Changes.Event event) {
    synchronized (slots) {
      slots.computeIfPresent(
          event.key(), (key, slot) -> slot.revision >= event.revision().index() ? slot : null);
    }
  }

  private void missed(Changes.Gap gap) {
    synchronized (slots) {
      slots.clear();
    }
  }

  private boolean isWatched() {
    synchronized (slots) {
      return watch != null && !watch.hasEnded() && nanos.getAsLong() - checkedAt <= LEASE.toNanos();
    }
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(CHECK_INTERVAL);
        try {
          check(linearizable.within(LEASE.minus(CHECK_INTERVAL)));
        } catch (RefusedException | UnknownOutcomeException unreachable) {
          switchTo(null); // reads go to the cluster now, and their callers get the reason
        }
      }
    } catch (InterruptedException closed) {
      switchTo(null);
    }
  }

  /**
   * A watch without a connection is as silent as one without changes. So this asks the leader of
   * each shard. After a failure, a new watch begins: the old one may wait at a node that is cut
   * off.
   */
  private void check(KeyValues store) {
    long begun = nanos.getAsLong();
    Texts.await(store.scan(prefix.concat(NO_NAME), Optional.empty(), 1));
    if (!isWatched()) {
      switchTo(Texts.begun(store.watch(prefix, this::reported, this::missed), Watch::close));
    }
    synchronized (slots) {
      checkedAt = begun;
      if (watch != null) {
        watch.closeIfOutdated(); // the scan does not show whether retired shards still answer
      }
    }
  }

  private void switchTo(@Nullable Watch next) {
    synchronized (slots) {
      if (watch != null) {
        watch.close();
      }
      watch = next;
      slots.clear();
    }
  }

  /** Ends the watch and frees the cached values. Later reads ask the cluster. */
  @Override
  public void close() {
    checks.interrupt();
    switchTo(null);
  }
}
