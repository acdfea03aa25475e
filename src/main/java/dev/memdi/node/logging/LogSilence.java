package dev.memdi.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Drops all log lines of this process for a while, if it uses Logback. */
public final class LogSilence {
  private LogSilence() {}

  /** Returns what ends the silence. */
  public static Runnable begin() {
    return LogLevels.isLogback() ? DenyAll.install() : () -> {};
  }

  /** A class of its own, because it can be loaded only if Logback is in the class path. */
  private static final class DenyAll extends TurboFilter {
    static Runnable install() {
      LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
      DenyAll filter = new DenyAll();
      context.addTurboFilter(filter);
      return () -> context.getTurboFilterList().remove(filter);
    }

    @Override
    public FilterReply decide(
        Marker marker, Logger logger, Level level, String text, Object[] parts, Throwable cause) {
      return FilterReply.DENY;
    }
  }
}
