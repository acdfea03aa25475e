package dev.memdi.routing.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Refusal;
import org.junit.jupiter.api.Test;

class BudgetsTest {
  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;

  @Test
  void requestsLeaveMemoryForTheCopiesOfTheLargest() {
    InputBudget budget = new InputBudget(64 * MIB, 16 * KIB, new WriteBudget(() -> 132 * MIB));
    InputBudget.Part large = budget.part();
    InputBudget.Part other = budget.part();
    large.holds(30 * MIB);
    assertThat(large.isTooMuch()).as("a lone one").isFalse();

    large.holds(16 * MIB);
    other.holds(16 * MIB);
    assertThat(other.isTooMuch()).isFalse();
    InputBudget.Part third = budget.part();
    third.holds(5 * MIB);
    assertThat(third.isTooMuch()).isTrue();

    large.holds(4 * MIB);
    other.holds(4 * MIB);
    assertThat(third.isTooMuch()).isFalse();
  }

  @Test
  void longPipelinesNeedNoMemoryForCopies() {
    InputBudget budget = new InputBudget(64 * MIB, 16 * KIB, new WriteBudget(() -> 74 * MIB));
    InputBudget.Part first = budget.part();
    first.holds(30 * MIB, MIB);
    budget.part().holds(30 * MIB, MIB);

    assertThat(first.isTooMuch()).isFalse();
  }

  @Test
  void largeRequestsLeaveMemoryForTheWritesInFlight() {
    WriteBudget writes = new WriteBudget(() -> 100 * MIB);
    InputBudget budget = new InputBudget(64 * MIB, 16 * KIB, writes);
    InputBudget.Part large = budget.part();
    InputBudget.Part pipeline = budget.part();
    large.holds(30 * MIB);
    pipeline.holds(MIB);
    assertThat(large.isTooMuch()).isFalse();

    assertThat(writes.tryAcquire(16 * MIB)).isTrue();
    assertThat(large.isTooMuch()).isTrue();
    assertThat(pipeline.isTooMuch()).isFalse();
  }

  @Test
  void writesOfAllShardsShareTheMemory() {
    WriteBudget budget = new WriteBudget(() -> 100 * MIB);
    assertThat(budget.tryAcquire(30 * MIB)).as("a lone one").isTrue();
    budget.release(30 * MIB);

    assertThat(budget.tryAcquire(16 * MIB)).isTrue();
    assertThat(budget.tryAcquire(16 * MIB)).isFalse();
    assertThat(budget.tryAcquire(MIB)).isTrue();

    budget.release(16 * MIB);
    assertThat(budget.tryAcquire(16 * MIB)).isTrue();
  }

  @Test
  void fullStateBudgetRefusesOnlyLargeStatesOfOthers() {
    StateBudget budget = new StateBudget(() -> MIB);
    StateBudget.Part heavy = budget.part();
    StateBudget.Part other = budget.part();
    heavy.holds(2 * MIB, false);

    assertThat(heavy.refuse(3 * MIB, false, 4 * MIB)).isEmpty();
    assertThat(heavy.refuse(5 * MIB, false, 4 * MIB)).containsInstanceOf(Refusal.TooLarge.class);
    assertThat(other.refuse(15 * KIB, false, 4 * MIB)).isEmpty();
    assertThat(other.refuse(17 * KIB, false, 4 * MIB)).containsInstanceOf(Refusal.Busy.class);
    assertThat(other.refuse(17 * KIB, true, 4 * MIB)).as("a budget of its own").isEmpty();

    heavy.holds(0, false);
    assertThat(budget.held()).isZero();
  }

  @Test
  void anonymousClientsTakeNoMemoryOfUsers() {
    StateBudget budget = new StateBudget(() -> 64 * KIB);
    StateBudget.Part first = budget.part();
    StateBudget.Part second = budget.part();
    assertThat(first.refuse(33 * KIB, true, MIB)).isPresent();
    first.holds(30 * KIB, true);

    assertThat(second.refuse(KIB, true, MIB)).isEmpty();
    assertThat(second.refuse(3 * KIB, true, MIB)).isPresent();
    assertThat(second.refuse(60 * KIB, false, MIB)).isEmpty();

    first.holds(30 * KIB, false);
    assertThat(second.refuse(3 * KIB, true, MIB)).as("after its authentication").isEmpty();
  }
}
