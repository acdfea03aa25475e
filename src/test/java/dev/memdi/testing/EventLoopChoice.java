package dev.memdi.testing;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Gives real nodes one or four event loops, by the seed of the build. By default, a node has one
 * loop for two cores, so a small machine would never test several. {@code -Dtest.loops=N} sets the
 * number for all tests, and a test's own setting takes precedence.
 *
 * <p>Classes with the tag {@code cluster} run one at a time, and get it as a system property.
 */
public final class EventLoopChoice implements TestExecutionListener {
  public static final String SETTING = "memdi-dispatcher.threads";

  /** Returns the loops for a test class or a cluster. The next seed gives the other number. */
  public static int of(String name) {
    boolean several = ((TestProfile.firstSeed() + name.hashCode()) & 1) == 1;
    return Integer.getInteger("test.loops", several ? 4 : 1);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    classWithNodes(test)
        .ifPresent(name -> {
          System.setProperty(SETTING, Integer.toString(of(name)));
          ConfigFactory.invalidateCaches();
        });
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (classWithNodes(test).isPresent()) {
      System.clearProperty(SETTING);
      ConfigFactory.invalidateCaches();
    }
  }

  /** A nested class keeps the choice of the class around it. */
  private static Optional<String> classWithNodes(TestIdentifier test) {
    return test.getSource().orElse(null) instanceof ClassSource source
            && test.getTags().contains(TestTag.create("cluster"))
            && !source.getClassName().contains("$")
        ? Optional.of(source.getJavaClass().getSimpleName())
        : Optional.empty();
  }
}
