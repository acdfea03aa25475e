package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.recovery.archive.ArchivePolicy;
import dev.memdi.recovery.salvage.SalvageRules;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tools that replay a log must decide each pipelined commit as its shard did. */
class PipelinedReplayTest {
  private static final Key COUNTER = Key.utf8("counter");
  private static final int SCRIPTS = 12;

  /** No snapshot replaces the entries. */
  private static final String LONG_LOGS =
      "memdi.raft.snapshot { memory-log-bytes = 1MiB, log-bytes = 1MiB, log-entries = 100000 }";

  private int acknowledged;
  private int longestPipeline;

  @Test
  void archiveAndSalvageReplayPipelinedCommits() throws IOException {
    Scenario scenario = Scenario.threeNodes().ofShards(Bank.SHARDS).onDisk();
    try (ArchiveRun run = new ArchiveRun(1, scenario, LONG_LOGS)) {
      run.policy = ArchivePolicy.of(Duration.ofMillis(400), Duration.ofDays(1)); // one base
      SimArchiver archiver = run.startArchiver();
      run.awaitCover(archiver);
      incrementInAPipeline(run);

      run.awaitCover(archiver);
      assertThat(run.check()).isGreaterThan(1);

      archiver.kill();
      run.world.nodes().forEach(SimNode::kill);
      assertThat(
              new SimSalvage(run.bank.cluster, run.world.nodes())
                  .salvage(SalvageRules.SOUND)
                  .values())
          .containsEntry(COUNTER, Bytes.utf8(Integer.toString(SCRIPTS)));
    }
  }

  private void incrementInAPipeline(ArchiveRun run) {
    run.bank.watchers.checkAlso(
        new Invariant() {
          @Override
          public void applied(int shard, String node, long index, StateMachine state) {
            longestPipeline = Math.max(longestPipeline, state.transactions().predecessors().size());
          }
        });
    Duration delay = Duration.ofMillis(15);
    run.world.network().profile(LinkProfile.LAN.withDelay(delay, delay));
    Operation script =
        TransactionClients.script("return redis.call('INCR', KEYS[1])", List.of(COUNTER), "");
    for (int i = 0; i < SCRIPTS; i++) {
      run.bank.submit(script, () -> acknowledged++);
      run.world.run(Duration.ofMillis(10));
    }
    assertThat(run.world.runUntil(() -> acknowledged == SCRIPTS, Duration.ofSeconds(5))).isTrue();
    assertThat(longestPipeline).as("the most predecessors of a commit").isPositive();
  }
}
