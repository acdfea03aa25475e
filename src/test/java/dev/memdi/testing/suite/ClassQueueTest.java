package dev.memdi.testing.suite;

import static dev.memdi.testing.suite.TestClass.Kind.NODES;
import static dev.memdi.testing.suite.TestClass.Kind.PROCESSES;
import static dev.memdi.testing.suite.TestClass.Kind.VIRTUAL_TIME;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClassQueueTest {
  private final TestClass a = new TestClass("a", NODES, Set.of());
  private final TestClass b = new TestClass("b", NODES, Set.of());
  private final TestClass process = new TestClass("process", PROCESSES, Set.of());
  private final TestClass simulation = new TestClass("simulation", VIRTUAL_TIME, Set.of());

  @Test
  void laneTakesItsPreferredKindFirstAndEachClassOnce() {
    ClassQueue queue = new ClassQueue(List.of(a, b, simulation, process), _ -> 0);

    for (TestClass expected : List.of(process, a, b)) {
      assertThat(queue.take(Lane.of(PROCESSES, NODES))).contains(expected);
    }
    assertThat(queue.take(Lane.of(PROCESSES, NODES))).isEmpty();
  }

  @Test
  void thirdLaneInRealTimeTakesOnlyClassesThatMostlyWait() {
    Map<String, Cost> costs =
        Map.of(
            "a", new Cost(1, 9, 8, 0), "b", new Cost(1, 9, 1, 0), "process", new Cost(1, 9, 1, 3));
    Lane third = Lane.forTwoCores(costs).get(2);
    ClassQueue queue = new ClassQueue(List.of(process, a, b, simulation), _ -> 0);

    assertThat(queue.take(third)).contains(b);
    assertThat(queue.take(third)).isEmpty();
  }

  @Test
  void simulationMayStarveOnlyWhileAClassInRealTimeRuns() {
    ClassQueue queue = new ClassQueue(List.of(a, simulation), _ -> 0);
    assertThat(queue.take(Lane.of(VIRTUAL_TIME))).contains(simulation);
    assertThat(queue.take(Lane.of(NODES))).contains(a);
    assertThat(queue.mayStarve(simulation)).isTrue();
    assertThat(queue.mayStarve(a)).isFalse();

    queue.finish(a);
    assertThat(queue.mayStarve(simulation)).isFalse();
  }

  @Test
  void soakContinuesWithTheLeastRunClassesOfAnyKind() {
    Map<String, Cost> costs =
        Map.of(
            "a", new Cost(1, 9, 9, 0), "b", new Cost(1, 5, 5, 0), "process", new Cost(2, 1, 1, 0));
    ClassQueue queue = Suite.leastRunFirst(List.of(a, b, process), costs);

    for (TestClass expected : List.of(b, a, process)) {
      assertThat(queue.take(Lane.of(PROCESSES, NODES))).contains(expected);
    }
  }
}
