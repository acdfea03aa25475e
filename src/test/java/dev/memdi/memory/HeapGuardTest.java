package dev.memdi.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeapGuardTest {
  private static final long MIB = 1 << 20;
  private static final long HEAP = 1000 * MIB;
  private static final long SECOND = 1_000_000_000;

  private final MemoryAccount account = Accounts.ample();
  private final HeapGuard guard = account.guard();
  private final List<String> closed = new ArrayList<>();
  private long now;
  private int collections;

  @BeforeEach
  void start() {
    guard.start(() -> now, () -> collections++);
  }

  private void connect(String name, long mebibytes, boolean anonymous) {
    ConnectionAccount client = new FakeSocket(account, () -> closed.add(name)).account;
    client.anonymousWhile(() -> anonymous);
    client.state(anonymous).set(mebibytes * MIB);
  }

  @Test
  void onlyLargeRequestsAreRefusedWhileTheHeapIsNearlyFull() {
    guard.collected(899 * MIB, HEAP, true);
    assertThat(guard.refuses(100 * MIB)).isFalse();

    guard.collected(901 * MIB, HEAP, true);
    assertThat(guard.refuses(MIB)).isTrue();
    assertThat(guard.refuses(64 << 10)).isFalse();

    guard.collected(500 * MIB, HEAP, false);
    assertThat(guard.refuses(MIB)).isFalse();
    assertThat(guard.refusals()).isEqualTo(1);
    assertThat(collections).isZero();
  }

  @Test
  void readingWithOldGarbageCanOnlyEndTheRefusals() {
    guard.bounded(990 * MIB, HEAP);
    assertThat(guard.refuses(MIB)).isFalse();
    assertThat(collections).as("only a collection tells garbage from data").isEqualTo(1);

    guard.collected(920 * MIB, HEAP, false);
    guard.bounded(910 * MIB, HEAP);
    assertThat(guard.refuses(MIB)).as("it may be the garbage of the last second").isFalse();
    guard.collected(920 * MIB, HEAP, true);
    guard.bounded(910 * MIB, HEAP);
    assertThat(guard.refuses(MIB)).isTrue();

    guard.bounded(800 * MIB, HEAP);
    assertThat(guard.refuses(MIB)).isFalse();
  }

  @Test
  void secondConcurrentCollectionConfirmsACriticalOneUnlessTheHeapHadMemoryBetween() {
    guard.collected(960 * MIB, HEAP, false);
    guard.bounded(700 * MIB, HEAP);
    guard.collected(960 * MIB, HEAP, false);
    assertThat(guard.refuses(MIB)).isFalse();

    guard.collected(960 * MIB, HEAP, false);
    assertThat(guard.refuses(MIB)).isTrue();
  }

  @Test
  void oldReadingRefusesOnlyWhatCannotFitAndAsksForACollection() {
    now = 5 * SECOND;
    guard.collected(920 * MIB, HEAP, true);
    assertThat(guard.refuses(9 * MIB)).as("a fresh reading").isTrue();
    now += 2 * SECOND;

    assertThat(guard.refuses(9 * MIB)).isFalse();
    assertThat(guard.refuses(11 * MIB)).isTrue();
    assertThat(collections).isEqualTo(2);
  }

  @Test
  void anonymousAndThenHeaviestConnectionsAreClosedUntilThereIsMemory() {
    connect("light", 30, false);
    connect("heavy", 80, false);
    connect("heaviest", 90, false);
    connect("anonymous", 1, true);

    guard.collected(930 * MIB, HEAP, true);

    assertThat(closed).containsExactly("anonymous", "heaviest", "heavy");
    assertThat(guard.disconnects()).isEqualTo(3);
  }

  @Test
  void concurrentCollectionsCloseConnectionsOnlyIfTheHeapStaysCritical() {
    connect("first", 200, false);
    connect("second", 190, false);
    guard.collected(940 * MIB, HEAP, false);
    guard.collected(960 * MIB, HEAP, false);
    assertThat(closed).as("it may be garbage").isEmpty();

    guard.collected(960 * MIB, HEAP, false);
    guard.collected(960 * MIB, HEAP, false);
    assertThat(closed).as("the first has not been collected yet").containsExactly("first");

    now += SECOND;
    guard.collected(960 * MIB, HEAP, false);
    assertThat(closed).containsExactly("first", "second");
  }

  @Test
  void indexesAreGivenUpIfClosingConnectionsLeavesTheHeapCritical() {
    List<Long> wanted = new ArrayList<>();
    guard.relievedBy(wanted::add);
    guard.collected(990 * MIB, HEAP, true);
    assertThat(guard.isNearlyFull()).isTrue();
    assertThat(wanted).as("after one collection").isEmpty();

    connect("heavy", 40, false);
    guard.collected(990 * MIB, HEAP, true);
    assertThat(wanted).as("the connection has sufficed").isEmpty();

    connect("light", 30, false);
    guard.collected(990 * MIB, HEAP, true);
    assertThat(wanted).containsExactly(60 * MIB);

    guard.collected(900 * MIB, HEAP, true);
    assertThat(guard.isNearlyFull()).isFalse();
  }

  @Test
  void connectionsStayIfTheirMemoryIsNegligible() {
    connect("one", 9, false);
    connect("other", 9, true);

    guard.collected(990 * MIB, HEAP, true);

    assertThat(closed).isEmpty();
  }
}
