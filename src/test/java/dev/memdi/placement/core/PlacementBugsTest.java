package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The test of the checks: each event passes without a bug, and each bug is caught by the check that
 * is there for it.
 */
class PlacementBugsTest {
  private static final int MAX_SEEDS = 100;

  private record Caught(PlacementBug bug, ArrangedPlacement event, PlacementCheck by) {
    @Override
    public String toString() {
      return "the balancer " + bug;
    }
  }

  static List<Caught> bugs() {
    return Stream.concat(bugsOfMoves().stream(), bugsOfFailuresAndLeaders().stream()).toList();
  }

  private static List<Caught> bugsOfMoves() {
    return List.of(
        new Caught(
            PlacementBugs.COUNTS_NO_MOVES,
            ArrangedPlacement.A_FOURTH_NODE_JOINS,
            PlacementCheck.EACH_RUN_COMES_TO_REST),
        new Caught(
            PlacementBugs.SWAPS_FULL_AND_EMPTY,
            ArrangedPlacement.A_FOURTH_NODE_JOINS,
            PlacementCheck.EACH_RUN_COMES_TO_REST),
        new Caught(
            PlacementBugs.KNOWS_ONLY_PERCENT,
            ArrangedPlacement.THERE_IS_NEXT_TO_NO_DATA,
            PlacementCheck.WHAT_IS_AT_REST_STAYS_AT_REST),
        new Caught(
            PlacementBugs.GIVES_UP_DEAD_REPLICAS,
            ArrangedPlacement.ONE_OF_THREE_NODES_DIES,
            PlacementCheck.A_SHARD_KEEPS_ALL_ITS_ASSIGNED_NODES),
        new Caught(
            PlacementBugs.PLANS_BLIND,
            ArrangedPlacement.THE_BALANCER_CHANGES_WHILE_REPORTS_ARE_LATE,
            PlacementCheck.WHAT_IS_AT_REST_STAYS_AT_REST),
        new Caught(
            PlacementBugs.TAKES_RETURNED_FOR_EMPTY,
            ArrangedPlacement.A_REPLACED_NODE_RETURNS_WITH_ITS_OLD_DATA,
            PlacementCheck.NO_MOVE_OVERFILLS_A_NODE),
        new Caught(
            PlacementBugs.REMOVES_FIRST,
            ArrangedPlacement.A_FOURTH_NODE_JOINS,
            PlacementCheck.A_MOVE_NEVER_COSTS_A_LIVING_REPLICA),
        new Caught(
            PlacementBugs.OBEYS_THE_DEPOSED,
            ArrangedPlacement.A_DEPOSED_BALANCER_REPEATS_ITS_LAST_CHANGE,
            PlacementCheck.EACH_RUN_COMES_TO_REST),
        new Caught(
            PlacementBugs.KEEPS_OLD_LEARNERS,
            ArrangedPlacement.A_SECOND_COMMAND_REPLACES_A_MOVE,
            PlacementCheck.EACH_MOVE_ENDS));
  }

  private static List<Caught> bugsOfFailuresAndLeaders() {
    return List.of(
        new Caught(
            PlacementBugs.KNOWS_NO_PANIC,
            ArrangedPlacement.A_ZONE_DIES,
            PlacementCheck.NOTHING_MOVES_WHILE_A_ZONE_IS_DOWN),
        new Caught(
            PlacementBugs.FILLS_TO_THE_BRIM,
            ArrangedPlacement.ONE_OF_FIVE_FULL_NODES_DIES,
            PlacementCheck.NO_MOVE_OVERFILLS_A_NODE),
        new Caught(
            PlacementBugs.SAYS_NOTHING,
            ArrangedPlacement.ONE_OF_THREE_NODES_DRAINS,
            PlacementCheck.A_DRAIN_ENDS_OR_GIVES_ITS_REASONS),
        new Caught(
            PlacementBugs.FORGETS_ZONES,
            ArrangedPlacement.REPLICAS_ARE_MOVED_INTO_ONE_ZONE,
            PlacementCheck.NO_ZONE_HAS_A_MAJORITY_AT_REST),
        new Caught(
            PlacementBugs.PREFERS_THE_DEAD,
            ArrangedPlacement.LOAD_CHANGES_WHILE_A_NODE_IS_DOWN,
            PlacementCheck.LEADERSHIP_GOES_TO_LIVING_NODES),
        new Caught(
            PlacementBugs.LETS_GO_AT_ONCE,
            ArrangedPlacement.ONE_OF_FOUR_NODES_IS_REMOVED,
            PlacementCheck.NO_NODE_GOES_WITH_WHAT_COULD_MOVE),
        new Caught(
            PlacementBugs.NEVER_LETS_GO,
            ArrangedPlacement.ONE_OF_THREE_NODES_IS_REMOVED,
            PlacementCheck.A_REMOVED_NODE_GOES));
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  @Tag("long")
  void nothingGoesWrongWhen(ArrangedPlacement event) {
    event.run(PlacementBug.NONE);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  @Tag("long")
  void isCaught(Caught caught) {
    PlacementCheck.Failed failed =
        catchThrowableOfType(PlacementCheck.Failed.class, () -> caught.event.run(caught.bug));

    assertThat(failed).as("%s, and nothing notices", caught).isNotNull();
    assertThat(failed.check).isEqualTo(caught.by);
  }

  static List<PlacementBug> bugsOfNewBalancers() {
    return List.of(PlacementBugs.PLANS_BLIND, PlacementBugs.OBEYS_THE_DEPOSED);
  }

  /** The balancer changes in every seed, so random faults catch these without an arranged event. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("bugsOfNewBalancers")
  @Tag("long")
  void isCaughtByRandomFaults(PlacementBug bug) {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < MAX_SEEDS; seed++) {
                PlacementSimulationTest.run(seed, bug);
              }
            })
        .isInstanceOf(PlacementCheck.Failed.class);
  }

  @Test
  void everyBugIsTried() {
    assertThat(bugs()).extracting(Caught::bug).containsExactlyElementsOf(PlacementBugs.all());
  }
}
