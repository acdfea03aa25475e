package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.core.RetiredEntries;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionMessage.Compressed;
import dev.memdi.leaderless.message.PartitionMessage.Report;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Compresses and expands the version vectors in messages. See {@link RetiredWriters}. */
final class VectorCompression {
  /**
   * Caches the last result: the vectors of a message are often equal, also to those of the next.
   */
  private static final class Last {
    private RetiredEntries retired = new RetiredEntries(0, DotSet.NONE);
    private DotSet from = DotSet.NONE;
    private DotSet to = DotSet.NONE;

    private DotSet change(RetiredEntries with, DotSet vector, UnaryOperator<DotSet> change) {
      if (vector.isEmpty()) {
        return vector; // nothing is on disk
      }
      if (!retired.equals(with) || !from.equals(vector)) {
        to = change.apply(vector);
        from = vector;
        retired = with;
      }
      return to;
    }
  }

  private final String self;
  private final RetiredWriters retired;
  private final Last sent = new Last();
  private final Last opened = new Last();

  VectorCompression(String self, RetiredWriters retired) {
    this.self = self;
    this.retired = retired;
  }

  /** Returns the message without the retired entries that the node has too. */
  PartitionMessage compress(String node, PartitionMessage message) {
    if (!(message instanceof Report report)) {
      return message;
    }
    retired.update(report.status().versionVector());
    RetiredEntries latest = retired.latest().orElse(null);
    if (latest == null) {
      return message;
    }
    RetiredEntries same = retired.knownTo(node).orElse(null);
    if (same == null) {
      return new Compressed(self, latest.name(), Compressed.WHOLE, report);
    }
    Report rest = report.with(vector -> sent.change(same, vector, same::compress));
    return new Compressed(self, latest.name(), same.name(), rest);
  }

  /** Restores a message. It stays compressed if this node does not know the omitted entries. */
  PartitionMessage expand(PartitionMessage message) {
    if (message instanceof Compressed compressed) {
      retired.reported(compressed.from(), Optional.of(compressed.retired()));
      return compressed.leftOut() == Compressed.WHOLE ? compressed.report() : restored(compressed);
    }
    if (message instanceof Report report) {
      retired.reported(report.from(), Optional.empty());
    }
    return message;
  }

  private PartitionMessage restored(Compressed compressed) {
    Report report = compressed.report();
    return retired
        .find(compressed.leftOut(), report.status().versionVector())
        .<PartitionMessage>map(
            known -> report.with(vector -> opened.change(known, vector, known::expand)))
        .orElse(compressed);
  }
}
