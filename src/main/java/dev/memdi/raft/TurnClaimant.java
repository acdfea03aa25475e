package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Message.SaveClaim;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SaveTurns;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.util.function.BiConsumer;

/** Sends and receives the claims of one replica, for its node's {@link SaveTurns}. */
final class TurnClaimant {
  private final ReplicatorContext shared;
  private final ReplicaEnvironment environment;
  private final BiConsumer<NodeId, Message> sender;
  private final Runnable review;
  private SaveClaim.State state = SaveClaim.State.IDLE;
  private long ticket;
  private long listensSince;
  private long claimedAt;
  private boolean timerRuns;

  /**
   * @param review runs {@link SaveTurns#INTERVAL} after a claim
   */
  TurnClaimant(ReplicatorContext shared, BiConsumer<NodeId, Message> sender, Runnable review) {
    this.shared = shared;
    this.environment = shared.environment;
    this.sender = sender;
    this.review = review;
  }

  private void timerFired() {
    timerRuns = false;
    review.run();
  }

  void heard(NodeId from, SaveClaim claim) {
    var heard = new SaveTurns.Heard(from.name(), shared.shard, claim, environment.clock().nanos());
    environment.turns().updateAndGet(turns -> turns.with(heard));
  }

  boolean hasTurn(RaftCore core) {
    if (state != SaveClaim.State.WAITING) {
      return false;
    }
    long now = environment.clock().nanos();
    if (core.leader().isEmpty() || now - claimedAt > SaveTurns.EXPIRY_NANOS / 2) {
      listensSince = now; // after a start or a pause, the others only seem to be silent
    }
    return environment.turns().get().isTurnOf(core, ticket, listensSince, now);
  }

  /** Reports the replica's state to the voters, if it has changed or must be repeated. */
  void claim(RaftCore core, SaveClaim.State next) {
    if (next == state && (timerRuns || next == SaveClaim.State.IDLE)) {
      return;
    }
    claimedAt = environment.clock().nanos();
    if (next != state) {
      state = next;
      ticket = environment.clock().epochMillis();
      listensSince = claimedAt;
    }
    var claim = new SaveClaim(core.term(), state, ticket);
    heard(core.self(), claim);
    for (Member voter : core.configuration().voters()) {
      if (!voter.id().equals(core.self()) && shared.view.named(voter.id().name()).isPresent()) {
        sender.accept(voter.id(), claim);
      }
    }
    if (!timerRuns) {
      timerRuns = true;
      shared.runLater(SaveTurns.INTERVAL, this::timerFired);
    }
  }
}
