package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.ExecutionContext;

@Timeout(60)
@Tag("long")
class TicklessSchedulerTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final ExecutionContext HERE = ExecutionContexts.fromExecutor(Runnable::run);

  private final AtomicReference<Thread> thread = new AtomicReference<>();
  private final TicklessScheduler scheduler =
      new TicklessScheduler(
          ConfigFactory.load(), NoLogging.getInstance(), this::threadOfTheScheduler);

  private Thread threadOfTheScheduler(Runnable body) {
    thread.set(Thread.ofPlatform().unstarted(body));
    return thread.get();
  }

  @AfterEach
  void close() {
    scheduler.close();
    assertThat(thread.get().isAlive()).isFalse();
  }

  private void await(Duration delay) throws InterruptedException {
    CountDownLatch run = new CountDownLatch(1);
    var _ = scheduler.scheduleOnce(delay, run::countDown, HERE);
    run.await();
  }

  private long sleeps() {
    return ManagementFactory.getThreadMXBean()
        .getThreadInfo(thread.get().threadId())
        .getWaitedCount();
  }

  @Test
  void aTaskIsRunWhenItIsDueAndNotBefore() throws InterruptedException {
    long begin = System.nanoTime();
    await(Duration.ofMillis(30));
    assertThat(Duration.ofNanos(System.nanoTime() - begin))
        .isGreaterThanOrEqualTo(Duration.ofMillis(30));
    await(Duration.ZERO);
  }

  @Test
  void itSleepsUntilSomethingIsDue() throws InterruptedException {
    var _ = scheduler.scheduleOnce(LONG, () -> {}, HERE);
    await(Duration.ofMillis(20));
    long before = sleeps();

    await(Duration.ofMillis(300));

    assertThat(sleeps() - before).isLessThan(10); // of 30 ticks
  }

  @Test
  void whatIsDueSoonerWakesIt() throws InterruptedException {
    var _ = scheduler.scheduleOnce(LONG, () -> {}, HERE);
    for (int i = 0; i < 5; i++) {
      await(Duration.ofMillis(i)); // or it would wait for an hour
    }
  }

  @Test
  void aCancelledTaskIsNotRun() throws InterruptedException {
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    var _ = scheduler.scheduleOnce(Duration.ofMillis(1), cancelled::join, HERE); // blocks the next
    Cancellable task = scheduler.scheduleOnce(Duration.ofMillis(20), runs::incrementAndGet, HERE);

    boolean wasWaiting = task.cancel();
    cancelled.complete(null);

    assertThat(wasWaiting).isTrue();
    assertThat(task.isCancelled()).isTrue();
    assertThat(task.cancel()).isFalse();
    await(Duration.ofMillis(40));
    assertThat(runs).hasValue(0);
  }

  @Test
  void aTaskThatFailedBlocksNoOther() throws InterruptedException {
    var _ =
        scheduler.scheduleOnce(
            Duration.ofMillis(1),
            () -> {
              throw new AssertionError("as it is to");
            },
            HERE);
    await(Duration.ofMillis(20));
  }

  @Test
  void aTaskIsRepeatedAtItsRateUntilItIsCancelled() throws InterruptedException {
    CountDownLatch turns = new CountDownLatch(5);
    long begin = System.nanoTime();
    Cancellable task =
        scheduler.scheduleAtFixedRate(
            Duration.ofMillis(10), Duration.ofMillis(10), turns::countDown, HERE);
    turns.await();
    assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(50));

    assertThat(task.cancel()).isTrue();

    assertThat(task.isCancelled()).isTrue();
  }

  @Test
  void whatIsAskedForLongBeforeWaitsForOtherTasks() throws InterruptedException {
    Duration interval = TicklessScheduler.SLACK.multipliedBy(4);
    int repetitions = 5;
    CountDownLatch turns = new CountDownLatch(2 * repetitions);
    for (int i = 0; i < repetitions; i++) {
      var _ =
          scheduler.scheduleWithFixedDelay(
              interval.plusMillis(20L * i), interval, turns::countDown, HERE);
    }
    long before = sleeps();

    int others = 0;
    for (; turns.getCount() > 0; others++) {
      await(Duration.ofMillis(180));
    }

    // One when another task is given to it, one until that is due, and few for repetitions.
    assertThat(sleeps() - before).isLessThan(2 * others + repetitions);
  }

  @Test
  void whatIsAskedForLongBeforeIsRunAlsoWhenNothingElseIsDue() throws InterruptedException {
    CountDownLatch turn = new CountDownLatch(1);
    Duration interval = TicklessScheduler.SLACK.multipliedBy(4);
    var _ = scheduler.scheduleAtFixedRate(interval, interval, turn::countDown, HERE);
    turn.await(); // the time-out of the class fails it
  }

  @Test
  void aRepeatedTaskThatFailedIsNotRepeated() throws InterruptedException {
    Cancellable task =
        scheduler.scheduleWithFixedDelay(
            Duration.ofMillis(1),
            Duration.ofMillis(1),
            () -> {
              throw new UnsupportedOperationException("as it is to");
            },
            HERE);

    await(Duration.ofMillis(30));

    assertThat(task.isCancelled()).isTrue();
  }

  @Test
  void atTheEndOnlyThatIsRunWhichHasToBe() {
    AtomicInteger runs = new AtomicInteger();
    var _ = scheduler.scheduleOnce(LONG, () -> runs.addAndGet(1), HERE);
    Scheduler.TaskRunOnClose last = () -> runs.addAndGet(10);
    var _ = scheduler.scheduleOnce(LONG, last, HERE);

    scheduler.close();

    assertThat(runs).hasValue(10);
    assertThatThrownBy(() -> scheduler.scheduleOnce(LONG, () -> {}, HERE))
        .isInstanceOf(IllegalStateException.class)
        .hasCauseInstanceOf(SchedulerException.class); // by which Pekko knows it
  }

  @Test
  void cancelledTasksDoNotStayUntilTheyAreDue() throws InterruptedException {
    var _ = scheduler.scheduleOnce(LONG.dividedBy(2), () -> {}, HERE); // they are behind this one
    WeakReference<Cancellable> first = new WeakReference<>(cancelHundred());
    for (int i = 0; i < 20; i++) {
      var _ = cancelHundred();
    }
    while (first.get() != null) { // until the time-out of this class
      System.gc();
      await(Duration.ofMillis(1));
    }
  }

  /** Cancels tasks that the scheduler has taken, and returns the first. */
  private Cancellable cancelHundred() throws InterruptedException {
    List<Cancellable> tasks =
        Stream.generate(() -> scheduler.scheduleOnce(LONG, () -> {}, HERE)).limit(100).toList();
    await(Duration.ofMillis(1));
    tasks.forEach(Cancellable::cancel);
    return tasks.getFirst();
  }
}
