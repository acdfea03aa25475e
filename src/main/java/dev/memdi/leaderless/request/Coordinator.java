package dev.memdi.leaderless.request;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.conditional.ConditionalWrites;
import dev.memdi.leaderless.conditional.OperationTraits;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.data.KeyOperations;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.replication.PartitionNodes;
import dev.memdi.leaderless.replication.QuorumReads;
import dev.memdi.leaderless.replication.WaitingWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Executes requests on this node's replica, or passes them on to a node that can. Answers writes
 * when enough replicas have them.
 */
public final class Coordinator {
  private final String self;
  private final PartitionNodes nodes;
  private final OtherReplicas others;
  private final KeyOperations operations;
  private final Clock clock;
  private final long answerBytes;
  private final int partition;
  private final Consumer<Put> merge;
  private final WaitingWrites writes = new WaitingWrites();
  private final ForwardedRequests forwarded;
  private final QuorumReads reads;
  private final ConditionalWrites conditional;
  private final RequestChecks checks;
  private final EarlyRequests early = new EarlyRequests();
  private boolean ended;

  /**
   * @param thread runs code on the thread of the replica
   * @param merge takes in what others have written
   */
  public Coordinator(
      PartitionParts parts,
      PartitionNodes nodes,
      LocalReplica disk,
      KeyOperations operations,
      Executor thread,
      Consumer<Put> merge) {
    this.self = parts.self().name();
    this.nodes = nodes;
    this.others = disk.others();
    this.operations = operations;
    this.clock = parts.clock();
    this.answerBytes = parts.answerBytes();
    this.partition = parts.plan().partition();
    this.merge = merge;
    this.forwarded = new ForwardedRequests(parts.self().incarnation(), parts.rules());
    this.reads = new QuorumReads(parts, nodes, others, disk.state());
    this.checks = new RequestChecks(nodes, others, operations, reads);
    this.conditional =
        new ConditionalWrites(
            parts, disk, nodes, reads, thread, operations, this::decided, this::answer);
  }

  /** Whether nobody waits for an answer. */
  public boolean isIdle() {
    return writes.isEmpty()
        && reads.isEmpty()
        && conditional.isEmpty()
        && forwarded.isEmpty()
        && early.isEmpty();
  }

  /** Whether a read waits for other replicas. */
  public boolean reads() {
    return !reads.isEmpty();
  }

  /** A request of this node's clients. */
  public void submit(Request request, Consumer<Outcome> whenDone) {
    if (MixedSteps.areIn(request)) {
      new MixedSteps(request, clock, this::submit, whenDone).next();
      return;
    }
    Optional<Refusal> refusal =
        ended ? Optional.of(RequestChecks.dropped()) : operations.refuse(request.operation());
    if (refusal.isPresent()) {
      whenDone.accept(new Outcome.Refused(refusal.get()));
      return;
    }
    long deadline = clock.nanos() + request.timeout().toNanos();
    if (early.bytes() + forwarded.bytes() > answerBytes) {
      whenDone.accept(
          new Outcome.Refused(new Refusal.Busy("the queue for nodes that have not answered")));
    } else if (!begin(request, deadline, whenDone)) {
      early.add(new EarlyRequests.Early(request, deadline, whenDone));
    }
  }

  /** Returns false if nobody can do it now. */
  private boolean begin(Request request, long deadline, Consumer<Outcome> whenDone) {
    Optional<String> better = better(request);
    if (better.isPresent()) {
      long number =
          forwarded.add(new ForwardedRequests.Forwarded(better.get(), request, deadline, whenDone));
      nodes.send(better.get(), new PartitionMessage.Forwarded(self, number, request));
      return true;
    }
    boolean can = checks.canExecute(request);
    if (can) {
      execute(request, whenDone);
    }
    return can;
  }

  /**
   * Executes a request of another node's clients. If this node has lost its seat since, it passes
   * the request on. The time is halved, so a request does not go round for ever.
   */
  public void executeForwarded(Request request, Consumer<Outcome> whenDone) {
    if (others.isAssigned() || others.firstComplete().isEmpty()) {
      execute(request, whenDone);
    } else {
      Duration left = request.timeout().dividedBy(2);
      submit(
          new Request(request.operation(), request.ack(), request.consistency(), left), whenDone);
    }
  }

  /** Another node that should execute it. */
  private Optional<String> better(Request request) {
    if (!others.isComplete()) {
      return nodes.best(others.complete());
    }
    if (!SequencedReads.needsSequencer(request)) {
      return Optional.empty();
    }
    // any node can, but if all use the same one, they seldom have to begin again
    List<String> complete = new ArrayList<>(others.complete());
    complete.add(self);
    complete.sort(Comparator.naturalOrder());
    return Optional.of(complete.get(partition % complete.size()))
        .filter(node -> !node.equals(self));
  }

