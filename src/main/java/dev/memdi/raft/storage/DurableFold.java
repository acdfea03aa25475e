package dev.memdi.raft.storage;

import dev.memdi.durable.DurableLog;
import dev.memdi.durable.IncompleteLogException;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;

/** Folds the changes in a replica's log into its durable state. */
public final class DurableFold implements DurableLog.Fold<LogEvent, DurableState> {
  public static final DurableFold INSTANCE = new DurableFold();

  private DurableFold() {}

  @Override
  public DurableState empty() {
    return DurableState.BLANK;
  }

  @Override
  public DurableState apply(DurableState state, LogEvent event) {
    try {
      DurableState next = state.apply(event.change());
      if (next.created().isEmpty() && !next.discarded()) {
        throw new IllegalStateException("the log does not begin with how the replica came to be");
      }
      return next;
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw new IncompleteLogException("the log is incomplete: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean resetsState(LogEvent event) {
    return event.change() instanceof DurableChange.Created
        || event.change() instanceof DurableChange.Discarded;
  }

  @Override
  public DurableState head(Object head) {
    if (head instanceof DurableState state) {
      return state;
    }
    throw new IllegalArgumentException("not the head of a replica's snapshot: " + head.getClass());
  }
}
