package dev.memdi.leaderless.core;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import java.util.List;

/** Short forms of values and calls that many tests of leaderless keyspaces need. */
public final class TestValues {
  /** The state of a key that does not exist. */
  public static final KeyVersions ABSENT = new KeyVersions(List.of(), DotSet.NONE);

  private TestValues() {}

  /** Replaces all versions of a key that the replica has. */
  public static Dot set(PartitionState state, Key key, long stamp, long deadline, Bytes value) {
    return state.set(key, Replaced.of(state.seen(key)), stamp, deadline, value);
  }

  /** The status of a replica in memory, in a keyspace that is on every node. */
  public static ReplicaStatus status(
      long writer, DotSet vector, int openHash, boolean complete, int replicas) {
    return new ReplicaStatus(
        writer, vector, openHash, complete, replicas, 0, false, DotSet.NONE, false, List.of());
  }

  /** The number of dots in a set. */
  public static long count(DotSet dots) {
    long[] count = {0};
    dots.forEachRun((_, first, last) -> count[0] += last - first + 1);
    return count[0];
  }
}
