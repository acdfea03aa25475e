package dev.memdi.leaderless.request;

import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.replication.PartitionNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Forwards the requests and watches of a node without data to one replica of a partition, which
 * coordinates them. No write is acknowledged here, so none ends with this node.
 */
public final class RemoteRequests {
  private record Poll(PartitionHistory.Question question, long deadline) {}

  private static final Refusal NO_REPLICA =
      new Refusal.Unavailable("this node holds no data, and no node with these keys answers");

  /** A replica answers a poll earlier, even if nothing has changed. */
  private static final long POLL_NANOS = Duration.ofSeconds(7).toNanos();

  private final String self;
  private final PartitionNodes nodes;
  private final Clock clock;
  private final long maxBytes;
  private final ForwardedRequests forwarded;
  private final List<CoordinatedRequest> queued = new ArrayList<>(); // until there is a target
  private final Map<Long, Poll> polls = new TreeMap<>();
  private Optional<String> target = Optional.empty();
  private long queuedBytes;
  private long lastPoll;

  /**
   * @param maxBytes the size of the unanswered requests above which more are refused
   */
  public RemoteRequests(
      NodeId self, PartitionNodes nodes, LeaderlessRules rules, Clock clock, long maxBytes) {
    this.self = self.name();
    this.nodes = nodes;
    this.clock = clock;
    this.maxBytes = maxBytes;
    this.forwarded = new ForwardedRequests(self.incarnation(), rules);
    this.lastPoll = self.incarnation();
  }

  public void submit(Request request, Consumer<Outcome> whenDone, boolean unreserved) {
    long deadline = clock.nanos() + request.timeout().toNanos();
    CoordinatedRequest pending =
        new CoordinatedRequest(request, RequestKind.of(request), deadline, whenDone, unreserved);
    if (queuedBytes + forwarded.bytes() > maxBytes) {
      pending.refuse(new Refusal.Busy("the queue for nodes that have not answered"));
    } else {
      route(pending);
    }
  }

  private void route(CoordinatedRequest pending) {
    if (target.isPresent()) {
      long number = forwarded.add(target.get(), pending);
      nodes.send(target.get(), new PartitionMessage.Forwarded(self, number, pending.request()));
    } else {
      queued.add(pending);
      queuedBytes += pending.bytes();
    }
  }

  public void poll(PartitionHistory.Question question) {
    Poll poll = new Poll(question, clock.nanos() + POLL_NANOS);
    polls.put(++lastPoll, poll);
    send(lastPoll, poll);
  }

  private void send(long number, Poll poll) {
    PartitionHistory.Question asked = poll.question();
    target.ifPresent(node ->
        nodes.send(
            node, new PartitionMessage.WatchRequest(self, number, asked.prefix(), asked.from())));
  }

  public void onAnswered(PartitionMessage.Answered message) {
    forwarded.answered(message.number(), message.outcome());
  }

  public void onChanges(PartitionMessage.WatchResponse message) {
    Poll poll = polls.remove(message.number());
    if (poll != null) {
      poll.question().whenDone().accept(message.changes());
    }
  }

  /** Chooses the replica. Another one does not know the positions of watches, and reports a gap. */
  public void sendTo(Optional<String> node) {
    if (!node.equals(target)) {
      target = node;
      polls.forEach(this::send);
      review();
    }
  }

  public boolean isIdle() {
    return forwarded.isEmpty() && queued.isEmpty() && polls.isEmpty();
  }

  /** Answers what has timed out, and sends again what may be retried. */
  public void review() {
    review(clock.nanos(), NO_REPLICA);
  }

  /** Fails all requests, since the keyspace was dropped. */
  public void end() {
    review(clock.nanos() + Long.MAX_VALUE / 2, Coordinator.DROPPED); // later than any deadline
  }

  private void review(long now, Refusal whenLate) {
    forwarded.expire(now);
    List<CoordinatedRequest> again = new ArrayList<>(queued);
    queued.clear();
    queuedBytes = 0;
    again.addAll(forwarded.lost(nodes.reachable()));
    for (CoordinatedRequest pending : again) {
      if (now - pending.deadline() >= 0) {
        pending.refuse(whenLate);
      } else {
        route(pending);
      }
    }
    List<Poll> late = new ArrayList<>();
    polls.values().removeIf(poll -> now - poll.deadline() >= 0 && late.add(poll));
    for (Poll poll : late) {
      long from = poll.question().from();
      poll.question().whenDone().accept(new Changes(0, from, from, false, List.of()));
    }
  }
}
