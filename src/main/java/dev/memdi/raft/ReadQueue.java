package dev.memdi.raft;

import dev.memdi.api.codec.NumberedRead;
import dev.memdi.raft.request.OfferedEntries;
import dev.memdi.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Linearizable reads in progress: those not yet passed to the core, and those that the core has
 * under a token.
 */
final class ReadQueue {
  /** A request that waits until a linearizable read is allowed or rejected. */
  interface Waiting {
    /** A message to the store arrives after every committed entry, so the store can answer. */
    void serve(ActorRef<Store.Command> store, long shardTime);

    void reject(LongFunction<RejectedBurst> rejection);

    default boolean conflictsWith(OfferedEntries offered) {
      return true;
    }
  }

  /** Reads of an edge. */
  record OfEdge(Replicator.Read read, BackPressure.Backlog backlog, long arrivedNanos)
      implements Waiting {
    @Override
    public void serve(ActorRef<Store.Command> store, long shardTime) {
      store.tell(new Store.Read(read.replyTo(), read.reads(), shardTime, arrivedNanos));
      backlog.sent(NumberedRead.sizeOf(read.reads()));
    }

    @Override
    public void reject(LongFunction<RejectedBurst> rejection) {
      read.rejectTo().tell(rejection.apply(read.number()));
    }

    @Override
    public boolean conflictsWith(OfferedEntries offered) {
      for (NumberedRead one : read.reads()) {
        if (offered.conflictWith(one.read())) {
          return true;
        }
      }
      return false;
    }
  }

  private final Map<Long, List<Waiting>> asked = new HashMap<>();
  private List<Waiting> waiting = new ArrayList<>();
  private long lastToken;

  void add(Waiting read) {
    waiting.add(read);
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  boolean conflictsWith(OfferedEntries offered) {
    for (Waiting read : waiting) {
      if (read.conflictsWith(offered)) {
        return true;
      }
    }
    return false;
  }

  /** Assigns one new token to all waiting reads. */
  long token() {
    lastToken++;
    asked.put(lastToken, waiting);
    waiting = new ArrayList<>();
    return lastToken;
  }

  void serve(List<Long> tokens, ActorRef<Store.Command> store, long shardTime) {
    for (long token : tokens) {
      List<Waiting> reads = asked.remove(token);
      if (reads != null) {
        reads.forEach(read -> read.serve(store, shardTime));
      }
    }
  }

  void drop(List<Long> tokens, LongFunction<RejectedBurst> rejection) {
    for (long token : tokens) {
      List<Waiting> reads = asked.remove(token);
      if (reads != null) {
        reads.forEach(read -> read.reject(rejection));
      }
    }
  }
}
