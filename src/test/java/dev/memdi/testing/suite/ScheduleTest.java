package dev.memdi.testing.suite;

import static dev.memdi.testing.suite.TestClass.Kind.NODES;
import static dev.memdi.testing.suite.TestClass.Kind.PROCESSES;
import static dev.memdi.testing.suite.TestClass.Kind.VIRTUAL_TIME;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.suite.TestClass.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  private final TestClass a = new TestClass("a", NODES, false, Set.of());
  private final TestClass b = new TestClass("b", NODES, false, Set.of());
  private final TestClass alone = new TestClass("alone", PROCESSES, true, Set.of());
  private final TestClass simulation = new TestClass("simulation", VIRTUAL_TIME, false, Set.of());

  @Test
  void isolatedClassSharesTheMachineOnlyWithSimulations() throws Exception {
    Schedule schedule = new Schedule(List.of(a, b, alone, simulation));
    assertThat(schedule.take(List.of(NODES, PROCESSES))).contains(a);
    var isolated = blockedIn(schedule, PROCESSES);
    assertThat(schedule.take(List.of(VIRTUAL_TIME))).contains(simulation);

    schedule.finish(a);
    assertThat(isolated.get()).contains(alone);
    var next = blockedIn(schedule, NODES);
    assertThat(schedule.mayStarve(simulation)).isTrue();

    schedule.finish(alone);
    assertThat(next.get()).contains(b);
    schedule.finish(b);
    assertThat(schedule.mayStarve(simulation)).isFalse();
  }

  @Test
  void soakContinuesWithTheClassesThatHaveRunLeast() {
    Map<String, Cost> costs =
        Map.of("a", new Cost(2, 1, 1, 0), "b", new Cost(1, 9, 9, 0), "alone", new Cost(1, 5, 5, 0));

    assertThat(Stream.of(a, b, alone, simulation).sorted(Suite.leastRunFirst(costs)))
        .containsExactly(simulation, alone, b, a);
  }

  private static FutureTask<Optional<TestClass>> blockedIn(Schedule schedule, Kind kind) {
    var take = new FutureTask<>(() -> schedule.take(List.of(kind)));
    Thread lane = Thread.ofPlatform().daemon().start(take);
    Await.that("the lane waits", () -> take.isDone() || lane.getState() == Thread.State.WAITING);
    assertThat(take).isNotDone();
    return take;
  }
}
