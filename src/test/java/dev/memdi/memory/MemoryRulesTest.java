package dev.memdi.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class MemoryRulesTest {
  private static final long MIB = 1 << 20;

  private static MemoryRules byDefault(long heap) {
    return new MemoryRules(heap, (heap - 32 * MIB) / 2, MemoryRules.NO_CAP);
  }

  /** From 128 MiB to 64 GiB. */
  static LongStream heaps() {
    return LongStream.iterate(128 * MIB, heap -> heap <= 64L << 30, heap -> 2 * heap)
        .flatMap(heap -> LongStream.of(heap, heap / 3 * 4));
  }

  @ParameterizedTest
  @MethodSource("heaps")
  void guaranteesAndTheDataFitIntoTheTotal(long heap) {
    MemoryRules rules = byDefault(heap);

    assertThat(rules.data() + Stream.of(Use.values()).mapToLong(rules::guarantee).sum())
        .isLessThan(rules.total());
    assertThat(rules.total()).isLessThanOrEqualTo(Math.min(heap - 32 * MIB, heap / 100 * 86));
  }

  @ParameterizedTest
  @MethodSource("heaps")
  void childrenThatTakeAllTheyMayInAnyOrderStayWithinTheTotal(long heap) {
    MemoryRules rules = byDefault(heap);
    Random random = new Random(heap);
    for (int round = 0; round < 100; round++) {
      long data = random.nextLong(rules.data() + 1);
      List<Use> order = new ArrayList<>(List.of(Use.values()));
      Collections.shuffle(order, random);
      Map<Use, Long> held = new EnumMap<>(Use.class);
      for (Use use : order) {
        held.put(use, rules.limit(use, data, other -> held.getOrDefault(other, 0L)));
        assertThat(held.get(use)).isGreaterThanOrEqualTo(rules.guarantee(use));
      }

      assertThat(data + held.values().stream().mapToLong(Long::longValue).sum())
          .as("%s", held)
          .isLessThanOrEqualTo(rules.total());
    }
  }

  /** All sizes are in MiB. */
  @ParameterizedTest
  @CsvSource({
    // heap, data, another child and what it holds, the child, its limit
    "256,   0, LOGS,          0, REQUESTS,     62",
    "256, 112, LOGS,          0, REQUESTS,     25",
    "256, 112, CONNECTIONS,  50, REQUESTS,      9",
    "256, 112, SNAPSHOTS,   112, REQUESTS,      6",
    "256, 112, REQUESTS,     25, REPLICATION,  32",
    "256, 112, LOGS,          0, LOGS,         27",
    "256, 112, REPLICATION,  42, LOGS,         20",
    "256,   0, LOGS,          0, ANONYMOUS,     3",
    "512,   0, LOGS,          0, STATE,       260",
    "512,   0, STATE,       100, TRACKING,     64",
    "512,   0, LOGS,          0, CONNECTIONS, 303",
    "1400, 684, LOGS,         0, REQUESTS,    121",
  })
  void childBorrowsItsShareOfWhatIsFree(
      long heap, long data, Use other, long ofOther, Use use, long limit) {
    long bytes =
        byDefault(heap * MIB).limit(use, data * MIB, it -> it == other ? ofOther * MIB : 0);

    assertThat(bytes / MIB).isEqualTo(limit);
  }

  @ParameterizedTest
  @CsvSource({"REPLIES, 4", "STATE, 4", "SEARCHES, 1", "ANONYMOUS, 1"})
  void clientMemoryCapsItsChildren(Use use, long limit) {
    assertThat(new MemoryRules(1024 * MIB, 500 * MIB, 4 * MIB).limit(use, 0, _ -> 0))
        .isEqualTo(limit * MIB);
  }

  @Test
  void childrenKeepAGuaranteeIfTheDataMayTakeTheWholeHeap() {
    MemoryRules rules = new MemoryRules(256 * MIB, 224 * MIB, MemoryRules.NO_CAP);

    assertThat(rules.limit(Use.REQUESTS, 224 * MIB, _ -> 0)).isGreaterThan(MIB);
  }

  /** All sizes are in MiB. The total is 217.6, and logs are guaranteed 13.2. */
  @ParameterizedTest
  @CsvSource({
    // data, a child that holds 10, what is affordable
    "100, LOGS,       104",
    "100, REQUESTS,    94",
    "100, RESHARDING,  94",
    "100, REPLIES,     84",
    "200, LOGS,        72",
    "200, REQUESTS,    62",
  })
  void largeWorkGetsWhatTheOthersLeave(long data, Use other, long affordable) {
    long bytes =
        byDefault(256 * MIB).affordable(64 * MIB, data * MIB, it -> it == other ? 10 * MIB : 0);

    assertThat(bytes / MIB).isEqualTo(affordable);
  }

  @ParameterizedTest
  @CsvSource({"0, 150, 0", "112, 60, 0", "112, 150, 70", "200, 20, 0"})
  void dataRecallsWhatClientsHaveBorrowed(long data, long lasting, long recalled) {
    assertThat(byDefault(256 * MIB).recalled(data * MIB, lasting * MIB) / MIB).isEqualTo(recalled);
  }

  @ParameterizedTest
  @CsvSource({"0, 112, true", "80, 80, true", "112, 60, false"})
  void snapshotFitsBesideATableUnlessThatIsNearlyFull(long data, long snapshot, boolean fits) {
    assertThat(byDefault(256 * MIB).holdsSnapshots(data * MIB, snapshot * MIB)).isEqualTo(fits);
  }
}
