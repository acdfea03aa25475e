package dev.memdi.testing;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Fails a full run or a soak if a test was disabled, or an assumption ended it. */
public final class SkipsFail implements LauncherSessionListener, TestExecutionListener {
  private final boolean enabled;
  private final Queue<String> skipped = new ConcurrentLinkedQueue<>();

  public SkipsFail() {
    this(TestProfile.tier() != TestProfile.Tier.QUICK);
  }

  SkipsFail(boolean enabled) {
    this.enabled = enabled;
  }

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    if (enabled) {
      session.getLauncher().registerTestExecutionListeners(this);
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    skipped.add(test.getUniqueId() + ": " + reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
    }
  }

  /** Returns each skipped test with the reason. */
  public List<String> skipped() {
    return List.copyOf(skipped);
  }

  /** Throws here, because JUnit only logs the exceptions of a {@link TestExecutionListener}. */
  @Override
  public void launcherSessionClosed(LauncherSession session) {
    if (!skipped.isEmpty()) {
      throw new AssertionError(
          "Only the quick tier may skip a test. .ci/run full installs the programs they need.\n"
              + String.join("\n", skipped));
    }
  }
}
