package dev.memdi.sim.invariant;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.store.StateMachine;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A request is in at most one committed batch of a home. An attempt that is over its allowance does
 * not count: it has no effect, and a client's number stays free for the next one.
 */
public final class RequestsCommitOnce extends CommitInvariant {
  private record Numbered(int home, long incarnation, long sequence) {}

  private record BatchAt(int home, BatchId id) {}

  private final Map<BatchAt, List<BatchAnswer>> proposed = new HashMap<>();
  private final Map<Numbered, BatchId> committed = new HashMap<>();

  @Override
  public void proposed(int shard, Burst burst) {
    if (BurstContent.of(burst) != BurstContent.COORDINATION) {
      return;
    }
    for (BurstDecoder writes = new BurstDecoder(burst); writes.hasNext(); ) {
      if (writes.next() instanceof LoggedCommand.Client client
          && client.write() instanceof Operation.Coordination(Bytes message)
          && !ReshardingCodec.isMessage(message)
          && TransactionCodec.readMessage(message) instanceof CommitMessage.Commit commit) {
        proposed.put(new BatchAt(shard, commit.id()), commit.answers());
      }
    }
  }

  @Override
  void advanced(int shard, StateAt before, StateMachine after) {
    newDecision(before, after)
        .ifPresent(decision -> {
          for (BatchAnswer answer : proposed.get(new BatchAt(shard, decision.id()))) {
            if (Allowance.excess(answer.outcome()) != null) {
              continue;
            }
            var request = new Numbered(shard, answer.incarnation(), answer.sequence());
            BatchId first = committed.computeIfAbsent(request, _ -> decision.id());
            Invariant.require(
                first.equals(decision.id()),
                "%s is in %s and in %s",
                request,
                first,
                decision.id());
          }
        });
  }
}
