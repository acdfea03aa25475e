package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.Allowance;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PartMemoryTest {
  private static final int VALUE = 40_000;
  private static final Operation READ =
      new Operation.GetMany(List.of(Key.utf8("a"), Key.utf8("b")));

  private final ClientMemory memory = Accounts.replies(5 * VALUE / 2, Runnable::run);
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Queue<Submission>> shards = List.of(new ArrayDeque<>(), new ArrayDeque<>());
  private final List<Outcome> outcomes = new ArrayList<>();

  private void read() {
    List<OutcomeCollector.Part> parts =
        List.of(
            new OutcomeCollector.Part(0, READ, List.of(0)),
            new OutcomeCollector.Part(1, READ, List.of(1)));
    Request request = new Request(READ, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofDays(1));
    new PartMemory(memory, tasks::add, new ManualClock())
        .run(
            new Submission(request, outcomes::add),
            (shard, part) -> shards.get(shard).add(part),
            (whole, sender) ->
                new OutcomeCollector(READ, parts, Long.MAX_VALUE, whole.whenDone())
                    .start(
                        (part, whenDone) -> sender.send(part.shard(), whole.part(READ, whenDone))));
  }

  private void answer(int shard, int bytes) {
    Result found = new Result.Found(Bytes.wrap(new byte[bytes]), Revision.NONE, Optional.empty());
    while (shards.get(shard).poll() instanceof Submission part) {
      part.complete(
          new Outcome.Done(new Result.Many(List.of(found)), new Assurance.Linearizable()));
    }
  }

  @Test
  void partsThatWaitForASilentShardStayWithinTheLimitAndAllReadsSucceed() {
    for (int i = 0; i < 10; i++) {
      read();
    }
    answer(0, VALUE);
    assertThat(memory.used()).isBetween(2L * VALUE, memory.limit());

    answer(1, 1);
    assertThat(outcomes).hasSize(2);
    while (tasks.poll() instanceof Runnable repeat) {
      repeat.run();
      assertThat(shards.getFirst()).extracting(Submission::pacing).containsExactly(Pacing.EXEMPT);
      answer(0, VALUE);
      answer(1, 1);
    }
    assertThat(outcomes).hasSize(10).hasOnlyElementsOfType(Outcome.Done.class);
    assertThat(memory.used()).isZero();
  }

  @Test
  void readWithADroppedPartIsNotRepeatedIfAnotherShardHasFailed() {
    read();
    answer(0, 10 * VALUE);
    Outcome failure = new Outcome.Refused(new Refusal.Unavailable("no leader"));
    shards.getLast().remove().complete(failure);

    assertThat(outcomes).containsExactly(failure);
    assertThat(tasks).isEmpty();
    assertThat(memory.used()).isZero();
  }

  @Test
  void hugeReadIsBusyDuringALoan() {
    memory.account().countLoan(() -> 0, () -> 1);
    read();
    shards.forEach(it -> it.remove().refuse(Allowance.refusal(8 << 20, ClientMemory.SMALL)));

    assertThat(outcomes).containsExactly(new Outcome.Refused(MemoryAccount.LENT));
    assertThat(memory.used()).isZero();
  }

  @Test
  void readWithPartsAboveTheirAllowanceIsRepeatedUnderOneReservation() {
    read();
    for (Queue<Submission> shard : shards) {
      assertThat(shard).extracting(Submission::pacing).containsExactly(Pacing.SPLIT);
      shard.remove().refuse(Allowance.refusal(VALUE, ClientMemory.SMALL));
    }
    assertThat(memory.used()).isEqualTo(2L * VALUE);

    tasks.remove().run();
    answer(0, VALUE);
    answer(1, VALUE);
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Done.class);
    assertThat(memory.used()).isZero();
  }

  @Test
  void smallPartsAreNotCounted() {
    read();
    answer(0, 1000);
    assertThat(memory.used()).isZero();
  }
}
