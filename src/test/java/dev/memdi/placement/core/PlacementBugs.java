package dev.memdi.placement.core;

import dev.memdi.placement.core.Obstacle.Cause;
import java.util.List;

/** Bugs that balancers of other products really had, each as rules broken. */
final class PlacementBugs {
  static final PlacementBug COUNTS_NO_MOVES =
      PlacementBug.of(
          "does not count moves under way",
          new PlacementRules() {
            @Override
            public List<String> holders(ShardAssignment assigned, List<String> voters) {
              return voters;
            }

            @Override
            public boolean mayReceive(int receiving) {
              return true;
            }

            @Override
            public boolean maySend(int sending) {
              return true;
            }
          });

  static final PlacementBug SWAPS_FULL_AND_EMPTY =
      PlacementBug.of(
          "moves a replica although the receiver is the fuller one then",
          new PlacementRules() {
            @Override
            public boolean isGain(double giver, double receiver, double mean) {
              return true;
            }
          });

  static final PlacementBug KNOWS_ONLY_PERCENT =
      PlacementBug.of(
          "compares in percent where there is next to nothing",
          new PlacementRules() {
            @Override
            public long minGap() {
              return 0;
            }
          });

  static final PlacementBug GIVES_UP_DEAD_REPLICAS =
      PlacementBug.of(
          "takes out dead voters one by one until the last decides alone",
          new PlacementRules() {
            @Override
            public boolean staysAssignedWithoutSuccessor() {
              return false;
            }
          });

  static final PlacementBug PLANS_BLIND =
      PlacementBug.of(
          "plans with half of the reports after it has started",
          new PlacementRules() {
            @Override
            public boolean hasHeardEnough(int reports, boolean isSilent) {
              return true;
            }

            @Override
            public boolean mayBalance(int unreportedShards) {
              return true;
            }
          });

  static final PlacementBug TAKES_RETURNED_FOR_EMPTY =
      PlacementBug.of(
          "takes a node that returns for empty",
          new PlacementRules() {
            @Override
            public Space occupied(Space assignedSpace, Space reported, Space arriving) {
              return assignedSpace;
            }
          });

  static final PlacementBug REMOVES_FIRST =
      new PlacementBug(
          "lets the giver go before the new replica counts",
          PlacementRules.SOUND,
          true,
          false,
          true);

  static final PlacementBug OBEYS_THE_DEPOSED =
      new PlacementBug(
          "carries out what a deposed balancer decided", PlacementRules.SOUND, false, true, true);

  static final PlacementBug KEEPS_OLD_LEARNERS =
      new PlacementBug(
          "forgets the learner of a move that a second command replaced",
          PlacementRules.SOUND,
          true,
          true,
          false);

  static final PlacementBug KNOWS_NO_PANIC =
      PlacementBug.of(
          "fills the other nodes when a zone dies",
          new PlacementRules() {
            @Override
            public boolean isPanic(int silent, int nodes) {
              return false;
            }
          });

  static final PlacementBug FILLS_TO_THE_BRIM =
      PlacementBug.of(
          "moves replicas to nodes without room for them",
          new PlacementRules() {
            @Override
            public double fullestReceiver() {
              return 10;
            }
          });

  static final PlacementBug SAYS_NOTHING =
      PlacementBug.of(
          "says nothing of a drain that can't end",
          new PlacementRules() {
            @Override
            public List<Obstacle> reported(int shard, String node, Cause cause) {
              return List.of();
            }
          });

  static final PlacementBug FORGETS_ZONES =
      PlacementBug.of(
          "leaves replicas together in one zone",
          new PlacementRules() {
            @Override
            public int gainOfZones(int besideGiver, int besideReceiver) {
              return 0;
            }
          });

  static final PlacementBug PREFERS_THE_DEAD =
      PlacementBug.of(
          "hands leadership to dead nodes",
          new PlacementRules() {
            @Override
            public boolean mayLead(boolean answers) {
              return true;
            }
          });

  static final PlacementBug LETS_GO_AT_ONCE =
      PlacementBug.of(
          "removes a node before its replicas are elsewhere",
          new PlacementRules() {
            @Override
            public boolean mayLetGo(boolean hasNoOtherPlace) {
              return true;
            }
          });

  static final PlacementBug NEVER_LETS_GO =
      PlacementBug.of(
          "keeps a node for ever whose replicas have no other place",
          new PlacementRules() {
            @Override
            public boolean mayLetGo(boolean hasNoOtherPlace) {
              return false;
            }
          });

  private PlacementBugs() {}

  static List<PlacementBug> all() {
    return List.of(
        COUNTS_NO_MOVES,
        SWAPS_FULL_AND_EMPTY,
        KNOWS_ONLY_PERCENT,
        GIVES_UP_DEAD_REPLICAS,
        PLANS_BLIND,
        TAKES_RETURNED_FOR_EMPTY,
        REMOVES_FIRST,
        OBEYS_THE_DEPOSED,
        KEEPS_OLD_LEARNERS,
        KNOWS_NO_PANIC,
        FILLS_TO_THE_BRIM,
        SAYS_NOTHING,
        FORGETS_ZONES,
        PREFERS_THE_DEAD,
        LETS_GO_AT_ONCE,
        NEVER_LETS_GO);
  }
}
