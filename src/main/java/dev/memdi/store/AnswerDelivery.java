package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.codec.Allowance;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** Delivers answers to requesters, which may be on other nodes and may get large ones. */
public interface AnswerDelivery {
  /** Sends a message of about {@code sizeEstimate} bytes. */
  <T> void deliver(ActorRef<T> to, T message, int sizeEstimate);

  /**
   * Whether to ignore a request with that {@link Allowance}, since its answer or other huge ones
   * are on their way to the requester. An edge retries it if necessary.
   */
  default boolean ignores(ActorRef<?> requester, long sequence, long allowance) {
    return false;
  }

  /** Tells a requester of slow steps, if its release knows such a report. */
  default void reportSlow(ActorRef<Answers> to, int shard, List<Answers.SlowStep> steps) {
    deliver(to, Answers.ofSlowSteps(shard, steps), 32 * steps.size());
  }
}
