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
}
