package dev.memdi.edge.resp.client;

import dev.memdi.api.Refusal;
import dev.memdi.command.CommandException;
import dev.memdi.memory.Reservation;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Pays for the state that a connection retains. A request is charged before its command runs, so no
 * command checks the account itself. After the command, the state is measured. Runs on the
 * connection's thread.
 */
public final class ConnectionMemory {
  private static final Refusal FULL =
      new Refusal.Busy("the memory for the state of all connections");

  /** The granularity of counting; smaller state is not counted. */
  private static final int STEP = 2 << 10;

  /** A user's connection may always retain this much, whatever others do. */
  private static final int GUARANTEED = 16 << 10;

  private static final int MAX_ANONYMOUS = 32 << 10;

  private final Reservation ofUser;
  private final Reservation ofAnonymous;
  private final LongSupplier measure;
  private final BooleanSupplier isAnonymous;
  private long measured;
  private long expected; // of commands that have not ended
  private long unmeasured; // of commands whose state nothing measures
  private volatile long total;

  /** {@code measure} returns the size of the state, apart from that of {@link #charge}. */
  public ConnectionMemory(
      Reservation ofUser,
      Reservation ofAnonymous,
      LongSupplier measure,
      BooleanSupplier isAnonymous) {
    this.ofUser = ofUser;
    this.ofAnonymous = ofAnonymous;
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
    CommandException.throwIf(refuse(total + bytes, limit));
    expected += isMeasured ? bytes : 0;
    unmeasured += isMeasured ? 0 : bytes;
    count();
  }

  private Optional<Refusal> refuse(long bytes, long limit) {
    boolean anonymous = isAnonymous();
    Reservation paid = anonymous ? ofAnonymous : ofUser;
    if (bytes < (anonymous ? STEP : GUARANTEED)) {
      return Optional.empty();
    } else if (anonymous && bytes > MAX_ANONYMOUS) {
      return Optional.of(new Refusal.TooLarge("an anonymous client", bytes, MAX_ANONYMOUS));
    } else if (bytes > limit) {
      return Optional.of(new Refusal.TooLarge("the state of the connection", bytes, limit));
    } else if (paid.child().refusesAtLimit(paid)) {
      return Optional.of(FULL);
    }
    return Optional.empty();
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
    long counted = total / STEP * STEP;
    boolean anonymous = counted > 0 && isAnonymous();
    ofUser.set(anonymous ? 0 : counted);
    ofAnonymous.set(anonymous ? counted : 0);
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
