package dev.memdi.sim;

import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.sim.engine.FaultPlan;
import java.time.Duration;

/**
 * A simulated run of the replicas of a partition.
 *
 * @param nodes the first three form the cluster, and the others join
 * @param copies how many nodes have a replica; they change all the time, unless all have one
 * @param trouble how long there are requests and faults
 * @param pause the longest time from one request of a client to the next
 * @param checksEachStep false to check only effects that users see, at the end
 * @param disks where the replicas keep their data
 * @param collections whether clients change a hash as well
 */
record LeaderlessRun(
    long seed,
    int nodes,
    int copies,
    LeaderlessRules rules,
    Duration trouble,
    Duration pause,
    boolean checksEachStep,
    LeaderlessDisks disks,
    boolean collections) {
  /** The simulated network has small frames. */
  static final LeaderlessRules SMALL_FRAMES =
      new LeaderlessRules() {
        @Override
        public long sentWhole(long bytes) {
          return 100_000;
        }
      };

  /** Version vectors are compressed as soon as one process has ended. */
  static class CompressedVectors implements LeaderlessRules {
    @Override
    public int compressesFrom(int writers) {
      return 1;
    }
  }

  static LeaderlessRun of(long seed) {
    return new LeaderlessRun(
        seed,
        3,
        LeaderlessKeyspace.EVERYWHERE,
        new CompressedVectors(),
        Duration.ofSeconds(20),
        Duration.ofMillis(100),
        true,
        LeaderlessDisks.NONE,
        false);
  }

  LeaderlessRun nodes(int other) {
    return new LeaderlessRun(
        seed, other, copies, rules, trouble, pause, checksEachStep, disks, collections);
  }

  LeaderlessRun copies(int other) {
    return new LeaderlessRun(
        seed, nodes, other, rules, trouble, pause, checksEachStep, disks, collections);
  }

  boolean hasAssignment() {
    return copies != LeaderlessKeyspace.EVERYWHERE;
  }

  LeaderlessRun rules(LeaderlessRules other) {
    return new LeaderlessRun(
        seed, nodes, copies, other, trouble, pause, checksEachStep, disks, collections);
  }

  LeaderlessRun lasting(Duration length, Duration betweenRequests) {
    return new LeaderlessRun(
        seed, nodes, copies, rules, length, betweenRequests, checksEachStep, disks, collections);
  }

  LeaderlessRun on(LeaderlessDisks other) {
    return new LeaderlessRun(
        seed, nodes, copies, rules, trouble, pause, checksEachStep, other, collections);
  }

  LeaderlessRun withCollections() {
    return new LeaderlessRun(
        seed, nodes, copies, rules, trouble, pause, checksEachStep, disks, true);
  }

  LeaderlessRun checkedAtItsEnd() {
    return new LeaderlessRun(seed, nodes, copies, rules, trouble, pause, false, disks, collections);
  }

  /** The longer the run, the longer the faults and the time between them. */
  FaultPlan faults(Duration longest) {
    Duration gap = Duration.ofSeconds(1).plus(trouble.dividedBy(600));
    return FaultPlan.of(trouble)
        .gaps(Duration.ofMillis(50), gap)
        .lasting(Duration.ofMillis(10), longest);
  }
}
