package dev.memdi.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.config.Settings;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.store.capacity.DataMemory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node at 90 %, which gets three quarters of its data again. Its heap has 256 MiB. */
class LoanTest {
  private static final long MIB = 1 << 20;
  private static final long HEAP = 256 * MIB;
  private static final int OLD = 0;
  private static final int NEW = 1;

  private MemoryAccount account;
  private DataMemory memory;

  @BeforeEach
  void borrow() {
    borrowIn(HEAP);
  }

  private void borrowIn(long heap) {
    long limit = (heap - 32 * MIB) / 2;
    account = new MemoryAccount(new MemoryRules(heap, limit, MemoryRules.NO_CAP), (_, _) -> {});
    memory = new DataMemory(limit);
    NodeParts.count(memory, account, /* ownsHeap= */ true);
    List.of(OLD, NEW).forEach(shard -> memory.share(shard).heldBy(true, _ -> true));
    memory.share(NEW).standsBy(true);
    grow(OLD, 0.9);
    grow(NEW, 0.675);
  }

  private void grow(int shard, double part) {
    memory.share(shard).changed((long) (part * memory.limit()));
  }

  private boolean copyYields() {
    boolean isRefused = memory.room(NEW) == Room.FULL;
    assertThat(account.tableBytes() > memory.ceiling()).as("the survey").isEqualTo(isRefused);
    return isRefused;
  }

  /** A script's own memory is part of its limit already. */
  @ParameterizedTest
  @CsvSource({"30, 0", "20, 0", "15, 500", "10, 1000", "5, 1000"})
  void unusedPartOfARegionCountsAsTheFreeHeapFallsBelowTwiceTheLimit(long freeMib, long counted) {
    MemoryAccount node = Accounts.ample();
    node.countData(() -> node.rules().total() - (freeMib + 3) * MIB);
    assertThat(node.reserve(Use.REQUESTS).growOrWait(3 * MIB, () -> {})).isTrue();
    assertThat(node.reserve(Use.SCRIPTS).growOrWait(4 * MIB, () -> {})).isTrue();

    assertThat(node.countedPart(1000, 10 * MIB)).isEqualTo(counted);
  }

