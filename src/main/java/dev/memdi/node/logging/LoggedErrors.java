package dev.memdi.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Finds each {@link OutOfMemoryError} that is passed to a logger, whatever its level. Netty and
 * gRPC catch all errors, log them and continue. Other errors don't count: libraries log a
 * LinkageError when they probe for a class, and a client's input may overflow a stack.
 */
public final class LoggedErrors extends TurboFilter {
  /** Causes may form a cycle. */
  private static final int MAX_CAUSES = 16;

  private final Consumer<Throwable> found;

  private LoggedErrors(Consumer<Throwable> found) {
    this.found = found;
  }

  public static void onOutOfMemory(Consumer<Throwable> found) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.addTurboFilter(new LoggedErrors(found));
    }
  }

  @Override
  public FilterReply decide(
      Marker marker,
      Logger logger,
      Level level,
      String text,
      Object @Nullable [] parts,
      @Nullable Throwable cause) {
    Object next =
        cause != null || parts == null || parts.length == 0 ? cause : parts[parts.length - 1];
    for (int i = 0; i < MAX_CAUSES && next instanceof Throwable thrown; i++) {
      if (thrown instanceof OutOfMemoryError) {
        found.accept(thrown);
      }
      next = thrown.getCause();
    }
    return FilterReply.NEUTRAL;
  }
}
