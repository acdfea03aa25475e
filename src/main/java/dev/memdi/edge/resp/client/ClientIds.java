package dev.memdi.edge.resp.client;

import dev.memdi.api.NodeId;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes client IDs that are unique in the cluster, and grow as in Redis. An ID has 53 bits: 41 for
 * a time in milliseconds, and 12 for the node's number. A node that accepts several clients in one
 * millisecond runs ahead of its clock. Thread-safe.
 */
final class ClientIds {
  private static final int NUMBERS = 1 << 12;
  private static final long LATEST = (1L << 41) - 1;

  /** The start of 2025. */
  private static final long EPOCH_MILLIS = 1_735_689_600_000L;

  private long last;

  synchronized long next(NodeId self, List<NodeId> others, long epochMillis) {
    last = Math.max(last + 1, (epochMillis - EPOCH_MILLIS) & LATEST);
    return (last & LATEST) * NUMBERS + numberOf(self, others);
  }

  /** Each node takes the first free number from its random incarnation on, so few ever change. */
  private static int numberOf(NodeId self, List<NodeId> others) {
    BitSet taken = new BitSet();
    int number = 0;
    Stream<NodeId> before = others.stream().filter(other -> other.compareTo(self) < 0).sorted();
    for (NodeId node : Stream.concat(before, Stream.of(self)).toList()) {
      number = taken.nextClearBit(Math.floorMod(node.incarnation(), NUMBERS));
      number = number < NUMBERS ? number : taken.nextClearBit(0);
      taken.set(number);
    }
    return number;
  }
}
