package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The whole states of some keys, from one replica to another: a delta of the partition's CRDT.
 *
 * @param versionVector that of the sender. The states are as of then.
 */
public record Put(DotSet versionVector, List<Item> items) {
  /**
   * The state of a key.
   *
   * @param brings dots of this key that the receiver may add to its version vector
   */
  public record Item(Key key, KeyVersions state, DotSet brings) {
    long bytes() {
      return 32L + key.bytes().length() + state.bytes() + brings.bytes();
    }
  }

  /** The approximate size in a message. */
  public long bytes() {
    return bytes(items);
  }

  static long bytes(List<Item> items) {
    return items.stream().mapToLong(Item::bytes).sum();
  }

  /**
   * Splits items into messages of about {@code max} bytes, at least one. The oldest writes come
   * first, and a message's vector omits the later ones. So a replica that merges them in order gets
   * no gaps and no open context.
   */
  static List<Put> divided(DotSet versionVector, List<Item> items, long max) {
    List<Item> inOrder = new ArrayList<>(items);
    inOrder.sort(Comparator.comparing(item -> item.brings().first()));
    List<Put> puts = cut(versionVector, inOrder, max);
    DotSet later = DotSet.NONE;
    for (int i = puts.size() - 1; i > 0; i--) {
      later = later.union(puts.get(i).brings());
      puts.set(i - 1, new Put(versionVector.without(later), puts.get(i - 1).items()));
    }
    return puts;
  }

  private static List<Put> cut(DotSet versionVector, List<Item> items, long max) {
    List<Put> puts = new ArrayList<>();
    int from = 0;
    long bytes = 0;
    for (int at = 0; at < items.size(); at++) {
      if (bytes >= max) {
        puts.add(new Put(versionVector, items.subList(from, at)));
        from = at;
        bytes = 0;
      }
      bytes += items.get(at).bytes();
    }
    puts.add(new Put(versionVector, items.subList(from, items.size())));
    return puts;
  }

  public Put {
    items = List.copyOf(items);
  }

  /**
   * Whether this is what a write has left that has deleted the elements of a collection. The first
   * item stands for the write, and the others are the elements that were left.
   */
  boolean isDeletion() {
    return !items.isEmpty() && TableKeys.isDeletion(items.getFirst().key());
  }

  /** Returns only the states that would change this replica. */
  public Put newsFor(PartitionState state) {
    if (isDeletion() || !state.versionVector().containsAll(versionVector)) {
      return this;
    }
    List<Item> news = new ArrayList<>(items);
    news.removeIf(item ->
        item.state().open().isEmpty()
            && state.versionVector().containsAll(item.brings())
            && state.get(item.key()).hasSameVersions(item.state()));
    return news.size() == items.size() ? this : new Put(versionVector, news);
  }

  /** All dots that the receiver may add to its version vector. */
  public DotSet brings() {
    DotSet dots = DotSet.NONE;
    for (Item item : items) {
      dots = dots.union(item.brings());
    }
    return dots;
  }
}
