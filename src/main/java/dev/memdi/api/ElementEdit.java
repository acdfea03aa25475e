package dev.memdi.api;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A change of elements of a collection. The first element creates the key, and the last one that is
 * removed deletes it. The TTL of the key stays, unless {@link Retime} changes it.
 */
public sealed interface ElementEdit {
  /**
   * Adds elements. Returns {@link Result.Counted}: how many did not exist.
   *
   * @param replace whether elements that exist get the new value
   */
  record Put(List<Element> elements, boolean replace) implements ElementEdit {
    public Put {
      elements = List.copyOf(elements);
    }
  }

  /** Removes elements. Returns {@link Result.Counted}: how many existed. */
  record Remove(List<Bytes> names) implements ElementEdit {
    public Remove {
      names = List.copyOf(names);
    }
  }

  /** Removes the elements that a sample consists of. Returns them as {@link Result.Elements}. */
  record Take(ElementQuery.Sample sample) implements ElementEdit {}

  /** Like {@link Operation.Increment}, for the value of one element. */
  record Increase(Bytes name, long delta) implements ElementEdit {}

  /** Like {@link Step.AddDecimal}, for the value of one element. */
  record IncreaseDecimal(Bytes name, BigDecimal delta) implements ElementEdit {
    public IncreaseDecimal {
      Step.AddDecimal.requireWithin(delta);
    }
  }

  /**
   * Sets the TTL of the key, or removes it if {@code ttl} is empty. Returns {@link Result.Counted}:
   * 1, or 0 if the key does not exist. Fails if the step before it has failed to add to the same
   * collection.
   */
  record Retime(Optional<Duration> ttl) implements ElementEdit {
    public Retime {
      ttl.ifPresent(Expiry.After::new); // has the same limits
    }
  }

  /**
   * Changes elements of an existing collection, in the layout that its type stores. Only a standby
   * uses it. A field loses its TTL. Returns {@link Result.Counted}: 1.
   */
  @Internal
  record Patch(int part, List<Element> elements, List<Bytes> removed) implements ElementEdit {
    public Patch {
      elements = List.copyOf(elements);
      removed = List.copyOf(removed);
    }
  }

  /**
   * Adds elements of a backup, in the layout that the commands of their type store. Only a restore
   * may use it. Returns {@link Result.Counted}: 1, or 0 if the key does not exist afterwards.
   *
   * @param part of the layout
   * @param first whether these elements create the key; they are of part 0. Others are ignored
   *     without the key, since they are not a whole collection
   */
  record Restore(int part, boolean first, List<Element> elements) implements ElementEdit {
    /** The number of parts that a collection may have. */
    public static final int PARTS = 8;

    public Restore {
      if (part < 0 || part >= PARTS || (first && part != 0)) {
        throw new IllegalArgumentException(
            "a collection can't begin or continue with part " + part);
      }
      elements = List.copyOf(elements);
    }
  }
}
