package dev.memdi.edge.resp.client;

import dev.memdi.command.CommandException;
import dev.memdi.routing.memory.StateBudget;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The one account for the state that a connection retains. A request is charged before its command
 * runs, so no command checks a budget itself. After the command, the state is measured. Runs on the
 * connection's thread.
 */
public final class ConnectionMemory {
  private final StateBudget.Part budget;
  private final LongSupplier measure;
  private final BooleanSupplier isAnonymous;
  private long measured;
  private long expected; // of commands that have not ended
  private long unmeasured; // of commands whose state nothing measures
  private volatile long total;

  /** {@code measure} returns the size of the state, apart from that of {@link #charge}. */
  public ConnectionMemory(StateBudget budget, LongSupplier measure, BooleanSupplier isAnonymous) {
    this.budget = budget.part();
    this.measure = measure;
    this.isAnonymous = isAnonymous;
  }

  /**
   * Charges a request before its command runs. Throws {@link CommandException} if there is no free
   * memory.
   *
   * @param isMeasured whether a measurement replaces the charge. If not, it lasts until the close.
   * @param limit the most state of one connection
   */
  public void charge(long bytes, boolean isMeasured, long limit) {
    CommandException.throwIf(budget.refuse(total + bytes, isAnonymous(), limit));
    expected += isMeasured ? bytes : 0;
    unmeasured += isMeasured ? 0 : bytes;
    count();
  }

  /** Measures the state. Call it when all charged commands have ended. */
  public void settle() {
    if (total > 0) {
      measured = measure.getAsLong();
      expected = 0;
      count();
    }
  }

  public void close() {
    measured = 0;
    expected = 0;
    unmeasured = 0;
    count();
  }

  private void count() {
    total = measured + expected + unmeasured;
    budget.holds(total, isAnonymous());
  }

  /** Whether the client has not authenticated, or uses a port that anybody may use. */
  public boolean isAnonymous() {
    return isAnonymous.getAsBoolean();
  }

  /** The bytes that are charged. Thread-safe. */
  public long bytes() {
    return total;
  }
}
