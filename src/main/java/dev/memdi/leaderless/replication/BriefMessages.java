package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.PartitionMessage;
import dev.memdi.leaderless.core.RetiredEntries;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Leaves out of messages what their receivers have told as well. See {@link RetiredWriters}. */
final class BriefMessages {
  /** All clocks of a message are alike, and often those of the next one. */
  private static final class Last {
    private RetiredEntries past = new RetiredEntries(0, DotSet.NONE);
    private DotSet from = DotSet.NONE;
    private DotSet to = DotSet.NONE;

    private DotSet change(RetiredEntries with, DotSet clock, UnaryOperator<DotSet> change) {
      if (clock.isEmpty()) {
        return clock; // nothing is on disk
      }
      if (!past.equals(with) || !from.equals(clock)) {
        to = change.apply(clock);
        from = clock;
        past = with;
      }
      return to;
    }
  }

  private final String self;
  private final RetiredWriters past;
  private final Last sent = new Last();
  private final Last opened = new Last();

  BriefMessages(String self, RetiredWriters past) {
    this.self = self;
    this.past = past;
  }

  /** What to send to a node instead of this message. */
  PartitionMessage toSend(String node, PartitionMessage message) {
    if (!(message instanceof PartitionMessage.Report report)) {
      return message;
    }
    past.look(report.heard().clock());
    return past.latest()
        .<PartitionMessage>map(latest -> brief(latest.name(), past.knownTo(node), report))
        .orElse(message);
  }

  private PartitionMessage.Brief brief(
      long latest, Optional<RetiredEntries> known, PartitionMessage.Report report) {
    return known
        .map(same ->
            new PartitionMessage.Brief(
                self,
                latest,
                same.name(),
                report.with(clock -> sent.change(same, clock, same::leaveOutOf))))
        .orElseGet(
            () -> new PartitionMessage.Brief(self, latest, PartitionMessage.Brief.WHOLE, report));
  }

  /** The message as it was. A brief one stays if this node does not know what was left out. */
  PartitionMessage open(PartitionMessage message) {
    if (message instanceof PartitionMessage.Brief brief) {
      past.told(brief.from(), Optional.of(brief.past()));
      return brief.leftOut() == PartitionMessage.Brief.WHOLE ? brief.report() : restored(brief);
    }
    if (message instanceof PartitionMessage.Report report) {
      past.told(report.from(), Optional.empty());
    }
    return message;
  }

  private PartitionMessage restored(PartitionMessage.Brief brief) {
    PartitionMessage.Report report = brief.report();
    return past.find(brief.leftOut(), report.heard().clock())
        .<PartitionMessage>map(
            known -> report.with(clock -> opened.change(known, clock, known::putBackInto)))
        .orElse(brief);
  }
}
