package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementSlice;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one key, in numbered parts. Each part is a map in the order of unsigned bytes.
 * The key exists as long as part 0 has an element.
 */
public interface CollectionView {
  /** The number of parts that a collection may have. */
  int PARTS = ElementEdit.Restore.PARTS;

  /** The last part of a stream. It is derived from the others, so backups leave it out. */
  int STREAM_INDEX = PARTS - 1;

  /** The deadline of a field without a TTL. */
  long NO_DEADLINE = Long.MAX_VALUE;

  /** Whether the key exists with this collection, as of the last {@link #changed}. */
  boolean exists();

  Part part(int number);

  /** The {@linkplain Keys#shardTime time} at which a field of a hash vanishes from part 0. */
  long deadline(Bytes field);

  /** Changes the deadline of a field that exists. Part 0 does not do that when it is changed. */
  void setDeadline(Bytes field, long deadline);

  /**
   * Gives the key a new revision, or deletes it if part 0 is empty. A command must call it after
   * its last change of an element, and may call it for each of several events.
   */
  void changed(Cause cause);

  /**
   * Runs puts into a new collection. Those in ascending order of part and name are written leaf by
   * leaf. From its first put on, {@code puts} must neither read nor remove any element.
   */
  default void fill(Runnable puts) {
    puts.run();
  }

  /**
   * Elements by name. A range is from {@code from} on and before {@code to}; null is the end of the
   * part.
   */
  interface Part {
    long size();

    @Nullable Bytes get(Bytes name);

    /** Like {@link #get} for many names, fastest in ascending order. No element may change. */
    default Function<ElementSlice, @Nullable Bytes> lookup() {
      return slice -> get(slice.name());
    }

    /** The number of elements before that name. */
    long rank(Bytes name);

    /** The element with a rank from 0 to below the size. */
    Element at(long rank);

    /** Visits a range until the visitor returns false. The visitor must change no element. */
    void walk(
        @Nullable Bytes from,
        @Nullable Bytes to,
        boolean backward,
        Predicate<ElementSlice> visitor);

    /** Like {@link #walk}, with a copy of each element. */
    default void scan(
        @Nullable Bytes from, @Nullable Bytes to, boolean backward, Predicate<Element> visitor) {
      walk(from, to, backward, each -> visitor.test(each.element()));
    }

    /** Random elements, which depend on the seed alone. */
    List<Element> sample(long seed, long count, boolean distinct);

    /** Returns the previous value. If that is the same, the command has changed nothing. */
    @Nullable Bytes put(Bytes name, Bytes value);

    /** Returns the previous value. */
    @Nullable Bytes remove(Bytes name);

    /** Removes a range of any size at once. Returns the number of its elements. */
    long removeRange(@Nullable Bytes from, @Nullable Bytes to);

    /** The name of the first or the last element; null if there is none. */
    @Nullable Bytes end(boolean last);

    /** The first element of a range, or the last if {@code backward}; null if it has none. */
    default @Nullable Element first(@Nullable Bytes from, @Nullable Bytes to, boolean backward) {
      @Nullable Element[] found = new Element[1];
      scan(
          from,
          to,
          backward,
          element -> {
            found[0] = element;
            return false;
          });
      return found[0];
    }

    /** The least name that comes after this one. */
    static Bytes after(Bytes name) {
      return Bytes.wrap(Arrays.copyOf(name.array(), name.length() + 1));
    }
  }
}
