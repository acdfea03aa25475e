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

  private record Subscriber(Reservation state, List<String> events)
      implements HeapGuard.Connection {
    @Override
    public long heapBytes() {
      return state.bytes();
    }

    @Override
    public boolean isAnonymous() {
      return false;
    }

    @Override
    public void closeSoon() {
      events.add("closed " + state.bytes() / MIB);
      state.close();
    }
  }

  @Test
  void growingDataClosesTheLargestClientsThatHaveBorrowedItsMemory() {
    for (long mebibytes : List.of(20L, 60L, 30L)) {
      Reservation state = account.reserve(Use.STATE);
      state.set(mebibytes * MIB);
      account.guard().add(new Subscriber(state, events));
    }
    assertThat(timers).as("while the memory is free").isEmpty();

    account.countData(() -> 112 * MIB);
    account.reserve(Use.LOGS).set(MIB);
    ring(MemoryAccount.CHECK, 3);

    assertThat(events).containsExactly("closed 60");
    assertThat(account.guard().disconnects()).isZero();
  }

  /** A connection whose client sends one request in pieces. */
  private final class Upload implements Intake.Source {
    final Intake intake = new Intake(account, Runnable::run, this);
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

    @Override
    public void drop() {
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
    account.reserve(Use.REQUESTS).set(limit);
    Upload stalled = new Upload(MIB);
    Upload next = new Upload(MIB);
    Upload last = new Upload(MIB);
    List.of(stalled, next, last).forEach(upload -> upload.send(5000));
    assertThat(List.of(stalled.reads, next.reads)).containsExactly(true, false);

    ring(MemoryAccount.CHECK, 2);
    assertThat(next.reads).isTrue();
    next.send(MIB);
    ring(MemoryAccount.CHECK, 3 * Intake.SLOW_CHECKS);

    assertThat(events).as("not one that runs or waits").containsExactly("dropped 5000");
    assertThat(List.of(stalled.over, next.over, last.over)).containsExactly(true, false, false);
  }

  @Test
  void stalledSenderStaysWhileNobodyWaits() {
    new Upload(MIB).send(5000);

    assertThat(timers).isEmpty();
  }
}
