package dev.memdi.leaderless.request;

import static dev.memdi.leaderless.replication.QuorumReads.SMALL_BYTES;
import static dev.memdi.leaderless.replication.QuorumReads.UNRESERVED_BYTES;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.leaderless.conditional.ConditionalWrites;
import dev.memdi.leaderless.conditional.ElementNeeds;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.data.KeyOperations;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.replication.PartitionNodes;
import dev.memdi.leaderless.replication.QuorumReads;
import dev.memdi.leaderless.replication.WaitingWrites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Coordinates the requests of a partition on this node. It classifies each request as a {@link
 * RequestKind}, and executes it on the local replica or forwards it to a node that can.
 */
public final class Coordinator {
  public static final Refusal DROPPED = new Refusal.Unavailable("the keyspace was dropped");

  private static final Refusal INCOMPLETE =
      new Refusal.Unavailable(
          "no node that has all of these keys can be reached: some have restarted, or do not have"
              + " the keyspace yet");

  private static final Refusal CONGESTED = new Refusal.Busy("the queue for this node's disk");

  private static final Refusal SICK =
      new Refusal.Unavailable("this node is sick, and its disk is far behind: use another node");

  /** Large conditional writes take turns. Most must wait at their edges, where none times out. */
  private static final int CONDITIONAL_WEIGHT = 4;

  private final LocalReplica replica;
  private final PartitionNodes nodes;
  private final OtherReplicas others;
  private final KeyOperations operations;
  private final QuorumReads reads;
  private final WaitingWrites writes;
  private final ConditionalWrites conditional;
  private final Clock clock;
  private final long answerBytes;
  private final ForwardedRequests forwarded;
  private final List<CoordinatedRequest> queued =
      new ArrayList<>(); // for a complete replica, or a flush
  private long queuedBytes;
  private boolean ended;
  private boolean holdsBack; // some queued writes wait for a flush

  public Coordinator(
      LocalReplica replica,
      PartitionNodes nodes,
      KeyOperations operations,
      QuorumReads reads,
      WaitingWrites writes,
      ConditionalWrites conditional,
      Clock clock,
      long answerBytes) {
    this.replica = replica;
    this.nodes = nodes;
    this.others = replica.others();
    this.operations = operations;
    this.reads = reads;
    this.writes = writes;
    this.conditional = conditional;
    this.clock = clock;
    this.answerBytes = answerBytes;
    this.forwarded = new ForwardedRequests(replica.state().writer(), replica.state().rules());
  }

  /** Whether no client waits for an answer. */
  public boolean isIdle() {
    return writes.isEmpty()
        && reads.isEmpty()
        && conditional.isEmpty()
        && forwarded.isEmpty()
        && queued.isEmpty();
  }

  /**
   * Accepts a request from a client of this node.
   *
   * @param unreserved whether to refuse it with their size if it needs large values from other
   *     nodes. It then has no effect.
   */
  public void submit(Request request, Consumer<Outcome> whenDone, boolean unreserved) {
    resume(); // earlier writes go first
    CoordinatedRequest pending = classify(request, whenDone, unreserved);
    if (refusesForSize(pending)) {
      return;
    }
    if (pending.kind() == RequestKind.MIXED_STEPS) {
      new MixedSteps(request, clock, (part, then) -> submit(part, then, false), whenDone).next();
      return;
    }
    Optional<Refusal> refusal =
        ended ? Optional.of(DROPPED) : operations.refuse(request.operation());
    if (refusal.isPresent()) {
      pending.refuse(refusal.get());
    } else if (queuedBytes + forwarded.bytes() > answerBytes) {
      pending.refuse(new Refusal.Busy("the queue for nodes that have not answered"));
    } else {
      route(pending);
    }
  }

  /** Executes the writes that were held back, if the replica is no longer congested. */
  public void resume() {
    if (holdsBack && !replica.isCongested()) {
      review();
    }
  }

