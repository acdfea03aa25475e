package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys, as one command sees them. A key of another type throws {@code WRONGTYPE}. Any exception
 * undoes all changes of the command. A command that needs too much memory is refused.
 */
public interface Keys {
  long NO_KEY = -1;
  long NOT_RECORDED = -2;

  /** The type of a key's collection; null if it holds a string or does not exist. */
  @Nullable CollectionType collectionType(Key key);

  boolean exists(Key key);

  /** The time by which the fields of hashes expire, in milliseconds. */
  long shardTime();

  /** The shard time of a Unix time at which a command arrived, by the rule of {@link Step.AsOf}. */
  default long shardTimeAt(long epochMillis) {
    long apart = Math.abs(epochMillis - shardTime());
    return apart <= Step.AsOf.TOLERANCE.toMillis() ? epochMillis : shardTime();
  }

  /**
   * Redis' logarithmic count of a key's accesses, or the seconds since the last one; else {@link
   * #NO_KEY} or {@link #NOT_RECORDED}. The question is no access.
   */
  default long use(Key key, boolean frequency) {
    return exists(key) ? NOT_RECORDED : NO_KEY;
  }

  /** Sets what {@link #use} tells of a key that this command writes, if it is recorded. */
  void setUse(Key key, boolean frequency, long amount);

  /** A copy of the value; null if the key does not exist. */
  @Nullable Bytes string(Key key);

  /**
   * Sets a key of any type to a value.
   *
   * @param keepsTtl whether the key keeps its TTL, as after an edit; else it has none
   */
  void setString(Key key, Bytes value, boolean keepsTtl, Cause cause);

  /** Like {@link #string}, without a copy. */
  @Nullable StringView stringView(Key key);

  /** A view that counts as the copy of {@link #string}, however much of it is read. */
  @Nullable StringView wholeString(Key key);

  /**
   * Changes parts of a string, which need not exist. It keeps its TTL.
   *
   * @param length the new length, which is at least the old one; zeros fill the gaps
   */
  void editString(Key key, int length, List<StringView.Patch> patches, Cause cause);

  /** Throws if a value may not be so long. Call it before a large one is allocated. */
  void checkLength(Key key, long length);

  /**
   * False for a write that has the fixed limits of memdi 0.2, as in its logs. Such a command must
   * stop at the limits of that release, and do the same work.
   */
  default boolean allowsLargeData() {
    return true;
  }

  /** Deletes a key of any type. Returns whether it existed. */
  boolean delete(Key key);

  /** The collection of a key, which is empty if the key does not exist. The same one each time. */
  CollectionView collection(Key key, CollectionType type);

  /**
   * A new, empty collection, as for {@code ZUNIONSTORE}. At its {@link CollectionView#changed}, it
   * replaces the key and its TTL. Until then the old contents can be read.
   */
  CollectionView replacement(Key key, CollectionType type);

  /**
   * Counts work that reads and writes no element, such as sorting or building a reply. One unit is
   * about as much as reading an element. Call it before the work is done.
   */
  void spend(long units);

  /**
   * Counts memory for {@code count} things, and throws if the command may not have that much. Call
   * it before they are allocated. Elements and strings count by themselves when they are read or
   * written.
   */
  void hold(long count, long bytesEach);

  /** The bytes that a write may still use for optional data. None if memory or quota is full. */
  default long spareMemory() {
    return 0;
  }

  /** Runs reads of which the command keeps next to nothing, so that they count as work only. */
  default void skim(Runnable reads) {
    reads.run();
  }

  /**
   * Runs a step, all or nothing. Throws if a limit is reached, and returns other refusals. Changed
   * collections must have had their event. Those of the step's keys must be opened again.
   */
  Outcome run(Step step);

  /** The reply of a blocking command that has found nothing. Its timeout gives a null array. */
  ReplyValue.Blocked block(long timeoutMillis, List<Bytes> retry);
}
