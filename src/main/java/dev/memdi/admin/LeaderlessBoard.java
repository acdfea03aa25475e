package dev.memdi.admin;

import dev.memdi.api.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The state that this node's leaderless keyspaces report. Thread-safe. */
public final class LeaderlessBoard {
  private static final int MAX = 256;
  private static final int MAX_BYTES = 64 << 10;

  private final List<String> catchingUp = new ArrayList<>(); // once for each partition
  private final Deque<Status.Loss> writes = new ArrayDeque<>();
  private int bytes;
  private long lost;

  /** A partition of a keyspace begins to get data that it lacks, or has all. */
  public synchronized void catchesUp(String keyspace, boolean catchesUp) {
    if (catchesUp) {
      catchingUp.add(keyspace);
    } else {
      catchingUp.remove(keyspace);
    }
  }

  /** A keyspace of which this node still lacks data that others have. */
  synchronized Optional<String> catchingUp() {
    return catchingUp.stream().findFirst();
  }

  /** Keeps a write of this node that a concurrent one has replaced, and forgets the oldest. */
  public synchronized void replaced(Status.Loss write) {
    lost++;
    writes.add(write);
    bytes += write.key().bytes().length();
    while (writes.size() > MAX || bytes > MAX_BYTES) {
      bytes -= writes.remove().key().bytes().length();
    }
  }

  /** Adds the replaced writes to those that the replicas of shards have lost. */
  public synchronized Status.NodeLosses and(Status.NodeLosses others) {
    List<Status.Loss> all = new ArrayList<>(others.losses());
    all.addAll(writes);
    return new Status.NodeLosses(
        others.node(), others.lost() + lost, others.dropped() + lost - writes.size(), all);
  }
}
