package dev.memdi.routing.partition;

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
import dev.memdi.api.codec.Allowance;
import dev.memdi.edge.http.HeldRouter;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leaderless keyspace beside one that grows. */
class PacedRouterTest {
  private static final Key KEY = Key.utf8("k");

  private final ClientMemory memory = new ClientMemory(Accounts.ample(), Runnable::run);
  private final HeldRouter partitions = new HeldRouter();
  private final List<Outcome> outcomes = new ArrayList<>();

  private void submitDuringLoan(Operation operation) {
    memory.account().countLoan(() -> 0, () -> Runtime.getRuntime().maxMemory());
    Request request = new Request(operation, Ack.ONE, Consistency.ONE, Duration.ofDays(1));
    new PacedRouter(partitions, true, memory, Runnable::run, () -> false, new ManualClock())
        .submit(new Submission(request, outcomes::add));
  }

  @Test
  void hugeAnswerIsBusyDuringALoan() {
    submitDuringLoan(new Operation.Get(KEY));
    partitions.held.remove().accept(new Outcome.Refused(Allowance.refusal(15 << 20, 1)));

    assertThat(outcomes).containsExactly(new Outcome.Refused(MemoryAccount.LENT));
  }

  @Test
  void writeThatLacksOnlyTheLoanIsBusy() {
    byte[] value = new byte[(int) Math.max(5 << 20, Runtime.getRuntime().maxMemory() / 119)];
    submitDuringLoan(new Operation.Set(KEY, Bytes.wrap(value), Expiry.NEVER, Condition.ALWAYS));

    assertThat(outcomes).containsExactly(new Outcome.Refused(MemoryAccount.LENT));
  }
}
