package dev.memdi.routing;

import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.util.List;
import java.util.function.Consumer;

/**
 * A snapshot of a shard's keys at one revision, read page by page while writes continue. Its
 * replica keeps it in memory until it is closed or has been idle for 30 seconds. Callbacks run on a
 * thread of the store.
 */
public interface ShardCopy {
  /** The last revision that the snapshot includes. */
  long revision();

  /** Asks for the next keys. {@code whenDone} is called once; don't ask again before. */
  void next(Consumer<Next> whenDone);

  /** Releases the snapshot. May be called at any time, and repeatedly. */
  void close();

  /** The answer to a request for a snapshot. */
  sealed interface Opening {
    record Opened(ShardCopy copy) implements Opening {}

    record Refused(Refusal refusal) implements Opening {}
  }

  /** The answer to a request for the next keys. */
  sealed interface Next {
    /**
     * May be empty; {@code last} is true if no page follows.
     *
     * @param collections whether the entries have a {@link dev.memdi.api.codec.CollectionPart}
     *     each, instead of a value
     */
    record Page(List<Result.Entry> entries, boolean collections, boolean last) implements Next {
      public Page {
        entries = List.copyOf(entries);
      }

      /** A page of values. */
      public Page(List<Result.Entry> entries, boolean last) {
        this(entries, false, last);
      }
    }

    /** The snapshot is lost; read the shard again from the start. */
    record Lost(String why) implements Next {}
  }
}
