package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.LoggedCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class ExecQueueTest {
  private static final Duration PATIENCE = Duration.ofSeconds(3);
  private static final Outcome ANY = new Outcome.Unknown("any");

  private ExecQueue queue = new ExecQueue(new CoordinatorLimits(1 << 20, PATIENCE));
  private long sequence;

  @Test
  void requestsThatTellRevisionsComeLastAndShareNoKey() {
    WaitingExec first = add(true, 0, set("a"));
    WaitingExec sameKey = add(true, 0, set("a"));
    WaitingExec otherKey = add(true, 0, set("b"));
    WaitingExec withoutRevisions = add(false, 0, set("a"));

    assertThat(queue.next(Set.of(), 0)).containsExactly(withoutRevisions, first, otherKey);
    assertThat(queue.remove(List.of(first.answer(ANY, false)))).isEqualTo(Map.of(first, ANY));
    assertThat(queue.next(Set.of(), 0)).containsExactly(withoutRevisions, sameKey, otherKey);
  }

  @Test
  void aReadSharesItsKeysWithEarlierRequestsOnly() {
    WaitingExec write = add(true, 0, set("a"));
    WaitingExec read = add(true, 0, new Step.Look(Key.utf8("a")));
    WaitingExec otherRead = add(true, 0, new Step.Look(Key.utf8("b")));
    add(true, 0, set("b"));

    assertThat(queue.next(Set.of(), 0)).containsExactly(write, read, otherRead);
  }

  @Test
  void aScriptThatTellsRevisionsIsTheOnlyOneThatDoes() {
    WaitingExec before = add(true, 0, set("a"));
    WaitingExec script = add(true, 0, new Step.Script(List.of(), List.of(), 0, 0, 0));
    assertThat(queue.next(Set.of(), 0)).containsExactly(before);

    assertThat(queue.remove(List.of(before.answer(ANY, false)))).hasSize(1);
    add(true, 0, set("b"));
    assertThat(queue.next(Set.of(), 0)).containsExactly(script);
  }

  @Test
  void anOldRequestThatTellsRevisionsGoesAlone() {
    WaitingExec old = add(true, 0, set("a"));
    add(false, CoordinatorLimits.MAX_RUN_MILLIS + 1, set("b"));

    assertThat(queue.next(Set.of(), 100)).containsExactly(old);
  }

  @Test
  void aRequestWaitsAsideForASilentShardUntilItIsRefused() {
    WaitingExec waiting = add(false, 0, set("a"));
    waiting.awaited = Optional.of(2);
    assertThat(queue.next(Set.of(1), 0)).containsExactly(waiting);
    assertThat(queue.next(Set.of(2), PATIENCE.toMillis())).isEmpty();

    assertThat(queue.next(Set.of(2), PATIENCE.toMillis() + 1)).containsExactly(waiting);
    assertThat(waiting.refusal)
        .contains(new Refusal.Unavailable("shard 2 of the keyspace does not answer"));
  }

  @Test
  void lateRequestsAndOthersTakeTurns() {
    WaitingExec late = add(false, 0, set("a"));
    WaitingExec timely = add(false, 2000, set("b"));

    assertThat(queue.next(Set.of(), 3001)).containsExactly(late);
    assertThat(late.refusal).contains(Refusal.Busy.TRANSACTIONS);
    assertThat(queue.next(Set.of(), 3002)).containsExactly(timely);
    assertThat(queue.next(Set.of(), 3003)).containsExactly(late);
  }

  @Test
  void slowBatchesMakeARequestLateEarlierButOneSlowBatchDoesNot() {
    WaitingExec request = add(false, 0, set("a"));
    assertThat(queue.next(Set.of(), 0)).containsExactly(request);
    assertThat(queue.next(Set.of(), 1100)).containsExactly(request);
    assertThat(request.refusal).isEmpty();

    assertThat(queue.next(Set.of(), 1800)).containsExactly(request);
    assertThat(request.refusal).contains(Refusal.Busy.TRANSACTIONS);
  }

  @Test
  void aRetryOnlyChangesTheEdgeToAnswer() {
    WaitingExec first = add(false, 0, set("a"));
    sequence--;
    WaitingExec again = request(false, 5, set("a"));
    again.replyTo = TestInbox.<Answers>create("other").getRef();
    queue.add(again);

    assertThat(queue.next(Set.of(), 5)).containsExactly(first);
    assertThat(first.replyTo).isEqualTo(again.replyTo);
  }

  @Test
  void aBatchIsBounded() {
    IntStream.rangeClosed(0, CoordinatorLimits.MAX_REQUESTS).forEach(_ -> add(false, 0, set("a")));

    assertThat(queue.next(Set.of(), 0)).hasSize(CoordinatorLimits.MAX_REQUESTS);
  }

  @Test
  void aFullQueueDropsRequestsUntilOthersAreAnswered() {
    queue = new ExecQueue(new CoordinatorLimits(100, PATIENCE));
    WaitingExec large = add(false, 0, set("a".repeat(200)));
    add(false, 0, set("b"));
    assertThat(queue.next(Set.of(), 0)).containsExactly(large);

    assertThat(queue.remove(List.of(large.answer(ANY, false)))).hasSize(1);
    WaitingExec later = add(false, 0, set("b"));
    assertThat(queue.next(Set.of(), 0)).containsExactly(later);
  }

  private static Step set(String key) {
    return new Step.Make(Operation.Set.of(Key.utf8(key), Bytes.EMPTY));
  }

  private WaitingExec add(boolean needsRevisions, long millis, Step step) {
    WaitingExec request = request(needsRevisions, millis, step);
    queue.add(request);
    return request;
  }

  private WaitingExec request(boolean needsRevisions, long millis, Step step) {
    var exec = new Operation.Exec(new Operation.Steps(List.of(), List.of(step)), needsRevisions);
    BurstEncoder encoder = new BurstEncoder(1);
    encoder.add(++sequence, exec);
    var write = (LoggedCommand.Client) new BurstDecoder(encoder.build(1)).next();
    return new WaitingExec(write, exec, null, millis);
  }
}
