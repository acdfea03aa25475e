package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.ExampleRequests;
import dev.memdi.edge.resp.client.ConnectionMemory;
import dev.memdi.routing.memory.StateBudget;
import org.junit.jupiter.api.Test;

class RetentionTest {
  /** Otherwise each call would add to its connection's charge, until that is refused. */
  @Test
  void noCommandIsLeftToTheDefault() {
    assertThat(ExampleRequests.all())
        .map(ExampleRequests.Example::command)
        .filteredOn(it -> !Retention.retainsNothing(it) && !Retention.isMeasured(it))
        .map(Command::name)
        .isEmpty();
  }

  @Test
  void chargeThatNothingMeasuresLastsUntilTheClose() {
    StateBudget budget = new StateBudget(() -> 1 << 20);
    ConnectionMemory memory = new ConnectionMemory(budget, () -> 0, () -> false);
    memory.charge(60_000, false, 100_000);
    memory.charge(30_000, true, 100_000);
    memory.settle();

    assertThat(memory.bytes()).isEqualTo(60_000);
    assertThatThrownBy(() -> memory.charge(60_000, false, 100_000))
        .isInstanceOf(CommandException.class);
    memory.close();
    assertThat(budget.held()).isZero();
  }
}
