package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The log of a replica that is run without actors. It survives the node's process. */
public final class ReplicaLog {
  private final List<StoredChange> stored = new ArrayList<>();
  private StoredChange.Complete complete = StoredChange.Complete.NOT;
  private DotSet vector = DotSet.NONE;

  /** One incarnation of the replica. */
  public final class Writer {
    private final PartitionState state;
    private final UnsavedChanges unsaved;
    private boolean begins;

    private Writer(PartitionState state, boolean begins) {
      this.state = state;
      this.unsaved = new UnsavedChanges(state);
      this.begins = begins;
    }

    public void wrote(Key key, Dot dot) {
      unsaved.add(Map.of(key, DotSet.of(dot)));
    }

    public void merge(Put put) {
      unsaved.addNext(put);
      state.merge(put);
    }

    public void merge(Page page) {
      unsaved.addNext(page);
      state.merge(page);
    }

    /** Afterwards, the replica's whole state is on disk. */
    public void store(StoredChange.Complete known) {
      if (begins) {
        stored.clear();
        begins = false;
      }
      stored.addAll(unsaved.take());
      complete = known;
      vector = state.versionVector();
    }
  }

  /** Reads the log into an empty replica. */
  public Writer read(PartitionState empty) {
    for (StoredChange change : stored) {
      switch (change) {
        case StoredChange.Keys keys -> empty.merge(keys.put());
        case StoredChange.Synced synced -> empty.merge(synced.page());
        case StoredChange.Begun _, StoredChange.Complete _ -> {}
      }
    }
    return new Writer(empty, false);
  }

  /** The replica has lost its state. The next write clears the log too. */
  public Writer reset(PartitionState empty) {
    return new Writer(empty, true);
  }

  /** An epoch in which the replica was complete; 0 if there is none. */
  public long completeAt() {
    return complete.complete() ? complete.epoch() : 0;
  }

  public DotSet vector() {
    return vector;
  }
}
