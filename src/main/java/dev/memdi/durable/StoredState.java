package dev.memdi.durable;

import dev.memdi.durable.journal.Chunked;
import java.util.Optional;
import org.apache.pekko.persistence.typed.SnapshotAdapter;

/** Reads the state of a log from its snapshot, which a {@link SnapshotSaver} has written. */
record StoredState<E, S>(DurableLog.Fold<E, S> fold)
    implements SnapshotAdapter<DurableLog.State<S>> {
  @Override
  public Object toJournal(DurableLog.State<S> state) {
    throw new IllegalStateException("snapshots are kept by " + SnapshotSaver.class);
  }

  @Override
  public DurableLog.State<S> fromJournal(Object kept) {
    if (!(kept instanceof Chunked snapshot)) {
      throw new IllegalStateException("not a snapshot of a log: " + kept.getClass());
    }
    return new DurableLog.State<>(
        Optional.of(fold.head(snapshot.head())), Optional.of(snapshot.chunks()));
  }
}
