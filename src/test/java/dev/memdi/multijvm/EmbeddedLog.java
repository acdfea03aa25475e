package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes what the threads of one {@link EmbeddedNode} log to a file, at the level of a server. A
 * thread belongs to the node if the node's start, or one of its threads, has created it.
 */
final class EmbeddedLog extends TurboFilter {
  private final InheritableThreadLocal<Boolean> isOwnThread = new InheritableThreadLocal<>();
  private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final PrintWriter out;

  EmbeddedLog(Path file) throws IOException {
    out = new PrintWriter(Files.newBufferedWriter(file, UTF_8), /* autoFlush= */ true);
  }

  /** Runs the node's start, and writes its log until {@link #close}. */
  <T> T capture(Supplier<T> start) {
    loggers.addTurboFilter(this);
    isOwnThread.set(true);
    try {
      return start.get();
    } catch (RuntimeException e) {
      close();
      throw e;
    } finally {
      isOwnThread.remove();
    }
  }

  void close() {
    loggers.getTurboFilterList().remove(this);
    out.close();
  }

  /** Logback passes no format if the caller only asks whether a level is enabled. */
  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    Level least = logger.getEffectiveLevel();
    if (least.equals(Level.WARN) && logger.getName().startsWith("dev.memdi")) {
      least = Level.INFO;
    }
    if (!level.isGreaterOrEqual(least) || isOwnThread.get() == null) {
      return FilterReply.NEUTRAL;
    }
    if (format == null) {
      return FilterReply.ACCEPT;
    }
    FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
    out.printf("%s %s %s - %s%n", Instant.now(), level, logger.getName(), line.getMessage());
    Throwable cause = thrown == null ? line.getThrowable() : thrown;
    if (cause != null) {
      cause.printStackTrace(out);
    }
    return FilterReply.DENY;
  }
}
