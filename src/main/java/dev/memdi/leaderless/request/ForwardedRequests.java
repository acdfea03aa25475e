package dev.memdi.leaderless.request;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.leaderless.core.LeaderlessRules;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Tracks the requests that this node forwards to others, and those that it gets from them. */
final class ForwardedRequests {
  /** A duplicate message arrives soon, if at all. */
  private static final int REMEMBERED = 1_000;

  /** The messages have no field for it. Replicas return a number as it is, so it has the mark. */
  private static final long UNRESERVED = 0x5A11C3L << 40;

  private static final long MARK_BITS = -1L << 40;

  private record Sent(String to, CoordinatedRequest request) {}

  private record Received(String from, long number) {}

  private final LeaderlessRules rules;
  private final Map<Long, Sent> waiting = new TreeMap<>();
  private final Set<Received> received = new LinkedHashSet<>();
  private long last;
  private long bytes;

  /**
   * @param first differs between incarnations, since answers to an earlier one may still arrive
   */
  ForwardedRequests(long first, LeaderlessRules rules) {
    this.last = first;
    this.rules = rules;
  }

  /**
   * Whether to execute a request of another node. A duplicate must not apply an increment twice.
   */
  boolean accept(String from, long number) {
    boolean isNew = received.add(new Received(from, number));
    if (received.size() > REMEMBERED) {
      received.remove(received.iterator().next());
    }
    return rules.executes(isNew);
  }

  /** Notes a request that is sent to a node, and returns its number. */
  long add(String to, CoordinatedRequest request) {
    last++;
    long number = request.unreserved() ? UNRESERVED | (last & ~MARK_BITS) : last;
    waiting.put(number, new Sent(to, request));
    bytes += request.bytes();
    return number;
  }

  /** Whether the sender of the request with this number has no free memory for large values. */
  static boolean isUnreserved(long number) {
    return (number & MARK_BITS) == UNRESERVED;
  }

  /** The approximate size of the unanswered requests. */
  long bytes() {
    return bytes;
  }

  int size() {
    return waiting.size();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void answered(long number, Outcome outcome) {
    Sent sent = waiting.remove(number);
    if (sent != null) {
      bytes -= sent.request().bytes();
      sent.request().whenDone().accept(outcome);
    }
  }

  /** Fails the requests that have timed out. */
  void expire(long now) {
    take(sent -> now - sent.request().deadline() >= 0)
        .forEach(
            late -> fail(late, "the node that received the forwarded request has not answered"));
  }

  /** Returns the reads that were sent to nodes that are unreachable now, and fails the writes. */
  List<CoordinatedRequest> lost(Set<String> reachable) {
    List<CoordinatedRequest> again = new ArrayList<>();
    for (CoordinatedRequest lost : take(sent -> !reachable.contains(sent.to()))) {
      if (rules.mayAskAnother(lost.isRead())) {
        again.add(lost);
      } else {
        fail(lost, "the node that received the forwarded request can't be reached any more");
      }
    }
    return again;
  }

  private static void fail(CoordinatedRequest request, String why) {
    if (request.isRead()) {
      request.refuse(new Refusal.Unavailable(why));
    } else {
      request.whenDone().accept(new Outcome.Unknown(why));
    }
  }

  private List<CoordinatedRequest> take(Predicate<Sent> which) {
    List<CoordinatedRequest> taken = new ArrayList<>();
    waiting.values().removeIf(sent -> which.test(sent) && taken.add(sent.request()));
    taken.forEach(request -> bytes -= request.bytes());
    return taken;
  }
}
