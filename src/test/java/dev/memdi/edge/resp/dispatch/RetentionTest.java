package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.ExampleRequests;
import dev.memdi.edge.resp.client.ConnectionMemory;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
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
    MemoryAccount account = Accounts.cappedAt(1 << 20);
    ConnectionMemory memory =
        new ConnectionMemory(
            account.reserve(Use.STATE), account.reserve(Use.ANONYMOUS), () -> 0, () -> false);
    memory.charge(60_000, false, 100_000);
    memory.charge(30_000, true, 100_000);
    memory.settle();

    assertThat(memory.bytes()).isEqualTo(60_000);
    assertThatThrownBy(() -> memory.charge(60_000, false, 100_000))
        .isInstanceOf(CommandException.class);
    memory.close();
    assertThat(account.child(Use.STATE).used()).isZero();
  }

  @Test
  void fullMemoryRefusesOnlyLargeStatesOfOthers() {
    MemoryAccount account = Accounts.cappedAt(1 << 20);
    ConnectionMemory heavy =
        new ConnectionMemory(
            account.reserve(Use.STATE), account.reserve(Use.ANONYMOUS), () -> 0, () -> false);
    ConnectionMemory other =
        new ConnectionMemory(
            account.reserve(Use.STATE), account.reserve(Use.ANONYMOUS), () -> 0, () -> false);
    heavy.charge(2 << 20, false, 4 << 20);
    heavy.charge(1 << 20, false, 4 << 20);

    other.charge(15 << 10, false, 4 << 20);
    assertThatThrownBy(() -> other.charge(2 << 10, false, 4 << 20)).hasMessageStartingWith("BUSY");
    assertThat(account.child(Use.STATE).refusals()).isEqualTo(1);
  }

  @Test
  void anonymousClientsTakeNoMemoryOfUsers() {
    MemoryAccount account = Accounts.cappedAt(64 << 10);
    ConnectionMemory first =
        new ConnectionMemory(
            account.reserve(Use.STATE), account.reserve(Use.ANONYMOUS), () -> 0, () -> true);
    ConnectionMemory second =
        new ConnectionMemory(
            account.reserve(Use.STATE), account.reserve(Use.ANONYMOUS), () -> 0, () -> true);
    assertThatThrownBy(() -> first.charge(33 << 10, false, 1 << 20))
        .hasMessageContaining("anonymous");
    first.charge(30 << 10, false, 1 << 20);

    second.charge(1 << 10, false, 1 << 20);
    assertThatThrownBy(() -> second.charge(2 << 10, false, 1 << 20)).hasMessageStartingWith("BUSY");
    assertThat(account.child(Use.STATE).used()).isZero();
  }
}
