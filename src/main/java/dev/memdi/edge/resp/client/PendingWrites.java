package dev.memdi.edge.resp.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The writes that this node has received and not yet answered, by the hashes of their keys. It has
 * a fixed size and takes no lock, so a later write may displace an entry. No guarantee depends on
 * it. It holds a group only while that counts towards the memory of its connection.
 */
public final class PendingWrites {
  private static final int KEYS = 1 << 14;
  private static final int GROUPS = 1 << 13;

  /** Writes of one client that have arrived together. */
  public record Group(
      int number, long client, long arrivedNanos, CompletableFuture<Boolean> done) {}

  private final AtomicInteger numbers = new AtomicInteger();
  private final AtomicInteger ended = new AtomicInteger();
  private final AtomicReferenceArray<@Nullable Group> groups = new AtomicReferenceArray<>(GROUPS);

  /** A key's hash, and the number of its last group. With G1, a reference would cost a fence. */
  private final AtomicLongArray keys = new AtomicLongArray(KEYS);

  public Group begin(long client, long nowNanos) {
    var group = new Group(numbers.incrementAndGet(), client, nowNanos, new CompletableFuture<>());
    groups.setRelease(group.number & (GROUPS - 1), group);
    return group;
  }

  /** Call it once for each group. */
  public void end(Group group) {
    group.done.complete(true);
    groups.compareAndSet(group.number & (GROUPS - 1), group, null);
    ended.incrementAndGet();
  }

  public boolean isEmpty() {
    return ended.get() == numbers.get();
  }

  public void add(int keyHash, Group group) {
    keys.setRelease(
        keyHash & (KEYS - 1), (long) keyHash << 32 | Integer.toUnsignedLong(group.number));
  }

  /** The last writes of a key; null if they are done. */
  public @Nullable Group of(int keyHash) {
    long entry = keys.getAcquire(keyHash & (KEYS - 1));
    int number = (int) entry;
    Group group = (int) (entry >> 32) == keyHash ? groups.getAcquire(number & (GROUPS - 1)) : null;
    return group == null || group.number != number || group.done.isDone() ? null : group;
  }
}
