package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.transport.ProbeConnection.Event;
import dev.memdi.cluster.transport.ProbeConnection.Failure;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BootstrapTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 2);
  private static final Address C = new Address("c", 3);
  private static final Event THERE = new Event.Opened();
  private static final Event REFUSED = new Event.Failed(Failure.REFUSED);
  private static final Event UNREACHED = new Event.Failed(Failure.UNREACHED);
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Duration SOON = Duration.ofSeconds(1);
  private static final Duration LATE = Duration.ofHours(1);

  private static List<Address> ask(int expect, Event b, Event c, Duration waited) {
    return new Bootstrap(A, List.of(A, B, C), expect, PATIENCE)
        .ask(Map.of(B, b, C, c), Set.of(), waited);
  }

  @Test
  void asksEachSeedThatIsThere() {
    assertThat(ask(3, THERE, THERE, SOON)).containsExactly(A, B, C);
    assertThat(ask(3, THERE, REFUSED, SOON)).containsExactly(A, B);
  }

  @Test
  void hasNobodyToAskWhenNoOtherProcessIsThere() {
    assertThat(ask(3, REFUSED, REFUSED, SOON)).containsExactly(A);
  }

  @ParameterizedTest
  @EnumSource(
      value = Failure.class,
      names = {"UNRESOLVED", "UNREACHED"})
  void startsNoClusterWhileMostSeedsCannotBeReached(Failure failure) {
    Event unknown = new Event.Failed(failure);

    assertThat(ask(3, unknown, unknown, SOON)).containsExactly(B, C);
    assertThat(ask(3, unknown, unknown, LATE)).containsExactly(B, C);
  }

  @Test
  void waitsForASeedThatCannotBeReachedOnlyForAWhileIfMostSeedsCan() {
    assertThat(ask(3, THERE, UNREACHED, SOON)).containsExactly(A, B, C);
    assertThat(ask(3, THERE, UNREACHED, LATE)).containsExactly(A, B);
    assertThat(ask(3, REFUSED, UNREACHED, SOON)).containsExactly(A, C);
    assertThat(ask(3, REFUSED, UNREACHED, LATE)).containsExactly(A);
  }

  /** One of them may be no memdi at all. */
  @Test
  void asksInTurnsAfterAWhileSoThatASilentSeedDoesNotCount() {
    assertThat(ask(3, THERE, THERE, PATIENCE.plus(SOON))).hasSize(2).contains(A);
    assertThat(
            IntStream.range(20, 60)
                .mapToObj(seconds -> ask(3, THERE, THERE, Duration.ofSeconds(seconds)))
                .collect(Collectors.toSet()))
        .containsExactlyInAnyOrder(List.of(A, B), List.of(A, C));
  }

  /** It may take long until that cluster lets this node in. */
  @Test
  void startsNoClusterWhileASeedIsInOne() {
    Bootstrap first = new Bootstrap(A, List.of(A, B, C), 3, PATIENCE);

    assertThat(first.ask(Map.of(B, THERE, C, THERE), Set.of(C), SOON)).containsExactly(A, B, C);
    assertThat(first.ask(Map.of(B, THERE, C, THERE), Set.of(C), LATE)).containsExactly(B, C);
  }

  /** Half of the seeds is enough: with two, one of which is lost for good, the other starts one. */
  @Test
  void firstOfTwoSeedsStartsAloneAfterAWhile() {
    Bootstrap first = new Bootstrap(A, List.of(A, B), 3, PATIENCE);

    assertThat(first.ask(Map.of(B, UNREACHED), Set.of(), SOON)).containsExactly(A, B);
    assertThat(first.ask(Map.of(B, UNREACHED), Set.of(), LATE)).containsExactly(A);
  }

  @Test
  void startsAloneAfterAWhileIfOneNodeIsEnoughToServe() {
    assertThat(ask(1, UNREACHED, UNREACHED, SOON)).containsExactly(A, B, C);
    assertThat(ask(1, UNREACHED, UNREACHED, LATE)).containsExactly(A);
  }
}
