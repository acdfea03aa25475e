package dev.memdi.memory;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class MemoryAccountTest {
  private static final long MIB = 1 << 20;

  private final List<Map.Entry<Duration, Runnable>> timers = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final MemoryAccount account =
      new MemoryAccount(
          new MemoryRules(256 * MIB, 112 * MIB, MemoryRules.NO_CAP),
          (delay, task) -> timers.add(Map.entry(delay, task)));
  private final ChildAccount requests = account.child(Use.REQUESTS);
  private final long limit = requests.limit();

  private void ring(Duration delay, int times) {
    for (int i = 0; i < times; i++) {
      var due = timers.stream().filter(timer -> timer.getKey().equals(delay)).toList();
      timers.removeAll(due);
      due.forEach(timer -> timer.getValue().run());
    }
  }

  private Reservation waiting(String name, long bytes) {
    Reservation reservation = account.reserve(Use.REQUESTS);
    assertThat(reservation.growOrWait(bytes, () -> events.add(name))).as(name).isFalse();
    return reservation;
  }

  @Test
  void arrivingTableDoesNotGetWhatClientsHaveBorrowed() {
    long spare = account.rules().spare(0);
    account.reserve(Use.SNAPSHOTS).set(spare / 2);
    assertThat(account.lacksMemoryForTable(spare / 2)).isFalse();
    assertThat(account.lacksMemoryForTable(spare)).isTrue();

    account.reserve(Use.CONNECTIONS).set(20 * MIB);
    assertThat(account.lacksMemoryForTable(spare / 2)).isTrue();
  }

  @Test
  void writesAwaitSnapshotsThatHaveTakenAllSpareMemory() {
    account.countData(() -> 112 * MIB);
    Reservation oldValues = account.reserve(Use.SNAPSHOTS);
    oldValues.set(account.rules().spare(112 * MIB));
    assertThat(account.awaitsSnapshots()).isFalse();
    oldValues.set(oldValues.bytes() + 1);
    assertThat(account.awaitsSnapshots()).isTrue();

    account.countData(() -> 180 * MIB);
    oldValues.set(10 * MIB);
    assertThat(account.awaitsSnapshots()).as("a few old values").isFalse();
    account.countData(() -> 100 * MIB);
    account.countLoan(() -> 80 * MIB, () -> 68 * MIB);
    oldValues.set(25 * MIB);
    assertThat(account.awaitsSnapshots()).as("during a loan").isTrue();
  }

  @Test
  void reservationIsCrowdedOutAtTheLimitAndRefusedAboveTwiceTheLimit() {
    Reservation others = account.reserve(Use.SEARCHES);
    Reservation own = account.reserve(Use.SEARCHES);
    ChildAccount searches = own.child();
    long allowed = searches.limit();
    own.set(MIB);

    others.set(allowed - 1);
    assertThat(searches.refusesAtLimit(own)).isFalse();
    others.set(allowed);
    assertThat(searches.refusesAtLimit(own)).isTrue();
    others.set(2 * allowed);
    assertThat(searches.refusesOverdraft(own)).isFalse();
    others.set(2 * allowed + 1);
    assertThat(searches.refusesOverdraft(own)).isTrue();
    assertThat(searches.refusals()).isEqualTo(2);

    assertThat(searches.takeTurn(own)).isTrue();
    assertThat(searches.refusesOverdraft(own)).as("with the turn").isFalse();
    searches.endTurn(own);
    assertThat(searches.refusesOverdraft(own)).isTrue();
  }

  @Test
  void onlyTheLargestRequestIsExemptFromTwiceTheLimit() {
    Reservation largest = account.reserve(Use.REQUESTS);
    Reservation other = account.reserve(Use.REQUESTS);
    largest.set(3 * limit);
    other.set(2 * limit);
    assertThat(requests.isOverdrawn()).isFalse();

    other.set(2 * limit + 1);
    assertThat(requests.isOverdrawn()).isTrue();
    assertThat(requests.refusesOverdraft(largest)).as("it is not subtracted twice").isTrue();
  }

  @Test
  void reservationGrowsBesideTheTurnOnlyIntoFreeMemory() {
    Reservation own = account.reserve(Use.REQUESTS);
    own.set(limit - MIB);
    assertThat(requests.takeTurn(account.reserve(Use.REQUESTS))).isTrue();

    assertThat(own.tryGrowTo(limit)).isTrue();
    assertThat(own.tryGrowTo(limit + 1)).isFalse();
    assertThat(requests.used()).isEqualTo(limit);
  }

  @Test
  void oneReservationAtATimeMayExceedTheLimit() {
    Reservation first = Accounts.fill(account, Use.REQUESTS);
    Reservation second = waiting("second", 2 * limit);
    waiting("small", 1);
    assertThat(first.tryGrowTo(3 * limit)).isTrue();

    first.close();
    assertThat(events).containsExactly("second");
    assertThat(requests.used()).isEqualTo(2 * limit);
    second.close();

    assertThat(events).containsExactly("second", "small");
    assertThat(requests.waits()).isEqualTo(2);
  }

  @Test
  void olderRequestKeepsItsPlaceWhenItNeedsMore() {
    Reservation filler = Accounts.fill(account, Use.REQUESTS);
    Reservation older = waiting("older", 1);
    filler.set(limit - 1);
    waiting("younger", 2);
    assertThat(older.growOrWait(3, () -> events.add("older again"))).isFalse();

    filler.set(limit - 3);

    assertThat(events).containsExactly("older", "older again");
  }

  @Test
  void onlyAWaitingReservationCanStopWaiting() {
    Reservation filler = Accounts.fill(account, Use.REQUESTS);

    assertThat(waiting("gone", 1).stopWaiting()).isTrue();
    assertThat(filler.stopWaiting()).isFalse();
    assertThat(filler.hasTurn()).isTrue();
  }

  @Test
  void closedReservationIsNeverGranted() {
    Reservation filler = Accounts.fill(account, Use.REQUESTS);
    waiting("gone", 1).close();

    filler.close();

    assertThat(events).isEmpty();
    assertThat(requests.used()).isZero();
    assertThat(requests.fits(limit)).isTrue();
  }

  @Test
  void shortageIsLoggedOnceUntilItHasEnded() {
    Logger logger = (Logger) LoggerFactory.getLogger(MemoryAccount.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      requests.waited();
      requests.refused();
      ring(ChildAccount.QUIET, 1);
      requests.waited();
      ring(ChildAccount.QUIET, 2);
      requests.refused();
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .filteredOn(line -> line.getThreadName().equals(Thread.currentThread().getName()))
        .hasSize(2)
        .allMatch(line -> line.getFormattedMessage().startsWith("the memory for requests is full"));
  }

  private void subscriber(long mebibytes) {
    List<Reservation> state = new ArrayList<>();
    Runnable close =
        () -> {
          events.add("closed " + mebibytes);
          state.forEach(Reservation::close);
        };
    state.add(new FakeSocket(account, close).account.state(false));
    state.getFirst().set(mebibytes * MIB);
  }

  @Test
  void growingDataClosesTheLargestClientsThatHaveBorrowedItsMemory() {
    List.of(20L, 60L, 30L).forEach(this::subscriber);
    assertThat(timers).as("while the memory is free").isEmpty();

    account.countData(() -> 112 * MIB);
    account.reserve(Use.LOGS).set(MIB);
    ring(MemoryAccount.CHECK, 3);

    assertThat(events).containsExactly("closed 60");
    assertThat(account.guard().disconnects()).isZero();
  }

  @Test
  void idleConnectionsCountTowardsWhatTheDataRecalls() {
    subscriber(45);
    account.countData(() -> 112 * MIB);

    account.reserve(Use.CONNECTIONS).set(45 * MIB);
    ring(MemoryAccount.CHECK, 1);

    assertThat(events).containsExactly("closed 45");
    assertThat(account.child(Use.STATE).refusals()).isOne();
  }

  /** A client with unread replies, whose backlog needs more than the free memory. */
  private FakeSocket backlog(String name, long bytes, boolean mayTakeTurn) {
    FakeSocket socket = new FakeSocket(account, () -> events.add("closed " + name));
    Intake intake =
        socket.account.intakeOf(
            new Intake.BacklogSource() {
              @Override
              public boolean awaitsSender() {
                return false;
              }

              @Override
              public void checkReader(boolean hasRead) {}

              @Override
              public void resume() {
                events.add("resumed " + name);
              }

              @Override
              public void dropBacklog() {
                events.add("dropped " + name);
                socket.account.intake.holdsBacklog(0);
              }
            });
    socket.account.hold(MIB, 0);
    intake.holdsBacklog(bytes);
    var _ = intake.mayExtendBacklog(bytes, mayTakeTurn);
    return socket;
  }

  @Test
  void fullBacklogStaysWhileItsClientReadsSlowly() {
    FakeSocket slow = backlog("slow", account.child(Use.PIPELINES).limit(), false);
    slow.readPerCheck = 25_000;
    ring(MemoryAccount.CHECK, 3 * ConnectionAccount.SLOW_CHECKS);
    assertThat(events).isEmpty();

    slow.readPerCheck = 0;
    ring(MemoryAccount.CHECK, ConnectionAccount.SLOW_CHECKS);
    assertThat(events).containsExactly("dropped slow");
  }

  @Test
  void backlogWhoseClientStandsStillLosesItsTurnToOneThatWaits() {
    account.reserve(Use.PIPELINES).set(account.child(Use.PIPELINES).limit());
    backlog("first", MIB, true);
    ring(MemoryAccount.CHECK, 3 * ConnectionAccount.SLOW_CHECKS);
    assertThat(events).isEmpty();

    backlog("second", 2 * MIB, true);
    ring(MemoryAccount.CHECK, 3 * ConnectionAccount.SLOW_CHECKS);
    assertThat(events).containsExactly("dropped first", "resumed second");
  }

  /** A connection whose client sends one request in pieces. */
  private final class Upload implements Intake.Source {
    final Intake intake = new FakeSocket(account, this::drop).account.intakeOf(this);
    final long size;
    long arrived;
    boolean reads = true;
    boolean over;

    Upload(long size) {
      this.size = size;
    }

    void send(long bytes) {
      if (!reads || over || arrived == size) {
        return;
      }
      long piece = Math.min(bytes, size - arrived);
      arrived += piece;
      intake.holds(arrived);
      intake.moved(piece);
      reads = arrived < size && intake.mayRead(size);
    }

    void end() {
      over = true;
      intake.holds(0);
      intake.close();
    }

    @Override
    public void resume() {
      reads = true;
    }

    private void drop() {
      events.add("dropped " + arrived);
      end();
    }

    @Override
    public boolean awaitsSender() {
      return arrived < size;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void crowdOfHalfReadRequestsEndsWithinOneRequestAboveTheLimit(long seed) {
    Random random = new Random(seed);
    long largest = 16 * MIB;
    List<Upload> open = new ArrayList<>();
    IntStream.range(0, 100).forEach(_ -> open.add(new Upload(1 + random.nextLong(largest))));
    long unpaid = open.size() * (long) Intake.STEP; // each reads once before it asks

    for (int step = 0; !open.isEmpty(); step++) {
      assertThat(step).as("steps without a deadlock").isLessThan(5_000_000);
      Upload next = open.get(random.nextInt(open.size()));
      next.send(Intake.STEP);
      if (next.arrived == next.size && random.nextInt(10) == 0) {
        next.end();
        open.remove(next);
      }
      if (requests.used() > limit + largest + unpaid) {
        throw new AssertionError(requests.used() + " bytes in step " + step);
      }
    }

    assertThat(requests.used()).isZero();
    assertThat(requests.waits()).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"1000, 2", "4194304, 2", "4194305, 5"})
  void requestCostsItsCopies(long bytes, int copies) {
    assertThat(Intake.costOf(bytes)).isEqualTo(copies * MemoryAccount.sizeOf(bytes));
  }

  @Test
  void inputIsCountedBeforeItIsPaidForAndUntilItsRequestEnds() {
    Intake intake = new Upload(MIB).intake;
    intake.holds(MIB);
    assertThat(requests.used()).isEqualTo(MIB);

    assertThat(intake.mayRead(0)).isTrue();
    assertThat(requests.used()).as("the next read").isGreaterThanOrEqualTo(MIB + Intake.STEP);
    intake.ended();
    assertThat(requests.used()).isEqualTo(MIB);
    assertThat(intake.mayRead(100 * MIB)).isTrue();
    assertThat(requests.used()).as("a part of an announced length").isEqualTo(6 * MIB);

    intake.close();
    assertThat(requests.used()).isEqualTo(MIB);
    intake.holds(0);
    assertThat(requests.used()).isZero();
  }

  @Test
  void connectionWithRequestsReadsOnlyWhatItHasPaidForWhileMemoryIsShort() {
    Intake intake = new Upload(MIB).intake;
    intake.holds(MIB);
    assertThat(intake.mayReadAhead()).isTrue();
    assertThat(intake.mayRead(2 * MIB)).isTrue();

    Accounts.fill(account, Use.REQUESTS);
    assertThat(intake.mayReadAhead()).as("paid for").isTrue();
    intake.holds(2 * MIB);
    assertThat(intake.mayReadAhead()).isFalse();
    assertThat(intake.mayRead(2 * MIB)).as("without an announced length").isFalse();
    assertThat(intake.mayRead(2 * MIB)).as("asking pays nothing").isFalse();
    assertThat(new Upload(MIB).intake.mayReadAhead()).as("without requests").isTrue();
  }

  @Test
  void unpaidInputIsRefusedFarAboveTheLimit() {
    Intake intake = new Upload(MIB).intake;
    intake.holds(MIB);
    assertThat(intake.isOverdrawn()).isFalse();
    assertThat(intake.mayRead(2 * MIB)).isTrue();

    IntStream.range(0, 3).forEach(_ -> account.reserve(Use.REQUESTS).set(limit));
    intake.holds(2 * MIB);
    assertThat(intake.isOverdrawn()).as("paid for").isFalse();
    intake.holds(2 * MIB + 1);
    assertThat(intake.isOverdrawn()).isTrue();
  }

  @Test
  void closedConnectionKeepsItsTurnUntilItsRequestEnds() {
    account.reserve(Use.REQUESTS).set(limit);
    Upload first = new Upload(MIB);
    first.send(5000);
    waiting("next", MIB);

    first.intake.close();
    assertThat(events).isEmpty();
    first.intake.holds(0);
    assertThat(events).containsExactly("next");
  }

  @Test
  void slowSenderIsDroppedFarAboveTheLimit() {
    Upload slow = new Upload(limit);
    slow.send(limit / 4);
    ring(MemoryAccount.CHECK, 1);
    IntStream.range(0, 4).forEach(_ -> account.reserve(Use.REQUESTS).set(limit));
    Accounts.fill(account, Use.REQUESTS);
    waiting("next", 1);

    for (int i = 0; i < ConnectionAccount.SLOW_CHECKS; i++) {
      assertThat(slow.over).isFalse();
      slow.send(100);
      ring(MemoryAccount.CHECK, 1);
    }

    assertThat(slow.over).isTrue();
    assertThat(requests.refusals()).isOne();
  }

  @Test
  void smallRequestNeverWaits() {
    Accounts.fill(account, Use.REQUESTS);
    Upload small = new Upload(Intake.FREE);

    small.send(Intake.FREE - 1);

    assertThat(small.reads).isTrue();
    assertThat(requests.used()).isEqualTo(limit + 1);
  }

  @Test
  void stalledSenderLosesItsTurnAndLaterItsConnection() {
    Upload stalled = new Upload(limit);
    stalled.send(limit / 4);
    account.reserve(Use.REQUESTS).set(limit);
    Upload next = new Upload(MIB);
    Upload last = new Upload(MIB);
    stalled.send(limit / 2);
    List.of(next, last).forEach(upload -> upload.send(5000));
    assertThat(List.of(stalled.reads, next.reads)).containsExactly(true, false);

    ring(MemoryAccount.CHECK, 3);
    assertThat(next.reads).isTrue();
    next.send(MIB);
    ring(MemoryAccount.CHECK, 3 * ConnectionAccount.SLOW_CHECKS);

    assertThat(events)
        .as("not one that runs or waits")
        .containsExactly("dropped " + stalled.arrived);
    assertThat(List.of(stalled.over, next.over, last.over)).containsExactly(true, false, false);
  }

  @Test
  void stalledSenderStaysWhileNobodyWaits() {
    Upload stalled = new Upload(3 * limit);
    stalled.send(2 * limit);

    ring(MemoryAccount.CHECK, 3 * ConnectionAccount.SLOW_CHECKS);
    assertThat(events).isEmpty();

    stalled.end();
    ring(MemoryAccount.CHECK, 1);
    assertThat(timers).as("an idle node checks nothing").isEmpty();
  }
}