  @Test
  void messageMayTakeAThirdOfWhatALoanLeavesOfTheConfiguredLimit() {
    Config config =
        ConfigFactory.parseString("memdi.limits.command-memory = 40MiB")
            .withFallback(ConfigFactory.load());
    ActorTestKit kit = ActorTestKit.create();
    try {
      MemoryAccount node = MemoryAccount.of(kit.system(), Settings.from(config));
      node.countLoan(() -> 10 * MIB, () -> 10 * MIB);

      assertThat(node.hasLentMemoryFor(10 * MIB)).isFalse();
      assertThat(node.hasLentMemoryFor(10 * MIB + 1)).isTrue();
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void changesOfTwoRoundsFitIntoTheLimitForACommand() {
    long configured = (HEAP - 32 * MIB) / 3;
    assertThat(2 * account.changeLimit(configured))
        .isLessThanOrEqualTo(account.commandLimit(configured));
    grow(NEW, -0.675);
    assertThat(account.changeLimit(configured)).isEqualTo(configured / 4);
  }

  @Test
  void hugeRowIsCopiedOnlyWhileTheLoanLeavesMemoryForIt() {
    assertThat(account.holdsCopiesOf(4 * MIB)).isTrue();
    assertThat(account.holdsCopiesOf(15 * MIB)).isFalse();
    grow(NEW, -0.2);
    assertThat(account.holdsCopiesOf(15 * MIB)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUESTS", "REPLIES"})
  void copyYieldsBeforeTheGuardActsIfClientsWaitInAHeapAboveTheTotal(Use use) {
    account.guard().collected(220 * MIB, HEAP, true);
    assertThat(copyYields()).as("without a crowd").isFalse();

    account.reserve(use).set(account.child(use).limit() + 1);
    account.guard().collected(210 * MIB, HEAP, true);
    account.guard().bounded(225 * MIB, HEAP);
    assertThat(copyYields()).as("within the total, or with garbage").isFalse();

    account.guard().collected(220 * MIB, HEAP, true);
    assertThat(copyYields()).isTrue();
    assertThat(account.isHeapFull()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUESTS", "REPLIES"})
  void retiredShardYieldsToTheFirstClientThatWaits(Use use) {
    account.child(use).waited();
    assertThat(copyYields()).as("a copy").isFalse();

    memory.share(OLD).retired(true);
    memory.share(OLD).standsBy(true);
    memory.share(NEW).standsBy(false);
    memory.share(2).standsBy(true);
    account.child(use).waited();
    assertThat(memory.ceiling()).as("beside another copy").isPositive();

    memory.forget(2);
    account.child(Use.REPLICATION).waited();
    assertThat(memory.ceiling()).isPositive();
    account.child(use).waited();
    assertThat(memory.ceiling()).as("what makes the driver drop it").isZero();
    assertThat(memory.room(NEW)).isEqualTo(Room.FREE);
  }

  @ParameterizedTest
  @MethodSource("dev.memdi.memory.MemoryRulesTest#heaps")
  void childrenAndACommandFitBesideTheLoan(long heap) {
    borrowIn(heap);
    assertThat(copyYields()).isFalse();
    assertThat(memory.room(OLD)).isEqualTo(Room.FREE);
    long configured = (heap - 32 * MIB) / 3;
    long command = account.commandLimit(configured);
    assertThat(command).isGreaterThanOrEqualTo(8 * MIB);
    assertThat(account.child(Use.REQUESTS).limit()).isGreaterThan(heap / 200);
    assertThat(account.affordable())
        .isBetween(8 * MIB, account.rules().total() - account.tableBytes());

    long sum = account.tableBytes();
    for (ChildAccount child : account.children()) {
      long all = child.use() == Use.RESHARDING ? 0 : child.limit();
      account.reserve(child.use()).set(all);
      sum += all;
    }
    assertThat(sum).isLessThanOrEqualTo(account.rules().total());
    assertThat(sum + command).isLessThanOrEqualTo(Math.max(heap - 24 * MIB, heap / 10 * 9));
  }

  @Test
  void copyFromFourNodesToFiveFitsIntoTheLargestHeap() {
    borrowIn(64L << 30);
    grow(NEW, 0.075);
    assertThat(copyYields()).isFalse();
    assertThat(account.child(Use.REQUESTS).limit()).isGreaterThan(256 * MIB);
  }

  @Test
  void neitherTheCopyNorItsIndexesCountAsDataBeforeOrAfterTheSwitch() {
    memory.share(NEW).indexChanged(5 * MIB);
    assertThat(memory.used()).isEqualTo(memory.tableBytes(OLD));
    assertThat(account.child(Use.RESHARDING).used()).isEqualTo(memory.tableBytes(NEW));

    long tables = account.tableBytes();
    memory.share(OLD).standsBy(true);
    memory.share(NEW).standsBy(false);
    assertThat(account.tableBytes()).isEqualTo(tables);
    assertThat(memory.used()).isLessThan((long) (0.9 * memory.limit()));

    memory.share(OLD).changed(-memory.tableBytes(OLD));
    assertThat(memory.used()).isEqualTo(account.tableBytes()).isEqualTo(memory.tableBytes(NEW));
    assertThat(account.isLending()).isFalse();
  }

  /** Sessions of Java clients keep a retired shard for ten minutes. */
  @Test
  void writesStopBeforeTheyAndARetiredShardFillTheHeap() {
    memory.share(OLD).standsBy(true);
    memory.share(NEW).standsBy(false);
    while (memory.room(NEW) == Room.FREE) {
      grow(NEW, 0.001);
    }
    assertThat((double) account.tableBytes() / (HEAP - 32 * MIB)).isBetween(0.88, 0.9);
    SpaceReport report = memory.shortage();
    assertThat(report.heap().values().stream().reduce(report.loan().excess(), Long::sum))
        .isEqualTo(memory.used());
  }

  @Test
  void dataDoNotGrowWhileAFullHeapWaitsForARetiredShard() {
    memory.share(OLD).standsBy(true);
    memory.share(NEW).standsBy(false);
    account.guard().collected(HEAP / 100 * 92, HEAP, true);
    assertThat(memory.room(NEW)).isEqualTo(Room.FULL);
    assertThat(memory.shortage().loan().blocked()).isEqualTo(memory.limit());

    grow(OLD, -0.9);
    assertThat(memory.room(NEW)).isEqualTo(Room.FREE);
    assertThat(memory.shortage()).isEqualTo(SpaceReport.NONE);
  }

  /** Sessions of Java clients keep a retired shard for ten minutes, also after a recall. */
  @Test
  void writesResumeWhenTheHeapHasRecoveredBesideARetiredShard() {
    memory.share(OLD).standsBy(true);
    memory.share(NEW).standsBy(false);
    account.guard().collected(HEAP / 100 * 92, HEAP, true);
    account.guard().bounded(HEAP / 100 * 88, HEAP);
    assertThat(memory.room(NEW)).isEqualTo(Room.FULL);

    account.guard().bounded(HEAP / 100 * 84, HEAP);
    assertThat(memory.room(NEW)).isEqualTo(Room.FREE);
    assertThat(memory.shortage().heapIsFull()).isFalse();
    assertThat(memory.ceiling()).as("the driver still drops the shard early").isZero();
  }

  @Test
  void recallForASnapshotStopsOnlyTheCopy() {
    account.recallLoan();
    assertThat(copyYields()).isTrue();
    assertThat(memory.room(OLD)).isEqualTo(Room.FREE);
    assertThat(memory.shortage().loan().blocked()).isZero();
  }

  @Test
  void fullHeapWithACacheStopsTheWritesOfOtherLeadersToo() {
    memory.share(2).relievedBy(() -> true);
    account.guard().collected(HEAP / 100 * 92, HEAP, true);
    assertThat(memory.shortage().loan().blocked()).isEqualTo(memory.limit());
  }

  @Test
  void copyYieldsBeforeWritesAreRefused() {
    grow(NEW, 0.08);
    assertThat(copyYields()).isFalse();
    grow(OLD, 0.09);
    assertThat(copyYields()).isTrue();
    assertThat(memory.room(OLD)).isEqualTo(Room.FREE);
  }

  @Test
  void copyOfACacheYieldsToConnections() {
    memory.share(NEW).relievedBy(() -> true);
    account.reserve(Use.CONNECTIONS).set(20 * MIB);
    assertThat(copyYields()).isFalse();
    account.reserve(Use.STATE).set(5 * MIB);
    assertThat(copyYields()).isTrue();
  }

  @Test
  void copyYieldsToSnapshots() {
    account.reserve(Use.SNAPSHOTS).set(25 * MIB);
    assertThat(copyYields()).isTrue();
  }

  @Test
  void onlyHeapThatNoChildCountsShrinksTheLoan() {
    grow(NEW, -0.3);
    account.reserve(Use.REQUESTS).set(20 * MIB);
    long ceiling = memory.ceiling();
    long counted = 32 * MIB + account.tableBytes() + 20 * MIB;

    account.guard().collected(counted, HEAP, true);
    assertThat(memory.ceiling()).isEqualTo(ceiling);

    account.guard().collected(counted + 20 * MIB, HEAP, true);
    assertThat(memory.ceiling()).isLessThan(ceiling);
  }

  @Test
  void copyYieldsOnlyIfTheHeapIsCertainlyFull() {
    account.guard().bounded(HEAP, HEAP);
    account.guard().collected(HEAP / 100 * 93, HEAP, false);
    assertThat(copyYields()).isFalse();

    account.guard().collected(HEAP / 100 * 93, HEAP, true);
    account.guard().bounded(HEAP / 2, HEAP);
    assertThat(copyYields()).isTrue();
    assertThat(account.child(Use.RESHARDING).refusals()).isOne();

    grow(NEW, -0.675);
    assertThat(memory.ceiling()).isGreaterThan((long) (1.6 * memory.limit()));
  }

  @Test
  void underestimatedDataGetASmallerLoanUntilTheHeapShowsOtherwise() {
    grow(NEW, -0.675);
    account.guard().collected(32 * MIB + memory.used() * 5 / 4, HEAP, true);
    account.guard().bounded(HEAP / 4 * 3, HEAP);
    assertThat((double) memory.ceiling() / memory.limit()).isBetween(1.35, 1.4);

    account.guard().bounded(32 * MIB + memory.used(), HEAP);
    assertThat(memory.ceiling()).isGreaterThan((long) (1.6 * memory.limit()));
  }

  @Test
  void edgesReadNoHugeRequestDuringALoan() {
    assertThat(account.guard().refuses(4 * MIB)).isFalse();
    assertThat(account.guard().refuses(8 * MIB)).isTrue();
    assertThat(account.hasLentMemoryForPublishing(MIB / 2)).isFalse();
    assertThat(account.hasLentMemoryForPublishing(MIB)).isTrue();

    grow(NEW, -0.675);
    assertThat(account.guard().refuses(16 * MIB)).isFalse();
  }

  @Test
  void raisedLimitLeavesNothingToLend() {
    assertThat(new MemoryRules(HEAP, 200 * MIB, MemoryRules.NO_CAP).loanLimit(0, 0, 1)).isZero();
  }

  @Test
  void commandsOfANodeWithoutALoanFitIntoTheNodesThatHaveOne() {
    long borrowed = memory.shortage().loan().borrowed();
    long ofBorrower = account.commandLimit(74 * MIB);
    grow(NEW, -0.675);
    assertThat(account.commandLimit(74 * MIB)).isEqualTo(74 * MIB);

    memory.reported(
        Map.of(
            "other",
            new SpaceReport(
                Map.of(), Set.of(), false, new SpaceReport.Loan(borrowed, 0, 0), false)));
    assertThat(account.commandLimit(74 * MIB)).isEqualTo(ofBorrower).isLessThan(12 * MIB);
  }
}
