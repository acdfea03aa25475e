package dev.memdi.node.shard;

import dev.memdi.api.Answers;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.feature.Feature;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.store.AnswerDelivery;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Delivers the answers of a store or of coordinators, and keeps huge ones from piling up. An edge
 * asks for one at a time, but knows nothing of this node's memory. Thread-safe.
 */
final class SentAnswers implements AnswerDelivery {
  private final AnswerDelivery transport;
  private final ToLongFunction<ActorRef<?>> bytesInFlight;
  private final MemoryAccount account;
  private final IntSupplier level; // of the cluster
  private final long hugeBytes;
  private final Map<ActorRef<?>, List<Long>> latestHuge = new ConcurrentHashMap<>(); // sequences

  SentAnswers(
      AnswerDelivery transport,
      ToLongFunction<ActorRef<?>> bytesInFlight,
      MemoryAccount account,
      IntSupplier level) {
    this.level = level;
    this.transport = transport;
    this.bytesInFlight = bytesInFlight;
    this.account = account;
    this.hugeBytes =
        account.rules().heap() / 40; // an edge reserves for several answers only up to this sum
  }

  @Override
  public <T> void deliver(ActorRef<T> to, T message, int sizeEstimate) {
    transport.deliver(to, message, sizeEstimate);
    if (sizeEstimate > hugeBytes && message instanceof Answers sent) {
      latestHuge.put(
          to, sent.answers().stream().map(it -> Allowance.without(it.sequence())).toList());
      latestHuge.keySet().removeIf(edge -> bytesInFlight.applyAsLong(edge) == 0);
    }
  }

  @Override
  public void reportSlow(ActorRef<Answers> to, int shard, List<Answers.SlowStep> steps) {
    if (to.path().address().hasLocalScope() || Feature.SLOW_STEPS.isIn(level.getAsInt())) {
      transport.reportSlow(to, shard, steps);
    }
  }

  /** The next request may overtake the receipt for the previous answer, so one is tolerated. */
  @Override
  public boolean ignores(ActorRef<?> requester, long sequence, long allowance) {
    if (allowance <= hugeBytes || allowance == Allowance.ANY) {
      return false;
    }
    long inFlight = bytesInFlight.applyAsLong(requester);
    return inFlight > allowance
        || (requester.path().address().hasGlobalScope() && allowance / 2 > account.affordable())
        || (inFlight > hugeBytes
            && latestHuge.getOrDefault(requester, List.of()).contains(sequence));
  }
}
