package dev.memdi.routing;

import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.raft.SnapshotExporter;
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

  /**
   * Like {@link #next}, for a chunk of the shard's whole state, with its sessions and its lock. The
   * answer is {@link OfState} or {@link Next.Lost}.
   *
   * @param number counted from 0, or {@link SnapshotExporter#NO_CHUNK}
   */
  default void chunk(int number, Consumer<Piece> whenDone) {
    whenDone.accept(new Next.Lost("only a shard with a leader has chunks"));
  }

  /** Releases the snapshot. May be called at any time, and repeatedly. */
  void close();

  /** The snapshot of a shard with a leader, which a coordinator can open for another node. */
  interface Transferable extends ShardCopy {
    /** Returns what another node needs to read it. From now on, only {@link #close} is allowed. */
    ReplyValue transfer();
  }

  /** The answer to a request for a snapshot. */
  sealed interface Opening {
    record Opened(ShardCopy copy) implements Opening {}

    record Refused(Refusal refusal) implements Opening {}

    /** Closes the snapshot, if one was opened, for a reader that has stopped waiting. */
    default void discard() {
      if (this instanceof Opened(ShardCopy copy)) {
        copy.close();
      }
    }
  }

  /** The answer to a request for keys or for a chunk. */
  sealed interface Piece {}

  record OfState(SnapshotExporter.Chunk chunk) implements Piece {}

  /** The answer to a request for the next keys. */
  sealed interface Next extends Piece {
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
