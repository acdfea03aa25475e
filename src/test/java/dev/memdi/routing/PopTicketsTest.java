package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PopTicketsTest {
  /** A session whose time stands still, and whose writes end at once. */
  private static final class Session implements PopReturns.Host, Clock {
    final List<Long> confirmed = new ArrayList<>();

    @Override
    public void write(Operation operation, Consumer<Outcome> whenDone) {
      PopReceipt receipt = Objects.requireNonNull(PopReceipt.of(Popped.stepsOf(operation)));
      confirmed.addAll(receipt.confirmed());
      whenDone.accept(new Outcome.Unknown("the test has taken it"));
    }

    @Override
    public void schedule(Object key, Duration delay, Runnable task) {}

    @Override
    public void settled(Popped popped, boolean isBack) {}

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public long epochMillis() {
      return 0;
    }
  }

  private final Session session = new Session();
  private final PopTickets tickets = new PopTickets(session, session);

  private void popByBusyWorker(long ticket) {
    List<Bytes> push = List.of(Bytes.utf8("lpush"), Bytes.utf8("jobs"), Bytes.utf8("job"));
    Popped popped =
        new Popped(new CommandCall(push, List.of(1), 0, 0, ticket, 0), Popped.NO_DEADLINE);
    tickets.add(popped);
    tickets.received(List.of(popped), /* mayWait= */ true);
  }

  @Test
  void stoppingNodeHoldsNoReceiptBack() {
    popByBusyWorker(1);
    assertThat(session.confirmed).isEmpty();

    tickets.confirmSent();
    popByBusyWorker(3);

    assertThat(session.confirmed).containsExactly(1L, 3L);
  }
}
