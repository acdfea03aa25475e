package dev.memdi.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Hides Pekko's advice to a rejected node, which is to stop the whole cluster or to switch the
 * check off. Both can lose data. memdi logs what differs instead. Used in {@code logback.xml}.
 */
public final class PekkoAdviceFilter extends Filter<ILoggingEvent> {
  @Override
  public FilterReply decide(ILoggingEvent event) {
    boolean isAdvice =
        event.getLoggerName().startsWith("org.apache.pekko.")
            && String.valueOf(event.getFormattedMessage()).contains("full cluster shutdown");
    return isAdvice ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
