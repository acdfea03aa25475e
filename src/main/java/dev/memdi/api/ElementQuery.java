package dev.memdi.api;

import java.util.List;
import java.util.Optional;

/** A read of a collection. A key that does not exist counts as an empty collection. */
public sealed interface ElementQuery {
  /** Returns {@link Result.Counted}: the number of elements. */
  record Size() implements ElementQuery {}

  /** Returns {@link Result.Counted}: the bytes of memory that the elements take in each replica. */
  record Memory() implements ElementQuery {}

  /** Returns {@link Result.Elements}: those of the names that exist, in the given order. */
  record Named(List<Bytes> names) implements ElementQuery {
    public Named {
      names = List.copyOf(names);
    }
  }

  /**
   * Returns {@link Result.Elements}: all elements in the order of their names. Refused if they are
   * larger than an answer may be.
   *
   * @param values whether to read the values too
   */
  record All(boolean values) implements ElementQuery {}

  /**
   * Returns {@link Result.Elements}: at most {@code limit} elements whose names come after {@code
   * after}. There may be fewer if they are large.
   */
  record Page(Optional<Bytes> after, int limit) implements ElementQuery {
    public Page {
      if (limit < 1) {
        throw new IllegalArgumentException("limit is at least 1: " + limit);
      }
    }
  }

  /**
   * Returns {@link Result.Elements}: elements that depend on {@code seed} alone, so that the log
   * may hold the choice.
   *
   * @param distinct whether no element may occur twice
   */
  record Sample(long seed, int count, boolean distinct) implements ElementQuery {
    public Sample {
      if (count < 0) {
        throw new IllegalArgumentException("a count is not negative: " + count);
      }
    }
  }
}