  /**
   * A conditional write reserves only its own size: its round pays for the values that it reads.
   */
  private boolean refusesForSize(CoordinatedRequest pending) {
    if (!pending.unreserved()) {
      return false;
    }
    long size = pending.kind() == RequestKind.CONDITIONAL ? pending.bytes() : fetchedBytes(pending);
    long allowed = allowance();
    if (size > allowed) {
      int weight = pending.kind() == RequestKind.CONDITIONAL ? CONDITIONAL_WEIGHT : 1;
      pending.refuse(Allowance.refusal(weight * size, allowed));
    }
    return size > allowed;
  }

  /** What a request may fetch without a reservation. It is less the more requests are in flight. */
  private long allowance() {
    int inFlight = reads.size() + forwarded.size() + conditional.size();
    return Math.clamp(16 * UNRESERVED_BYTES / (1 + inFlight), SMALL_BYTES, UNRESERVED_BYTES);
  }

  /**
   * The values that a request fetches, returns or has the sequencer store. This replica most likely
   * has the same.
   */
  private long fetchedBytes(CoordinatedRequest pending) {
    Request request = pending.request();
    List<Key> rows;
    if (request.operation() instanceof Operation.Write write) {
      rows =
          pending.kind().isSequenced()
              ? ElementNeeds.rows(write).toList()
              : RequestKeys.readAndTargets(request);
    } else if (pending.kind().isSequenced() || reads.needed(request.consistency()) > 1) {
      rows = RequestKeys.read(request.operation());
    } else {
      return 0;
    }
    boolean isSequencedWrite = pending.kind().isSequenced() && !pending.isRead();
    return listedBytes(request.operation())
        + (isSequencedWrite ? pending.bytes() : 0)
        + replica.valueBytes(rows.stream());
  }

  /** What the reads of collections in a pipeline return. Its writes could not be undone later. */
  private long listedBytes(Operation operation) {
    long bytes = 0;
    if (operation instanceof Operation.Steps all && !all.isTransaction()) {
      for (Step step : all.steps()) {
        if (bytes <= answerBytes
            && step instanceof Step.Inspect(Operation.Elements read)
            && !(read.query() instanceof ElementQuery.Named)) {
          bytes += SizeEstimate.of(operations.execute(read).result());
        }
      }
    }
    return bytes;
  }

  /** Executes a read of one replica on this node, or refuses it. */
  public void readHere(Request request, Consumer<Outcome> whenDone) {
    if (others.isComplete()) {
      submit(request, whenDone, false);
    } else {
      whenDone.accept(new Outcome.Refused(Refusal.Unavailable.NO_REPLICA));
    }
  }

  private CoordinatedRequest classify(
      Request request, Consumer<Outcome> whenDone, boolean unreserved) {
    return new CoordinatedRequest(
        request, RequestKind.of(request), deadline(request), whenDone, unreserved);
  }

  private long deadline(Request request) {
    return clock.nanos() + request.timeout().toNanos();
  }

  /** Forwards a request, executes it, or queues it until a replica can execute it. */
  private void route(CoordinatedRequest pending) {
    Optional<String> node = betterNode(pending);
    if (node.isPresent()) {
      long number = forwarded.add(node.get(), pending);
      nodes.send(
          node.get(), new PartitionMessage.Forwarded(replica.name(), number, pending.request()));
    } else if (canExecute(pending.request()) && !isHeldBack(pending)) {
      execute(pending);
    } else {
      enqueue(pending);
    }
  }

  private void enqueue(CoordinatedRequest pending) {
    queued.add(pending);
    queuedBytes += pending.bytes();
    holdsBack |= isHeldBack(pending);
  }

  private boolean isHeldBack(CoordinatedRequest pending) {
    return !pending.isRead() && replica.isCongested();
  }

