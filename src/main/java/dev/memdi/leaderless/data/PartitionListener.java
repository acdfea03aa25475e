package dev.memdi.leaderless.data;

import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Observes a partition, for health reports, the list of lost writes, and the checks of tests. */
public interface PartitionListener {
  /** Whether the partition still gets what it has missed. Called when that changes. */
  default void catchesUp(boolean catchesUp) {}

  /** The nodes whose replicas count. Not called if every node has one. */
  default void assigned(List<String> nodes) {}

  /** Reports the replica's present read quorum. Called after each step. */
  default void quorumChanged(ReadQuorum quorum) {}

  /** A write of this node is hidden by one that was made at the same time. */
  default void replaced(Key key, Revision revision, long writer, long count) {}

  /** Reports several hidden writes. */
  default void replaced(Map<Key, Version> writes) {
    writes.forEach((key, version) -> {
      Dot dot = version.dot();
      replaced(TableKeys.owner(key), new Revision(version.stamp()), dot.writer(), dot.count());
    });
  }

  /** A key has expired that this replica had written last, so only one replica reports it. */
  default void expired() {}

  /** A node without data watches the partition. {@code question} is answered on any thread. */
  default void watched(PartitionHistory.Question question) {}

  /** The partition has done something; it must not be changed. */
  default void stepped(PartitionState state) {}

  /**
   * The partition has accepted a write.
   *
   * @param seen what it replaces
   */
  default void wrote(Dot dot, Key key, long stamp, boolean deletes, DotSet seen) {}

  /**
   * The partition has deleted elements of a key by one write. It replaces all that the partition
   * had seen of them.
   *
   * @param others those that stay
   * @param state of the partition; it must not be changed
   */
  default void deletedElements(Dot dot, Key owner, Set<Key> others, PartitionState state) {}

  /** The partition has accepted an increment. */
  default void added(Dot dot, Key key, long stamp, long delta, DotSet seen) {}
}
