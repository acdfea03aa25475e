package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.command.Popped;
import dev.memdi.recovery.salvage.SalvageRules;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.WithheldMessages;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All nodes lose power during a resharding, and their disks are salvaged. */
class ReshardedSalvageTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofShards(2).onDisk();
  private static final String LACKS = "the keys from before the resharding";

  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void anyMajorityHasEveryAcknowledgedWrite(Phase phase) {
    for (long seed : Seeds.any(2, 4).toArray()) {
      boolean merges = seed % 2 == 0;
      Scenario scenario =
          (seed + phase.ordinal()) % 2 == 0 ? SCENARIO : SCENARIO.with(Scenario.Tables.IN_ENGINE);
      try (Disaster disaster = new Disaster(seed, scenario)) {
        disaster.run.reshard(merges ? 1 : 3);
        disaster.run.runTo(phase);
        disaster.cutPower();

        List<SimNode> all = disaster.run.world.nodes();
        for (SimNode one : all) {
          disaster.assertExact(
              disaster.disks(all.stream().filter(it -> it != one).toList()), SalvageRules.SOUND);
          disaster.assertNoKeyIsMissing(disaster.disks(List.of(one)).salvage(SalvageRules.SOUND));
        }
      }
    }
  }

  @Tag("long")
  @Test
  void salvageOfShardsThatStillLoadIsNoticed() {
    try (Disaster disaster = new Disaster(1, SCENARIO)) {
      disaster.run.reshard(3);
      WithheldMessages loads = disaster.run.withhold(ReshardingMessage.Load.class);
      disaster.run.await("the first load", loads::hasAny);
      disaster.run.runMillis(500);
      disaster.cutPower();
      SimSalvage disks = disaster.disks(disaster.run.world.nodes());

      disaster.assertExact(disks, SalvageRules.SOUND);
      assertThatThrownBy(() -> disaster.assertExact(disks, takingLaterShards(true)))
          .hasMessageContaining(LACKS);
    }
  }

  @Test
  void logsDecideWhenNoNodeHasNotedTheSwitch() {
    try (Disaster disaster = new Disaster(1, SCENARIO)) {
      KeyspaceShards beforeTheCopy = disaster.run.reshardings.inCatalog();
      disaster.run.reshard(3);
      disaster.run.runTo(Phase.COMMITTED);
      var _ = disaster.run.pauseDrivers();
      disaster.awaitTransfers();
      disaster.cutPower();
      SimSalvage disks = disaster.disks(disaster.run.world.nodes());

      disaster.assertExact(disks, SalvageRules.SOUND);
      assertThatThrownBy(() -> disaster.assertExact(disks, takingLaterShards(false)))
          .hasMessageContaining("acknowledged transfers");
      assertThat(disks.withNote(beforeTheCopy).salvage(SalvageRules.SOUND).report().losses())
          .hasSize(2)
          .allMatch(loss -> loss.contains("was replaced by the shards 1024 to 1026"));
    }
  }

  private static SalvageRules takingLaterShards(boolean always) {
    return new SalvageRules() {
      @Override
      public boolean hasServed(boolean isOpenedOrNamed) {
        return always;
      }
    };
  }

  @Tag("long")
  @Test
  void survivorWithHalfLoadedShardsGivesTheOldOnesAndReportsTheLoss() {
    try (Disaster disaster = new Disaster(1, SCENARIO.ofOneShard())) {
      ReshardingRun run = disaster.run;
      run.reshard(2);
      WithheldMessages loads = run.withhold(ReshardingMessage.Load.class);
      run.await("the first load", loads::hasAny);
      run.runMillis(500);
      SimNode survivor =
          run.nodeOtherThan(run.leaderOf(0), run.leaderOf(Keyspaces.SYSTEM_SHARD)).machine();
      survivor.kill();
      loads.heal();
      run.runTo(Phase.RECORDED);
      disaster.cutPower();
      SimSalvage disk = disaster.disks(List.of(survivor)).withNote(run.reshardings.inCatalog());

      SimSalvage.Salvaged result = disk.salvage(SalvageRules.SOUND);

      disaster.assertNoKeyIsMissing(result);
      assertThat(result.report().losses())
          .singleElement()
          .asString()
          .contains("so its old shards are used");
      SalvageRules trustsAnyLog =
          new SalvageRules() {
            @Override
            public boolean requiresAllLoads() {
              return false;
            }
          };
      assertThatThrownBy(() -> disaster.assertNoKeyIsMissing(disk.salvage(trustsAnyLog)))
          .hasMessageContaining(LACKS);
      disk.withNote(run.reshardings.inCatalog().dropped(new ShardGeneration(0, 1)));
      assertThat(disk.salvage(SalvageRules.SOUND).report().losses())
          .hasSize(2)
          .allMatch(loss -> loss.contains("ends during a resharding"));
    }
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"COMMITTED", "RECORDED"})
  void unconfirmedPopOfARetiredShardIsReturnedToTheNewOne(Phase phase) {
    try (ReshardingRun run = new ReshardingRun(1, SCENARIO)) {
      var _ = run.call("RPUSH queue job");
      run.reshard(3);
      run.runTo(Phase.READY);
      var _ =
          run.call(
              new Operation.Steps(
                  List.of(),
                  List.of(Popped.withTicket(SalvageSimulationTest.call("lpop", "queue"), 7))));
      run.runTo(phase);
      run.world.nodes().forEach(SimNode::kill);

      SimSalvage.Salvaged result =
          new SimSalvage(run.cluster, run.world.nodes()).salvage(SalvageRules.SOUND);

      assertThat(result.report().found()).hasSize(3);
      assertThat(result.values().get(Key.utf8("queue")).utf8()).containsOnlyOnce("job");
      assertThat(result.report().warnings()).singleElement().asString().contains("1 popped");
    }
  }

  private static final class Disaster implements AutoCloseable {
    private static final List<Key> KEYS =
        IntStream.range(0, 20).mapToObj(number -> Key.utf8("old" + number)).toList();

    final ReshardingRun run;
    private final Bank bank;

    Disaster(long seed, Scenario scenario) {
      run = new ReshardingRun(seed, scenario, "memdi.resharding.drop-after = 2s");
      bank = new Bank(run);
      KEYS.forEach(key -> run.call(Operation.Set.of(key, Bytes.utf8("1"))));
      bank.play(_ -> {});
      awaitTransfers();
    }

    void awaitTransfers() {
      long goal = bank.transfers + 5;
      run.await("transfers", () -> bank.transfers >= goal);
    }

    void cutPower() {
      run.world.nodes().stream().filter(SimNode::alive).forEach(SimNode::kill);
    }

    SimSalvage disks(List<SimNode> machines) {
      return new SimSalvage(run.cluster, machines);
    }

    void assertNoKeyIsMissing(SimSalvage.Salvaged result) {
      assertThat(result.values().keySet()).as(LACKS).containsAll(KEYS);
    }

    void assertExact(SimSalvage disks, SalvageRules rules) {
      SimSalvage.Salvaged result = disks.salvage(rules);
      assertNoKeyIsMissing(result);
      Map<Key, Long> numbers = new TreeMap<>();
      result.values().forEach((key, value) -> Bank.addNumber(key, value, numbers));
      assertThat(numbers.get(Bank.COUNT))
          .as("acknowledged transfers")
          .isGreaterThanOrEqualTo(bank.transfers);
      bank.checkFromNow().accept(numbers);
      run.runMillis(1); // throws what that check has found
      assertThat(result.report().losses()).isEmpty();
    }

    @Override
    public void close() {
      run.close();
    }
  }
}