  private Optional<String> betterNode(CoordinatedRequest pending) {
    if (!others.isComplete()) {
      return nodes.best(nodes.preferSound(others.complete()));
    }
    boolean hasPlainWrites = pending.kind() == RequestKind.LINEARIZABLE_READ && !pending.isRead();
    if (!pending.kind().isSequenced() || hasPlainWrites) {
      return Optional.empty(); // the client's next request expects its plain writes here
    }
    // any node is safe, but if all choose the same one, they seldom collide at the sequencer
    List<String> complete = new ArrayList<>(others.complete());
    complete.add(replica.name());
    complete.sort(Comparator.naturalOrder());
    // the account of one node can make large writes take turns, for the sake of all nodes
    boolean isLarge = !pending.isRead() && fetchedBytes(pending) > ConditionalWrites.ROUND_BYTES;
    Collections.rotate(complete, isLarge ? 0 : -replica.plan().partition());
    return Optional.of(nodes.preferSound(complete).getFirst())
        .filter(node -> !node.equals(replica.name()));
  }

  /** An incomplete replica takes only blind writes. An unassigned one keeps them as hints. */
  private boolean canExecute(Request request) {
    return others.isComplete()
        || (RequestKind.isBlind(request.operation())
            && (others.isAssigned() || request.ack() == Ack.ONE));
  }

  /**
   * Executes a request that another node has forwarded. A node that is no longer assigned forwards
   * it again, with half the timeout, so that it can't circle for ever.
   */
  public void onForwarded(PartitionMessage.Forwarded message) {
    if (!forwarded.accept(message.from(), message.number())) {
      return;
    }
    resume();
    Request request = message.request();
    boolean unreserved = ForwardedRequests.isUnreserved(message.number());
    boolean mayDrop = unreserved && request.operation() instanceof Operation.Read;
    Consumer<Outcome> whenDone =
        outcome -> {
          long size = mayDrop ? SizeEstimate.of(outcome) : 0;
          Outcome sent =
              size > UNRESERVED_BYTES
                  ? new Outcome.Refused(Allowance.refusal(size, UNRESERVED_BYTES))
                  : outcome;
          nodes.send(
              message.from(),
              new PartitionMessage.Answered(replica.name(), message.number(), sent));
        };
    if (nodes.isWithoutData(message.from())) {
      submit(request, whenDone, unreserved); // this node coordinates for it
    } else if (others.isAssigned() || others.firstComplete().isEmpty()) {
      CoordinatedRequest pending = classify(request, whenDone, unreserved);
      if (refusesForSize(pending)) {
        return;
      }
      if (isHeldBack(pending) && queuedBytes < answerBytes) {
        enqueue(pending);
      } else {
        execute(pending);
      }
    } else {
      submit(request.within(request.timeout().dividedBy(2)), whenDone, unreserved);
    }
  }

  public void onAnswered(PartitionMessage.Answered message) {
    forwarded.answered(message.number(), message.outcome());
  }

  private void execute(CoordinatedRequest pending) {
    Request request = pending.request();
    Optional<Refusal> refusal = canExecute(request) ? refuse(pending) : Optional.of(INCOMPLETE);
    if (refusal.isPresent()) {
      pending.refuse(refusal.get());
      return;
    }
    long deadline = deadline(request);
    switch (pending.kind()) {
      case CONDITIONAL, MIXED_STEPS -> {
        long allowance = pending.unreserved() ? allowance() : Allowance.ANY;
        conditional.add(request, allowance, deadline, pending.whenDone());
      }
      case LINEARIZABLE_READ ->
          conditional.add(
              RequestKeys.confirmation(request),
              Allowance.ANY,
              deadline,
              outcome -> {
                if (outcome instanceof Outcome.Done) {
                  readTargets(pending, deadline);
                } else {
                  pending.whenDone().accept(outcome);
                }
              });
      case KEY_READ ->
          reads.begin(
              request.consistency(),
              RequestKeys.read(request.operation()),
              deadline,
              failure ->
                  failure.ifPresentOrElse(pending::refuse, () -> readTargets(pending, deadline)));
      case PLAIN -> readTargets(pending, deadline);
      case LINEARIZABLE_SCAN -> throw new IllegalStateException("refused before");
    }
  }

