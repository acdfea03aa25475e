package dev.memdi.node.logging;

import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/** Passes what gRPC writes to {@code java.util.logging} on to the node's log. */
public final class GrpcLog extends Handler {
  /** A logger that nobody refers to loses its handlers. */
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private final SimpleFormatter formatter = new SimpleFormatter();

  private GrpcLog() {}

  /** Only for memdi's own process: an application decides for itself where its logs go. */
  public static synchronized void forward() {
    if (GRPC.getUseParentHandlers()) {
      GRPC.setUseParentHandlers(false);
      GRPC.addHandler(new GrpcLog());
    }
  }

  @Override
  public void publish(LogRecord line) {
    var log = LoggerFactory.getLogger(line.getLoggerName());
    String text = formatter.formatMessage(line);
    switch (line.getLevel().getName()) { // atLevel would hide the cause from LoggedErrors
      case "SEVERE" -> log.error(text, line.getThrown());
      case "WARNING" -> log.warn(text, line.getThrown());
      case "INFO" -> log.info(text, line.getThrown());
      default -> log.debug(text, line.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
