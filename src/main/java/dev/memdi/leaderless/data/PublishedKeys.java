package dev.memdi.leaderless.data;

import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.KeyTable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a partition's table that any thread can read. The table publishes one after
 * a change, if a reader has asked since the previous change. A write is answered after that, so
 * clients see their own writes.
 */
public final class PublishedKeys {
  /**
   * The keys of a complete replica at one moment.
   *
   * @param quorum as of the same moment
   */
  public record Replica(KeyTable.View table, ReadQuorum quorum) {}

  private volatile @Nullable Replica replica;
  private volatile boolean wanted;
  private volatile ReadQuorum quorum = ReadQuorum.NONE;

  /** Updates the read quorum. The table is published only while the replica is complete. */
  public void quorumChanged(ReadQuorum now) {
    if (quorum.equals(now)) { // written only if it changes, since readers on all cores cache it
      return;
    }
    quorum = now;
    Replica last = replica;
    replica = last == null || !now.complete() ? null : new Replica(last.table(), now);
  }

  /** Publishes or withdraws the view, before any client learns of the change. */
  void changed(Supplier<KeyTable.View> table) {
    if (wanted && quorum.complete()) {
      show(table);
    } else if (replica != null) {
      replica = null;
    }
  }

  /** The partition was asked itself, perhaps because there is no view. */
  void asked(Supplier<KeyTable.View> table) {
    if (wanted && replica == null && quorum.complete()) {
      show(table);
    }
  }

  private void show(Supplier<KeyTable.View> table) {
    wanted = false;
    replica = new Replica(table.get(), quorum);
  }

  /** The present view; null if the read must go to the partition's actor. */
  public @Nullable Replica current() {
    if (!quorum.complete()) {
      return null;
    }
    if (!wanted) {
      wanted = true;
    }
    return replica;
  }
}
