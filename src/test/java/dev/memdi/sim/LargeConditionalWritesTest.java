package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The first node coordinates the conditional writes of the only partition, and pays for them. */
class LargeConditionalWritesTest {
  private final SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND);
  private final SimNode first = cluster.world().nodes().getFirst();
  private final MemoryAccount account = MemoryAccount.of(first.system());

  @BeforeEach
  void start() {
    cluster.world().run(Duration.ofSeconds(5));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Operation create(String key, int length) {
    return new Operation.Set(
        Key.utf8(key), Bytes.wrap(new byte[length]), Expiry.NEVER, Condition.ABSENT);
  }

  @Test
  void largeWriteWaitsForItsTurnAndFreesItsMemory() {
    Reservation others = Accounts.fill(account, Use.CONDITIONS);
    assertThat(cluster.ask(first, create("small", 100), Ack.QUORUM))
        .isInstanceOf(Outcome.Done.class);
    List<Outcome> outcomes = new ArrayList<>();

    cluster.submit(first, create("large", 100_000), Ack.QUORUM, outcomes::add);
    cluster.world().run(Duration.ofMillis(500));
    assertThat(outcomes).isEmpty();

    others.close();
    cluster.world().run(Duration.ofSeconds(1));
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Done.class);
    assertThat(others.child().used()).isZero();
  }

  @Test
  void writeWhoseCopiesCanNeverFitIsRefusedAndLaterOnesRun() {
    account.countData(() -> account.rules().total());

    assertThat(cluster.ask(first, create("large", 3 << 20), Ack.QUORUM))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal().message()).contains("raise the heap"));
    assertThat(cluster.ask(first, create("large", 100_000), Ack.QUORUM))
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void fullNodeReadsAndDeletesALargeValue() {
    Key key = Key.utf8("large");
    cluster.sendBy((message, send) -> {
      if (message.sizeEstimate() < 100_000) { // the simulated network has no fragments
        send.run();
      }
    });
    assertThat(cluster.ask(first, Operation.Set.of(key, Bytes.wrap(new byte[3 << 20])), Ack.ONE))
        .isInstanceOf(Outcome.Done.class);
    account.countData(() -> account.rules().total());
    List<Outcome> outcomes = new ArrayList<>();

    Operation contains = new Operation.Contains(key);
    cluster.submit(
        first,
        new Request(contains, Ack.ONE, Consistency.LINEARIZABLE, Duration.ofSeconds(2)),
        outcomes::add);
    cluster.world().run(Duration.ofSeconds(2));

    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Done.class);
    assertThat(cluster.ask(first, new Operation.Delete(key, Condition.PRESENT), Ack.ONE))
        .isInstanceOf(Outcome.Done.class);
  }
}
