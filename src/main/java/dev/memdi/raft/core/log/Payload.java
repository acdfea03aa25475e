package dev.memdi.raft.core.log;

import dev.memdi.api.Burst;
import java.util.List;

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

  /** The bursts of writes that arrived since the last entry. */
  record Commands(List<Burst> bursts) implements Payload {
    public Commands {
      bursts = List.copyOf(bursts);
    }

    @Override
    public long count() {
      int count = 0;
      for (Burst burst : bursts) {
        count += burst.count();
      }
      return count;
    }

    @Override
    public int bytes() {
      int bytes = 0;
      for (Burst burst : bursts) {
        bytes += burst.bytes().length() + 8;
      }
      return bytes;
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
