package dev.memdi.durable;

import dev.memdi.api.Finding;
import dev.memdi.durable.disk.RecoveryProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a log has failed, whatever journal stores it. The log's owner reports; any thread
 * reads the findings.
 */
public final class LogHealth {
  /** A failed log is opened again each second, and seems to work until its next write. */
  public static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

  private record Failure(String reason, long at) {}

  private final LongSupplier nanos;
  private volatile boolean broken;
  private volatile @Nullable Failure last;
  private volatile Optional<String> quarantine = Optional.empty();
  private volatile @Nullable RecoveryProgress recovery;

  public LogHealth(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public void failed(String reason) {
    last = new Failure(reason, nanos.getAsLong());
    broken = true;
  }

  /** The log is in use again. */
  public void works() {
    if (broken) {
      broken = false;
    }
  }

  /** The log is being read into its replica, until this is called with null. */
  public void recovering(@Nullable RecoveryProgress progress) {
    recovery = progress;
  }

  public Optional<RecoveryProgress.Step> recovery() {
    return Optional.ofNullable(recovery).filter(_ -> !broken).map(RecoveryProgress::step);
  }

  public void quarantined(Optional<String> place) {
    quarantine = place;
  }

  /** Where an earlier, damaged log is kept, if there is one. */
  public Optional<String> quarantine() {
    return quarantine;
  }

  /**
   * The finding that the log has failed.
   *
   * @param keyspaces those whose writes wait for this log
   */
  public Optional<Finding> failure(List<String> keyspaces) {
    return Optional.ofNullable(last)
        .filter(failure -> broken || nanos.getAsLong() - failure.at() < AFTER_FAILURE.toNanos())
        .map(failure ->
            new Finding(
                Finding.Kind.LOG_FAILED, "the log can't be used: " + failure.reason(), keyspaces));
  }
}
