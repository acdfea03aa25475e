package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementQuery;
import dev.memdi.table.ElementReader;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The work that one run may still do on an event loop. A unit is about one element. Work that
 * exceeds the budget is interrupted, and runs again on another thread. So a budget never decides a
 * result, and replicas need not agree on it.
 */
public final class LoopBudget {
  private static final int BYTES_PER_UNIT = 256;

  private static final int FEW = 16;

  /** Off the loop, a run checks after this much work whether it is still wanted. */
  private static final long BETWEEN_CHECKS = 10_000;

  /** All shards and nodes of a process share its heap, so they share this too. */
  private static final Semaphore TURN = new Semaphore(1, true);

  /** It is an error, so that no command takes it for a fault of its own. */
  static final class Exceeded extends Error {
    private static final long serialVersionUID = 1L;

    private Exceeded() {
      super(null, null, false, false);
    }
  }

  /** Times the steps of the runs. It is here because all that do their work have the budget. */
  final StepTimer timer = new StepTimer();

  private long left = Long.MAX_VALUE;
  private boolean onLoop;
  private boolean hasTurn;
  private BooleanSupplier abandoned = () -> false;

  /** Creates a budget without a limit, for work that is not on an event loop. */
  LoopBudget() {}

  /** Begins a run on an event loop. */
  LoopBudget limitTo(long units) {
    onLoop = true;
    left = units;
    return this;
  }

  /** Begins a run on another thread. It is interrupted only once it is abandoned. */
  void lift(BooleanSupplier isAbandoned) {
    onLoop = false;
    left = 0;
    abandoned = isAbandoned;
  }

  /** Nothing interrupts the rest of the run. */
  void end() {
    left = Long.MAX_VALUE;
  }

  boolean isOnLoop() {
    return onLoop;
  }

  /** Counts work that is about to be done, or throws {@link Exceeded}. */
  void spend(long units) {
    if (units <= left) {
      left -= units;
    } else if (onLoop || abandoned.getAsBoolean()) {
      throw new Exceeded();
    } else {
      left = BETWEEN_CHECKS;
    }
  }

  /** Like {@link #spend}, for one copy of a key's string. */
  void spendOn(@Nullable StoredValue stored) {
    spendOnBytes(stored == null ? 0 : stored.stringLength());
  }

  void spendOnBytes(long bytes) {
    spend(1 + bytes / BYTES_PER_UNIT);
  }

  /** Like {@link #spend}, for a query of a key's collection. */
  void spendOn(ElementQuery query, OrderedCells cells, StoredValue key) {
    long max =
        switch (query) {
          case ElementQuery.Size _, ElementQuery.Memory _ -> 0;
          case ElementQuery.Named(List<Bytes> names) -> names.size();
          case ElementQuery.Page page -> page.limit();
          case ElementQuery.Sample sample -> sample.count();
          case ElementQuery.All _ -> Long.MAX_VALUE;
        };
    if (max <= FEW) {
      spend(1 + max); // looking up the size would cost more than the read
      return;
    }
    ElementReader all = new ElementReader(cells, key.number());
    long size = Math.max(1, all.count());
    boolean repeats = query instanceof ElementQuery.Sample sample && !sample.distinct();
    spend((repeats ? max : Math.min(max, size)) * (1 + all.weight() / size / BYTES_PER_UNIT));
  }

  /** Spends the units of work that can't be undone, and then does it without an interruption. */
  <T> T spendFirst(long units, Supplier<T> work) {
    spend(units);
    long rest = left;
    end();
    T result = work.get();
    left = rest;
    return result;
  }

  /**
   * Waits until no other run of this process uses much memory, which only a run off the loop can
   * do. The run keeps its turn until {@link #endTurn}.
   */
  void awaitTurn() {
    if (hasTurn || left > Long.MAX_VALUE / 2) {
      return; // without a limit, nothing may interrupt the run or block it
    }
    if (onLoop) {
      throw new Exceeded();
    }
    TURN.acquireUninterruptibly();
    hasTurn = true;
  }

  void endTurn() {
    if (hasTurn) {
      hasTurn = false;
      TURN.release();
    }
  }

  /** Counts work that can't be undone. The next {@link #spend} may then throw. */
  void spent(long units) {
    left -= units;
  }
}
