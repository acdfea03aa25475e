package dev.memdi.edge.resp.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.client.protocol.ClientAnswer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads that another node answers: what they will take is not known when they start. */
class PacedRequestsTest {
  private static final int MEGABYTE = 1 << 20;
  private static final int READS = 10_000;

  private final PushedAnswers answers = new PushedAnswers(4 * MEGABYTE, () -> {});
  private final Queue<Long> started = new ArrayDeque<>();

  private void add(int reads) {
    for (int i = 0; i < reads; i++) {
      answers.owe();
      answers.requests().add(() -> started.add(answers.begin(100, true)));
    }
  }

  private void answer(int bytes) {
    Outcome outcome = new Outcome.Unknown("x".repeat(bytes));
    answers.end(started.remove(), true, new ClientAnswer(1, false, outcome));
    assertThat(answers.take()).isNotNull();
    answers.requests().resume();
  }

  @Test
  void fewLargeReadsAreInFlightAtATime() {
    add(READS);
    assertThat(started).hasSizeLessThan(20);
    answer(MEGABYTE);
    for (int i = 0; i < 20; i++) {
      answer(MEGABYTE);
    }
    assertThat(started).hasSizeLessThan(6);
  }

  @Test
  void laterWriteOfAGuardedKeyWaitsAndKeepsItsPlace() {
    List<String> order = new ArrayList<>();
    List<Key> guarded = List.of(Key.utf8("source"));
    answers.requests().guard(guarded);
    for (String key : List.of("before", "source", "after")) {
      Operation.Write write = Operation.Delete.of(Key.utf8(key));
      answers.requests().add(0, write, () -> order.add(key));
    }
    assertThat(order).containsExactly("before");

    answers.requests().release(guarded);
    answers.requests().resume();

    assertThat(order).containsExactly("before", "source", "after");
  }

  @Test
  void answerCountsWhileAWorkerEncodesIt() {
    Queue<Runnable> worker = new ArrayDeque<>();
    add(1);
    ClientAnswer answer = new ClientAnswer(1, false, new Outcome.Unknown("x"));
    answers.endOn(worker::add, started.remove(), 5 * MEGABYTE, answer);
    assertThat(answers.unsent()).isEqualTo(5 * MEGABYTE);
    assertThat(answers.hasCapacity()).isFalse();
    assertThat(answers.take()).isNull();

    worker.remove().run();
    assertThat(answers.take()).isNotNull();
    assertThat(answers.unsent()).isZero();
    assertThat(answers.held()).isZero();
  }

  @Test
  void manySmallReadsAreInFlightAtATime() {
    add(READS);
    for (int i = 0; i < 200; i++) {
      answer(10);
    }
    assertThat(started).hasSizeGreaterThan(READS / 2);
  }

  @Test
  @Tag("long")
  void allAreAnsweredInTheEnd() {
    boolean[] done = {false};
    add(100);
    answers.requests().whenStarted(() -> done[0] = true);
    while (answers.areOwed()) {
      assertThat(done[0]).isEqualTo(!answers.requests().isPausing());
      answer(MEGABYTE);
    }
    assertThat(done[0]).isTrue();
    assertThat(answers.held()).isZero();
  }
}
