package dev.memdi.raft.environment;

import dev.memdi.api.Operation;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Counts the requests that a replica gets, by the node through which they come. The replicator
 * counts; any thread reads.
 */
public final class RequestCounter {
  private final LongSupplier directReads;
  private final Map<Address, AtomicLong> counts = new ConcurrentHashMap<>();

  /**
   * @param directReads the number of reads that were answered without the actors
   */
  public RequestCounter(LongSupplier directReads) {
    this.directReads = directReads;
  }

  /**
   * @param from an actor of the node that has sent the requests
   */
  public void add(ActorRef<?> from, long requests) {
    AtomicLong count = counts.computeIfAbsent(from.path().address(), _ -> new AtomicLong());
    count.lazySet(count.getPlain() + requests); // there is one writer
  }

  /**
   * How many requests a read counts for. An edge puts those of a pipeline together, but not if it
   * can answer them itself.
   */
  public static int weight(Operation.Read read) {
    return switch (read) {
      case Operation.GetMany many -> many.keys().size();
      case Operation.ReadEach each -> each.reads().size();
      default -> 1;
    };
  }

  /** All requests so far, by the {@code host:port} of the node; those of this node under "". */
  public Map<String, Long> byAddress() {
    Map<String, Long> all = new HashMap<>();
    all.put("", directReads.getAsLong());
    counts.forEach((address, count) ->
        all.merge(
            address.hasGlobalScope()
                ? address.getHost().orElseThrow() + ":" + address.getPort().orElseThrow()
                : "",
            count.get(),
            Long::sum));
    return all;
  }
}
