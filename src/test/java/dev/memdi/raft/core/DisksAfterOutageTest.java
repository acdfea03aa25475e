package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.CatalogLog;
import dev.memdi.cluster.discovery.StartAfterOutage;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Member;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Power fails everywhere, at any moment of a shard's life, and the network is split when the nodes
 * return. The disks are those of simulated groups, whose voters change meanwhile. Two groups never
 * both start a cluster.
 */
class DisksAfterOutageTest {
  private static final long MILLIS_OF_FAULTS = 2_000;
  private static final int MILLIS_BETWEEN_OUTAGES = 10;

  /** Wrong summaries of a node's log. */
  private enum Mistake {
    GOES_BY_THE_OLDEST_LOG {
      @Override
      CatalogLog told(CatalogLog log) {
        return CatalogLog.kept(log.replica(), 0, -log.term(), -log.index(), log.voters());
      }
    },
    TAKES_EACH_LOG_FOR_THE_LATEST {
      @Override
      CatalogLog told(CatalogLog log) {
        return CatalogLog.kept(log.replica(), 0, 1, 1, log.voters());
      }
    };

    abstract CatalogLog told(CatalogLog log);
  }

  @Test
  void twoGroupsNeverBothStartACluster() {
    assertThat(firstFailure(TestProfile.count(10, 400), log -> log)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void mistakeInTheRuleIsNoticed(Mistake mistake) {
    assertThat(firstFailure(4_000, mistake::told)).isPresent();
  }

  private static Optional<String> firstFailure(long seeds, UnaryOperator<CatalogLog> telling) {
    return LongStream.range(0, seeds)
        .mapToObj(seed -> new CoreSimulation(seed, SafetyRules.RAFT, new CoreCoverage()))
        .filter(group -> group.durability == Durability.SYNC)
        .flatMap(group -> run(group, telling).stream())
        .findFirst();
  }

  private static Optional<String> run(CoreSimulation group, UnaryOperator<CatalogLog> telling) {
    TreeMap<NodeId, CoreDisk> disks = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    for (long at = 1; at < MILLIS_OF_FAULTS; at += MILLIS_BETWEEN_OUTAGES) {
      group.after(
          at,
          () -> {
            group.hosts.values().forEach(host -> disks.put(host.id, host.disk));
            List<CatalogLog> logs =
                disks.entrySet().stream()
                    .map(disk -> telling.apply(log(disk.getKey(), disk.getValue())))
                    .toList();
            StartAfterOutage.rivals(logs).ifPresent(failures::add);
          });
    }
    group.run(MILLIS_OF_FAULTS);
    return failures.stream().findFirst();
  }

  private static CatalogLog log(NodeId id, CoreDisk disk) {
    Log log = disk.state().log();
    return CatalogLog.kept(
        id,
        0,
        log.lastTerm(),
        log.lastIndex(),
        log.configuration().voters().stream().map(Member::id).toList());
  }
}
