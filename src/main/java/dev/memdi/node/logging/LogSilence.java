package dev.memdi.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Drops log lines of this process for a while, if it uses Logback. */
public final class LogSilence {
  private LogSilence() {}

  /** Silences the threads whose names have that prefix. Returns what ends the silence. */
  public static Runnable begin(String threadPrefix) {
    return LogLevels.isLogback() ? Deny.install(threadPrefix) : () -> {};
  }

  /** A class of its own, because it can be loaded only if Logback is in the class path. */
  private static final class Deny extends TurboFilter {
    private final String threadPrefix;

    Deny(String threadPrefix) {
      this.threadPrefix = threadPrefix;
    }

    static Runnable install(String threadPrefix) {
      LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
      Deny filter = new Deny(threadPrefix);
      context.addTurboFilter(filter);
      return () -> context.getTurboFilterList().remove(filter);
    }

    @Override
    public FilterReply decide(
        Marker marker, Logger logger, Level level, String text, Object[] parts, Throwable cause) {
      return Thread.currentThread().getName().startsWith(threadPrefix)
          ? FilterReply.DENY
          : FilterReply.NEUTRAL;
    }
  }
}
