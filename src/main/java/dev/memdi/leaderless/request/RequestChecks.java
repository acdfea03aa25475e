package dev.memdi.leaderless.request;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.leaderless.conditional.OperationTraits;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.data.KeyOperations;
import dev.memdi.leaderless.replication.PartitionNodes;
import dev.memdi.leaderless.replication.QuorumReads;
import java.util.Optional;

/** Finds out whether a replica can execute a request now. */
public final class RequestChecks {
  private final PartitionNodes nodes;
  private final OtherReplicas others;
  private final KeyOperations operations;
  private final QuorumReads reads;

  RequestChecks(
      PartitionNodes nodes, OtherReplicas others, KeyOperations operations, QuorumReads reads) {
    this.nodes = nodes;
    this.others = others;
    this.operations = operations;
    this.reads = reads;
  }

  /** How many replicas must have a write. Who joins meanwhile counts as well. */
  int needed(Ack ack) {
    return switch (ack) {
      case ONE -> 1;
      case LEADER, QUORUM, DISK -> others.quorum();
      case ALL -> others.replicaCount();
    };
  }

  /** A node without a seat can hold a write alone, until others take it. */
  private int neededElsewhere(Ack ack) {
    return ack == Ack.ONE && !others.isAssigned() ? 0 : needed(ack);
  }

  Optional<Refusal> refuse(Request request) {
    if (!canExecute(request)) {
      return Optional.of(incomplete());
    }
    if (request.operation() instanceof Operation.Read
        && request.consistency() == Consistency.LINEARIZABLE
        && !SequencedReads.isOne(request)) {
      return Optional.of(Refusal.Invalid.needsLeader("a linearizable list or count"));
    }
    int reachable = nodes.countReachable();
    boolean writes = request.operation() instanceof Operation.Write;
    int needed = writes ? neededElsewhere(request.ack()) : 1;
    if (SequencedReads.needsSequencer(request)) {
      needed = Math.max(needed, others.quorum());
    } else if (!OperationTraits.keysRead(request.operation()).isEmpty()) {
      needed = Math.max(needed, reads.needed(request.consistency()));
    }
    return reachable < needed
        ? Optional.of(
            new Refusal.Unavailable(
                "%d of %d nodes can be reached, and the request needs %d%s%s"
                    .formatted(
                        reachable, others.replicaCount(), needed, advice(request), absent())))
        : operations.refuse(request.operation());
  }

  private String absent() {
    return nodes.countsAbsent() ? "; nodes that are away count until they are removed" : "";
  }

  private static String advice(Request request) {
    return SequencedReads.needsSequencer(request)
        ? ", since it depends on what its keys hold"
        : request.operation() instanceof Operation.Write
            ? ": ack=one needs one"
            : ": read=one needs one";
  }

  static Refusal incomplete() {
    return new Refusal.Unavailable(
        "no node that has all of these keys can be reached: some have restarted, or do not have the"
            + " keyspace yet");
  }

  public static Refusal dropped() {
    return new Refusal.Unavailable("the keyspace was dropped");
  }

  /** A node without a seat can only hold a write until one with a seat can be reached. */
  boolean canExecute(Request request) {
    return others.isComplete()
        || (OperationTraits.isBlind(request.operation())
            && (others.isAssigned() || request.ack() == Ack.ONE));
  }
}