  /** Refuses a request before anything is sent, if it can't succeed. */
  private Optional<Refusal> refuse(CoordinatedRequest pending) {
    Request request = pending.request();
    if (pending.kind() == RequestKind.LINEARIZABLE_SCAN) {
      return Optional.of(Refusal.Invalid.needsLeader("a linearizable list or count"));
    }
    if (isHeldBack(pending)) {
      return Optional.of(CONGESTED);
    }
    boolean isHint = request.ack() == Ack.ONE && !others.isAssigned();
    int needed = pending.isRead() ? 1 : isHint ? 0 : writes.needed(request.ack());
    String advice = pending.isRead() ? ": read=one needs one" : ": ack=one needs one";
    if (pending.kind().isSequenced()) {
      needed = Math.max(needed, others.quorum());
      advice = ", since it depends on what its keys hold";
    } else if (pending.kind() == RequestKind.KEY_READ) {
      needed = Math.max(needed, reads.needed(request.consistency()));
    }
    int reachable = nodes.countReachable();
    if (reachable >= needed) {
      return operations.refuse(request.operation());
    }
    String absent =
        nodes.countsAbsent() ? "; nodes that are away count until they are removed" : "";
    return Optional.of(
        new Refusal.Unavailable(
            "%d of %d nodes can be reached, and the request needs %d%s%s"
                .formatted(reachable, others.replicaCount(), needed, advice, absent)));
  }

  private void readTargets(CoordinatedRequest pending, long deadline) {
    reads.getTargets(
        RequestKeys.targets(pending.request()),
        deadline,
        failure -> failure.ifPresentOrElse(pending::refuse, () -> executeHere(pending)));
  }

  private void executeHere(CoordinatedRequest pending) {
    Request request = pending.request();
    KeyOperations.Executed executed = operations.execute(request.operation());
    Result result = executed.result();
    if (result instanceof Result.Failed(Refusal refusal)) {
      pending.refuse(refusal);
    } else if (pending.isRead()) {
      long size = SizeEstimate.of(result);
      pending
          .whenDone()
          .accept(
              size <= answerBytes
                  ? new Outcome.Done(result, assurance(pending))
                  : new Outcome.Refused(new Refusal.TooLarge("the answer", size, answerBytes)));
    } else {
      writes.add(result, executed.writes(), request.ack(), deadline(request), pending.whenDone());
    }
  }

  private Assurance assurance(CoordinatedRequest read) {
    int asked = reads.needed(read.request().consistency());
    return switch (read.kind()) {
      case LINEARIZABLE_READ -> new Assurance.Linearizable();
      case KEY_READ ->
          asked > 1
              ? new Assurance.Replicas(asked, others.replicaCount())
              : Assurance.Stale.WITHOUT_LEADER;
      default -> Assurance.Stale.WITHOUT_LEADER;
    };
  }

  /** Answers the requests that can be answered now, and those that have timed out. */
  public void review() {
    review(clock.nanos());
  }

  /** Fails all requests, since the keyspace was dropped. */
  public void end() {
    ended = true;
    review(clock.nanos() + Long.MAX_VALUE / 2); // later than any deadline
  }

  private void review(long now) {
    writes.review(now);
    reads.review(now);
    conditional.review(now);
    forwarded.expire(now);
    List<CoordinatedRequest> again = new ArrayList<>(queued);
    queued.clear();
    queuedBytes = 0;
    holdsBack = false;
    again.addAll(forwarded.lost(nodes.reachable()));
    for (CoordinatedRequest pending : again) {
      if (now - pending.deadline() >= 0) {
        pending.refuse(isHeldBack(pending) ? CONGESTED : INCOMPLETE);
      } else if (belongsElsewhere(pending, now)) {
        pending.refuse(SICK);
      } else {
        route(pending);
      }
    }
  }

  /**
   * The Java client repeats such a write at another node. Sent there at once, it could overtake the
   * client's earlier writes, so it first waits for half of its time.
   */
  private boolean belongsElsewhere(CoordinatedRequest pending, long now) {
    return isHeldBack(pending)
        && nodes.isSick(replica.name())
        && pending.deadline() - now <= pending.request().timeout().toNanos() / 2
        && !others.complete().stream().allMatch(nodes::isSick);
  }
}
