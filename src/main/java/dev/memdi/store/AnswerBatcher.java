package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Outcome;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.NumberedRead;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Collects answers, so that each requester gets one message for everything that was applied
 * together. Large answers are divided: a message exceeds {@code maxBytes} only if a single answer
 * does.
 */
public final class AnswerBatcher {
  private final int shard;
  private final int maxBytes;
  private final AnswerDelivery delivery;
  private final Map<ActorRef<Answers>, List<Answers.Answer>> byRequester = new LinkedHashMap<>();
  private @Nullable ActorRef<Answers> last;
  private List<Answers.Answer> ofLast = List.of();

  public AnswerBatcher(int shard, int maxBytes, AnswerDelivery delivery) {
    this.shard = shard;
    this.maxBytes = maxBytes;
    this.delivery = delivery;
  }

  /** See {@link AnswerDelivery#ignores}. */
  boolean ignores(ActorRef<Answers> requester, NumberedRead read) {
    long number = read.sequence();
    return delivery.ignores(requester, Allowance.without(number), Allowance.of(number));
  }

  public void add(ActorRef<Answers> requester, long sequence, Outcome outcome) {
    if (!requester.equals(last)) {
      last = requester;
      ofLast = byRequester.computeIfAbsent(requester, _ -> new ArrayList<>());
    }
    ofLast.add(new Answers.Answer(sequence, outcome));
  }

  /** See {@link AnswerDelivery#reportSlow}. */
  void reportSlow(ActorRef<Answers> requester, List<Answers.SlowStep> steps) {
    if (!steps.isEmpty()) {
      delivery.reportSlow(requester, shard, steps);
    }
  }

  /** Sends all answers, in the order in which the requesters first appeared. */
  public void send() {
    byRequester.forEach(this::send);
    byRequester.clear();
    last = null;
    ofLast = List.of();
  }

  /** Sends all answers, and then tells each of these requesters that its request must wait on. */
  void reportLock(Stream<ActorRef<Answers>> waiting) {
    send();
    var report = new Answers(shard, Answers.Progress.LOCK);
    waiting.distinct().forEach(requester -> delivery.deliver(requester, report, 0));
  }

  private void send(ActorRef<Answers> requester, List<Answers.Answer> answers) {
    int begin = 0;
    long bytes = 0;
    for (int i = 0; i < answers.size(); i++) {
      long size = SizeEstimate.of(answers.get(i).outcome());
      if (i > begin && bytes + size > maxBytes) {
        deliver(requester, answers.subList(begin, i), bytes);
        begin = i;
        bytes = 0;
      }
      bytes += size;
    }
    deliver(requester, answers.subList(begin, answers.size()), bytes);
  }

  private void deliver(ActorRef<Answers> requester, List<Answers.Answer> answers, long bytes) {
    delivery.deliver(
        requester, new Answers(shard, answers), (int) Math.min(bytes, Integer.MAX_VALUE));
  }
}