  /** Executes a request here, whoever asks. */
  private void execute(Request request, Consumer<Outcome> whenDone) {
    Optional<Refusal> refusal = checks.refuse(request);
    if (refusal.isPresent()) {
      whenDone.accept(new Outcome.Refused(refusal.get()));
      return;
    }
    long now = clock.nanos();
    long deadline = now + request.timeout().toNanos();
    List<Key> keys = OperationTraits.keysRead(request.operation());
    if (OperationTraits.needsSequencer(request.operation())) {
      conditional.add(request, deadline, whenDone);
    } else if (SequencedReads.isOne(request)) {
      conditional.add(
          SequencedReads.confirmation(request),
          deadline,
          outcome -> {
            if (outcome instanceof Outcome.Done) {
              executeHere(request, whenDone);
            } else {
              whenDone.accept(outcome);
            }
          });
    } else if (keys.isEmpty()) {
      executeWithTargets(request, deadline, whenDone);
    } else {
      reads.begin(
          request.consistency(),
          keys,
          now,
          deadline,
          failure ->
              failure.ifPresentOrElse(
                  why -> whenDone.accept(new Outcome.Refused(why)),
                  () -> executeWithTargets(request, deadline, whenDone)));
    }
  }

  private void executeWithTargets(Request request, long deadline, Consumer<Outcome> whenDone) {
    reads.getTargets(
        request,
        deadline,
        failure ->
            failure.ifPresentOrElse(
                why -> whenDone.accept(new Outcome.Refused(why)),
                () -> executeHere(request, whenDone)));
  }

  /** Conditional writes take effect, which this node or another one has made. */
  private void decided(Put put, boolean isMine) {
    merge.accept(put);
    others.wrote();
    if (isMine) {
      for (String node : nodes.others()) {
        nodes.send(node, new PartitionMessage.Replicate(self, others.ownStatus(), put));
      }
    }
  }

  private void executeHere(Request request, Consumer<Outcome> whenDone) {
    KeyOperations.Executed executed = operations.execute(request.operation());
    if (executed.result() instanceof Result.Failed(Refusal refusal)) {
      whenDone.accept(new Outcome.Refused(refusal));
      return;
    }
    if (request.operation() instanceof Operation.Read) {
      whenDone.accept(outcome(request, executed.result()));
      return;
    }
    long deadline = clock.nanos() + request.timeout().toNanos();
    answer(executed.result(), executed.writes(), request.ack(), deadline, whenDone);
  }

  /** Answers a write that is done here, when enough replicas have it. */
  private void answer(
      Result result, DotSet written, Ack ack, long deadline, Consumer<Outcome> whenDone) {
    int held = holders(written, ack);
    int needed = checks.needed(ack);
    if (written.isEmpty() || held >= needed) {
      whenDone.accept(WaitingWrites.done(result, ack, held, others.replicaCount()));
    } else {
      writes.add(written, ack, needed, result, deadline, whenDone);
    }
  }

  /** How many other replicas have to have the latest writes before clients are answered. */
  public int takeAwaited() {
    return Math.max(writes.takeAwaited() - 1, 0);
  }

  /** Whether clients wait until their writes are on disk. */
  public boolean waitsForDisk() {
    return writes.waitForDisk();
  }

  /** With {@code ack=one}, a node without a seat is enough: it keeps the write for the others. */
  private int holders(DotSet writes, Ack ack) {
    boolean isHeldHere =
        ack == Ack.ONE
            && !others.isAssigned()
            && others.ownStatus().versionVector().containsAll(writes);
    return isHeldHere ? 1 : others.holders(writes, ack == Ack.DISK);
  }

  private Outcome outcome(Request request, Result read) {
    long size = SizeEstimate.of(read);
    return size <= answerBytes
        ? new Outcome.Done(read, assurance(request))
        : new Outcome.Refused(new Refusal.TooLarge("the answer", size, answerBytes));
  }

  private Assurance assurance(Request read) {
    int asked = reads.needed(read.consistency());
    if (read.consistency() == Consistency.LINEARIZABLE) {
      return new Assurance.Linearizable();
    }
    return asked > 1 && !OperationTraits.keysRead(read.operation()).isEmpty()
        ? new Assurance.Replicas(asked, others.replicaCount())
        : Assurance.Stale.WITHOUT_LEADER;
  }

  public QuorumReads quorumReads() {
    return reads;
  }

  public void answered(PartitionMessage.Answered answered) {
    forwarded.answered(answered.number(), answered.outcome());
  }

  /** Answers what can be answered now, and what has waited for too long. */
  public void review() {
    review(clock.nanos());
  }

  /** The keyspace was dropped: nobody has to wait any longer. */
  public void end() {
    ended = true;
    review(clock.nanos() + Long.MAX_VALUE / 2); // later than any deadline
  }

  private void review(long now) {
    writes.review(now, this::holders, checks::needed, others.replicaCount());
    reads.review(now);
    conditional.review(now);
    forwarded.expire(now);
    List<EarlyRequests.Early> again = early.take();
    for (ForwardedRequests.Forwarded lost : forwarded.lost(nodes.reachable())) {
      again.add(new EarlyRequests.Early(lost.request(), lost.deadline(), lost.whenDone()));
    }
    for (EarlyRequests.Early each : again) {
      if (now - each.deadline() >= 0) {
        each.whenDone().accept(new Outcome.Refused(RequestChecks.incomplete()));
      } else if (!begin(each.request(), each.deadline(), each.whenDone())) {
        early.add(each);
      }
    }
  }
}
