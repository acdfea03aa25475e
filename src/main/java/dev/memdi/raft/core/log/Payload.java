package dev.memdi.raft.core.log;

import dev.memdi.api.Burst;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content of an entry. */
public sealed interface Payload {
  Payload NO_OP = new NoOp();

  /** The number of indices that it takes. */
  long count();

  /** The size in a log or a message, in bytes. */
  int bytes();

  /**
   * The first entry of a term. When it is committed, the new leader knows what is committed (thesis
   * §6.4).
   */
  record NoOp() implements Payload {
    @Override
    public long count() {
      return 1;
    }

    @Override
    public int bytes() {
      return 1;
    }
  }

  /**
   * Takes {@code count} indices and changes nothing, so that later writes get higher revisions. As
   * the first entry of a term, it stands for a {@link NoOp}.
   */
  record Skip(long count) implements Payload {
    public Skip {
      if (count < 1) {
        throw new IllegalArgumentException("an entry takes at least one index: " + count);
      }
    }

    @Override
    public int bytes() {
      return 1 + Long.BYTES;
    }
  }

  /**
   * The bursts of writes that arrived since the last entry. Each step of the core needs their sums.
   */
  final class Commands implements Payload {
    private final List<Burst> bursts;
    private final int count;
    private final int bytes;

    public Commands(List<Burst> bursts) {
      this.bursts = List.copyOf(bursts);
      int writes = 0;
      int size = 0;
      for (Burst burst : this.bursts) {
        writes += burst.count();
        size += burst.size() + 8;
      }
      this.count = writes;
      this.bytes = size;
    }

    public List<Burst> bursts() {
      return bursts;
    }

    @Override
    public long count() {
      return count;
    }

    @Override
    public int bytes() {
      return bytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Commands that && bursts.equals(that.bursts);
    }

    @Override
    public int hashCode() {
      return bursts.hashCode();
    }

    @Override
    public String toString() {
      return "Commands[bursts=" + bursts + "]";
    }
  }

  record Reconfigure(Configuration configuration) implements Payload {
    @Override
    public long count() {
      return 1;
    }

    @Override
    public int bytes() {
      return 64 * (configuration.members().size() + configuration.barred().size() + 1);
    }
  }
}
