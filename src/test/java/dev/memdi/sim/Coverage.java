package dev.memdi.sim;

import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Offers;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import java.util.Map;
import java.util.TreeMap;

/** Counts the rare paths that runs took, so that a test can demand that each was covered. */
final class Coverage {
  private final TreeMap<String, Long> counts = new TreeMap<>();

  void count(String path) {
    counts.merge(path, 1L, Long::sum);
  }

  void stepped(RaftCore before, Input input, StepResult step) {
    for (Effect effect : step.now()) {
      switch (effect) {
        case Effect.BecameLeader _ -> count("became leader");
        case Effect.SteppedDown _ -> count("stepped down");
        case Effect.DropReads drop -> count("reads dropped");
        case Effect.TakeSnapshot capture -> count("snapshot captured");
        case Effect.Reconfigured changed -> count("members changed");
        case Effect.Departed departed -> count("leader removed");
        case Effect.Campaign campaign -> count("transfer");
        case Effect.ServeReads serve ->
            count(input instanceof Input.Read ? "reads under lease" : delayedRead(before, serve));
        default -> {}
      }
    }
    if (step.persist().stream()
        .anyMatch(dev.memdi.raft.core.DurableChange.TailRemoved.class::isInstance)) {
      count("log truncated");
    }
    if (Offers.isCommitByOffer(before, input, step)) {
      count("follower commits");
    }
    if (input instanceof Input.SendDeferred && !step.now().isEmpty()) {
      count("entries deferred");
    }
    if (input instanceof Input.SendPage && !step.now().isEmpty()) {
      count("entries from disk");
    }
    if (!before.logComplete() && step.next().logComplete()) {
      count("regained");
    }
    if (step.next().log().baseIndex() > before.log().baseIndex()
        && input instanceof Input.Compact) {
      count("log compacted");
    }
    if (input instanceof Input.Propose propose
        && propose.bursts().stream()
            .anyMatch(burst -> new BurstDecoder(burst).next() instanceof LoggedCommand.Forget)) {
      count("dead edge forgotten");
    }
    if (input instanceof Input.Received received
        && received.message() instanceof Message.Rejected) {
      count("append rejected");
    }
  }

  private static String delayedRead(RaftCore before, Effect.ServeReads serve) {
    boolean leased =
        ((Role.Leader) before.role())
            .reads().stream()
                .filter(read -> serve.tokens().contains(read.token()))
                .allMatch(read -> read.requestedAt() == RaftCore.NEVER);
    return leased ? "reads wait for an offer" : "reads by read index";
  }

  void addAll(Coverage other) {
    other.counts.forEach((path, count) -> counts.merge(path, count, Long::sum));
  }

  long of(String path) {
    return counts.getOrDefault(path, 0L);
  }

  Map<String, Long> counts() {
    return counts;
  }
}
