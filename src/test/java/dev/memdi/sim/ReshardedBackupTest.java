package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.generation.GenerationSnapshots;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.SimNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Backups, restores and the archiver, while the shards of their keyspace are replaced. */
class ReshardedBackupTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofShards(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String DROPS_SOON = "memdi.resharding.drop-after = 2s";

  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void backupThatStartsInAnyPhaseIsOfOneGenerationAndOutlastsTheDrop(Phase phase) {
    try (ReshardingRun run =
        new ReshardingRun(
            Seeds.any(1, 1).findFirst().orElseThrow(),
            SCENARIO.onDisk().with(Scenario.Tables.IN_ENGINE),
            DROPS_SOON)) {
      Bank bank = new Bank(run);
      bank.play(_ -> {});
      run.reshard(3);
      run.runTo(phase);

      Consumer<Map<Key, Long>> check = bank.checkFromNow();
      CompletableFuture<GenerationSnapshots> opened = new CompletableFuture<>();
      GenerationSnapshots.open(
          bank.anyLife().routers().byDefault(),
          TIMEOUT,
          opened::complete,
          why -> run.world.fail(new AssertionError(why)));
      run.await("the snapshots", opened::isDone);
      run.runTo(Phase.RECORDED);
      run.runMillis(6_000);

      GenerationSnapshots snapshots = opened.resultNow();
      assertThat(snapshots.copies()).hasSize(snapshots.keyspace().shards());
      assertThat(run.reshardings.inCatalog().listed())
          .contains(ShardGeneration.of(snapshots.keyspace()));
      bank.read(new ArrayDeque<>(snapshots.copies()), new TreeMap<>(), check);
      run.await("the backup ends", () -> bank.checked == 1);
      run.runTo(Phase.DROPPED);
    }
  }

  @Test
  void nodeThatHasMissedTheSwitchCopiesNoRetiredShard() {
    try (ReshardingRun run = new ReshardingRun(1, SCENARIO)) {
      switchUnnoticed(run);
      Router router = run.anyNode().routers().byDefault();
      assertThat(router.shards()).isEqualTo(2);

      CompletableFuture<ShardCopy.Opening> opening = new CompletableFuture<>();
      router.copy(1, opening::complete);
      run.await("the answer", opening::isDone);

      assertThat(opening.resultNow())
          .isEqualTo(new ShardCopy.Opening.Refused(Retirement.refusal(run.reshardings.live())));
      assertThat(router.shards()).isEqualTo(3);
    }
  }

  private static void switchUnnoticed(ReshardingRun run) {
    run.reshard(3);
    run.runTo(Phase.LOCKED);
    var _ = run.pauseDrivers();
    run.runTo(Phase.RETIRED);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void revisionsThatARestoreRaisesInAnyPhaseStayRaised(Phase phase) {
    try (ReshardingRun run = new ReshardingRun(1, SCENARIO, DROPS_SOON)) {
      var _ = run.call("SET before 1");
      run.reshard(3);
      run.runTo(phase);
      Revision floor = new Revision(Revision.HIGHEST_FLOOR.index() / 2);
      Router pinned = run.anyNode().routers().byDefault().pinned();
      List<Optional<Refusal>> answers = new ArrayList<>();

      IntStream.range(0, pinned.shards())
          .forEach(shard -> pinned.raise(shard, floor, TIMEOUT, answers::add));
      run.await("the answers", () -> answers.size() == pinned.shards());
      run.runTo(Phase.RECORDED);

      assertThat(answers).containsOnly(Optional.empty());
      for (int i = 0; i < 12; i++) {
        Key key = Key.utf8("restored" + i);
        var _ = run.call(Operation.Set.of(key, Bytes.EMPTY));
        assertThat(((Result.Found) run.call(new Operation.Get(key))).revision())
            .isGreaterThan(floor);
      }
    }
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void pointsOfBothGenerationsRestoreWhenAllIsKilledInAnyPhase(Phase phase) throws IOException {
    long seed = Seeds.any(1, 1).findFirst().orElseThrow();
    int target = (seed + phase.ordinal()) % 2 == 0 ? 1 : 3;
    try (ReshardingRun run = new ReshardingRun(seed, SCENARIO.onDisk(), DROPS_SOON)) {
      ArchiveRun archive = new ArchiveRun(run);
      archive.play();
      SimArchiver first = archive.startArchiver();
      archive.awaitCover(first);
      run.reshard(target);
      run.runTo(phase);

      first.kill();
      run.world.nodes().forEach(SimNode::kill);
      assertThat(archive.check()).isPositive();
      run.world.nodes().forEach(run.cluster::start);
      SimArchiver second = archive.startArchiver();
      run.runTo(Phase.RECORDED);
      archive.awaitCover(second);
      var _ = run.call("SET #after 1");
      archive.awaitCover(second);

      assertThat(archive.check()).isGreaterThan(2);
      assertThat(shardsOfPoints(archive)).containsExactly(2, target);
    }
  }

  /** The logs of retired shards are complete and idle, so the archive would seem up to date. */
  @Test
  @Tag("long")
  void archiverFindsTheNewShardsAtANodeThatHasMissedTheSwitch() throws IOException {
    archiveAtAStaleNode(ArchiveRules.SOUND);
  }

  @Tag("long")
  @Test
  void archiverThatTakesARetirementForNoWriteIsNoticed() {
    ArchiveRules bent =
        new ArchiveRules() {
          @Override
          public boolean retirementNeedsPoint() {
            return false;
          }
        };
    assertThatThrownBy(() -> archiveAtAStaleNode(bent))
        .hasMessageContaining("the shards of the points");
  }

  private static void archiveAtAStaleNode(ArchiveRules rules) throws IOException {
    try (ReshardingRun run = new ReshardingRun(1, SCENARIO)) {
      ArchiveRun archive = new ArchiveRun(run);
      archive.rules = rules;
      archive.onlyAt = Optional.of(run.nodeOtherThan(run.anyNode()));
      SimArchiver archiver = archive.startArchiver();
      archive.awaitCover(archiver);
      switchUnnoticed(run);

      var _ = run.call(new Operation.Get(Key.utf8("after"))); // so the write reaches no old log
      var _ = run.call("SET after 1");
      archive.awaitCover(archiver);

      assertThat(shardsOfPoints(archive)).as("the shards of the points").containsExactly(2, 3);
      assertThat(archive.check()).isGreaterThan(1);
    }
  }

  private static List<Integer> shardsOfPoints(ArchiveRun archive) {
    return archive.points().stream()
        .map(point -> point.state().cursor().shards())
        .distinct()
        .toList();
  }
}
