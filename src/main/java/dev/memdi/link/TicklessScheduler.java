package dev.memdi.link;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A scheduler for an actor system that is often idle. Pekko's own wakes at every tick. This one
 * sleeps until the next tick that has a task. It is equally precise, except for tasks with a long
 * delay (heartbeats of the membership, gossip, clean-ups). These may run late by up to {@link
 * #SLACK}, so that one wake-up serves several of them.
 *
 * <pre>
 *   any thread ── task ──► arrived ──► waiting, by due time ──► the task's executor
 *                             └─ wakes the scheduler's thread only if that would sleep for too long
 * </pre>
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
  private static final long AWAKE = Long.MIN_VALUE;

  /** With fewer waiting tasks, cancelled ones stay until they are due. */
  private static final int MIN_CLEANED = 1000;

  /** More than the heartbeat interval of an idle leader. */
  static final Duration SLACK = Duration.ofMillis(250);

  /** Tasks with at least this delay have slack. */
  private static final long LONG_BEFORE = 4 * SLACK.toNanos();

  private static final ExecutionContext IN_THIS_THREAD =
      ExecutionContexts.fromExecutor(Runnable::run);

  private final long tickNanos;
  private final Duration patience;
  private final long start;
  private final Queue<ScheduledTask> arrived = new ConcurrentLinkedQueue<>();
  private final PriorityQueue<ScheduledTask> punctual = new PriorityQueue<>();
  private final PriorityQueue<ScheduledTask> withSlack = new PriorityQueue<>();
  private final Thread thread;

  private int cleansAt = MIN_CLEANED;
  private long lastDue;

  /**
   * When the next punctual task is expected, if they continue at the interval of the last two. A
   * task that runs often schedules the next one each time, and would have to wake the thread if
   * that slept for longer.
   */
  private long nextAtThisPace;

  private volatile long sleepsUntil = AWAKE;
  private volatile boolean closed;

  /** Called by Pekko with the configuration of the actor system. */
  public TicklessScheduler(Config config, LoggingAdapter unused, ThreadFactory threads) {
    tickNanos = config.getDuration("pekko.scheduler.tick-duration").toNanos();
    patience = config.getDuration("pekko.scheduler.shutdown-timeout");
    long now = System.nanoTime();
    start = now - Math.floorMod(now, tickNanos); // all nodes of a machine have the same ticks
    thread = threads.newThread(this::run);
    thread.start();
  }

  @Override
  public double maxFrequency() {
    return 1e9 / tickNanos;
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    if (delay.length() <= 0 && !closed) {
      executor.execute(task);
      return Cancellable.alreadyCancelled();
    }
    return add(now() + delay.toNanos(), delay.toNanos(), task, executor);
  }

  @Override
  public Cancellable scheduleWithFixedDelay(
      FiniteDuration first, FiniteDuration delay, Runnable task, ExecutionContext executor) {
    return new Repetition(first, delay, task, executor, 1);
  }

  @Override
  @SuppressWarnings("deprecation") // callers should not use it, but every scheduler must have it
  public Cancellable schedule(
      FiniteDuration first, FiniteDuration interval, Runnable task, ExecutionContext executor) {
    return new Repetition(first, interval, task, executor, Integer.MAX_VALUE);
  }

  /**
   * A repeated task. The scheduler's own thread schedules the next run. Any other thread would have
   * to wake it for that.
   */
  private final class Repetition implements Cancellable, Runnable {
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private final AtomicInteger owed = new AtomicInteger();
    private final int maxOwed;
    private final long interval;
    private final Runnable task;
    private final ExecutionContext executor;
    private long due;

    /**
     * @param maxOwed the maximum number of runs that are made up for when the task or its thread
     *     was late
     */
    Repetition(
        FiniteDuration first,
        FiniteDuration interval,
        Runnable task,
        ExecutionContext executor,
        int maxOwed) {
      if (interval.length() <= 0) {
        throw new IllegalArgumentException("an interval of " + interval);
      }
      this.maxOwed = maxOwed;
      this.interval = interval.toNanos();
      this.task = task;
      this.executor = executor;
      this.due = now() + first.toNanos();
      awaitTurn(first.toNanos());
    }

    private void awaitTurn(long delay) {
      var _ = add(due, delay, this::turn, IN_THIS_THREAD);
    }

    private void turn() {
      if (isCancelled()) {
        return;
      }
      if (owed.getAndUpdate(turns -> Math.min(turns + 1, maxOwed)) == 0) {
        executor.execute(this);
      }
      due = maxOwed == 1 ? now() + interval : due + interval;
      try {
        awaitTurn(interval);
      } catch (IllegalStateException e) {
        cancelled.set(true); // the scheduler has stopped
      }
    }

    /** Runs the task once for each run that is owed. */
    @Override
    public void run() {
      try {
        do {
          if (!isCancelled()) {
            task.run();
          }
        } while (owed.decrementAndGet() > 0);
      } catch (SchedulerException | IllegalStateException e) {
        cancelled.set(true); // the receiver has stopped
      } catch (RuntimeException e) {
        cancelled.set(true); // a failed task is not repeated
        throw e;
      }
    }

    @Override
    public boolean cancel() {
      return cancelled.compareAndSet(false, true);
    }

    @Override
    public boolean isCancelled() {
      return cancelled.get();
    }
  }

  private ScheduledTask add(long due, long delay, Runnable runnable, ExecutionContext executor) {
    long tick = Math.ceilDiv(due, tickNanos) * tickNanos;
    long slack = delay < LONG_BEFORE ? 0 : SLACK.toNanos();
    ScheduledTask task = new ScheduledTask(runnable, tick, slack, executor);
    arrived.add(task);
    if (closed && task.cancel()) {
      String why = "the scheduler is closed";
      throw new IllegalStateException(why, new SchedulerException(why));
    }
    if (task.latest() < sleepsUntil) {
      LockSupport.unpark(thread);
    }
    return task;
  }

  private long now() {
    return System.nanoTime() - start;
  }

  private void run() {
    while (!closed) {
      takeArrived();
      if (!runNext(punctual) && !runNext(withSlack)) {
        long until = Math.min(latest(punctual), latest(withSlack));
        sleep(nextAtThisPace > now() ? Math.min(until, nextAtThisPace) : until);
      }
    }
  }

  private boolean runNext(PriorityQueue<ScheduledTask> waiting) {
    ScheduledTask next = waiting.peek();
    if (next == null || next.due() > now()) {
      return false;
    }
    waiting.remove().execute();
    if (!next.hasSlack() && next.due() > lastDue) {
      nextAtThisPace = next.due() + next.due() - lastDue;
      lastDue = next.due();
    }
    return true;
  }

  private static long latest(PriorityQueue<ScheduledTask> waiting) {
    ScheduledTask next = waiting.peek();
    while (next != null && next.isOver()) {
      waiting.remove();
      next = waiting.peek();
    }
    return next == null ? Long.MAX_VALUE : next.latest();
  }

  private void takeArrived() {
    for (ScheduledTask task = arrived.poll(); task != null; task = arrived.poll()) {
      if (!task.isOver()) {
        (task.hasSlack() ? withSlack : punctual).add(task);
      }
    }
    if (punctual.size() + withSlack.size() > cleansAt) {
      punctual.removeIf(ScheduledTask::isOver);
      withSlack.removeIf(ScheduledTask::isOver);
      cleansAt = Math.max(MIN_CLEANED, 2 * (punctual.size() + withSlack.size()));
    }
  }

  /**
   * Sleeps until {@code until}. A thread that adds an earlier task reads this time afterwards, and
   * wakes the scheduler.
   */
  private void sleep(long until) {
    sleepsUntil = until;
    if (arrived.isEmpty() && !closed) {
      LockSupport.parkNanos(this, until - now());
    }
    sleepsUntil = AWAKE;
  }

  /** Runs the tasks that must run at shutdown, and accepts no others. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    try {
      if (thread.join(patience)) {
        takeArrived();
        punctual.forEach(ScheduledTask::close);
        withSlack.forEach(ScheduledTask::close);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
