package dev.memdi.leaderless.request;

import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.leaderless.core.LeaderlessRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Requests that another node executes. */
final class ForwardedRequests {
  /** A request that another node was asked to execute. */
  record Forwarded(String to, Request request, long deadline, Consumer<Outcome> whenDone) {
    private boolean isRead() {
      return request.operation() instanceof Operation.Read;
    }

    private long bytes() {
      return OperationSize.of(request.operation());
    }

    private void fail(String why) {
      whenDone.accept(
          isRead() ? new Outcome.Refused(new Refusal.Unavailable(why)) : new Outcome.Unknown(why));
    }
  }

  private final LeaderlessRules rules;
  private final Map<Long, Forwarded> waiting = new TreeMap<>();
  private long last;
  private long bytes;

  /**
   * @param first unlike that of the node's earlier lives, whose answers may still come
   */
  ForwardedRequests(long first, LeaderlessRules rules) {
    this.last = first;
    this.rules = rules;
  }

  /** Returns the number of the request. */
  long add(Forwarded request) {
    waiting.put(++last, request);
    bytes += request.bytes();
    return last;
  }

  /** The approximate size of all. */
  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void answered(long number, Outcome outcome) {
    Forwarded asked = waiting.remove(number);
    if (asked != null) {
      bytes -= asked.bytes();
      asked.whenDone().accept(outcome);
    }
  }

  /** Fails those that have waited for too long. */
  void expire(long now) {
    take(asked -> now - asked.deadline() >= 0)
        .forEach(asked -> asked.fail("the node that was asked has not answered"));
  }

  /** Returns the reads that were sent to nodes that can't be reached any more; fails the writes. */
  List<Forwarded> lost(Set<String> reachable) {
    List<Forwarded> again = new ArrayList<>();
    for (Forwarded asked : take(asked -> !reachable.contains(asked.to()))) {
      if (rules.mayAskAnother(asked.isRead())) {
        again.add(asked);
      } else {
        asked.fail("the node that was asked can't be reached any more");
      }
    }
    return again;
  }

  private List<Forwarded> take(Predicate<Forwarded> which) {
    List<Forwarded> taken = new ArrayList<>();
    waiting
        .values()
        .removeIf(asked -> {
          boolean matches = which.test(asked);
          if (matches) {
            taken.add(asked);
            bytes -= asked.bytes();
          }
          return matches;
        });
    return taken;
  }
}
