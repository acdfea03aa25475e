package dev.memdi.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Hides Pekko's advice to a rejected node, which is to stop the whole cluster or to switch the
 * check off. Both can lose data. memdi logs what differs instead. Also hides Pekko's error for a
 * backup that the node has ended, and has logged itself. Used in {@code logback.xml}.
 */
public final class PekkoAdviceFilter extends Filter<ILoggingEvent> {
  @Override
  public FilterReply decide(ILoggingEvent event) {
    if (!event.getLoggerName().startsWith("org.apache.pekko.")) {
      return FilterReply.NEUTRAL;
    }
    String text = String.valueOf(event.getFormattedMessage());
    boolean isAbortedCopy = text.startsWith("Response stream for") && text.contains("ends early");
    return text.contains("full cluster shutdown") || isAbortedCopy
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}
