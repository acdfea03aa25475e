package dev.memdi.store;

import dev.memdi.api.Clock;
import dev.memdi.config.Settings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Moves a store's long work off the event loop: a long command, a large entry, or the replay of a
 * log. So heartbeats, elections and other shards continue meanwhile.
 *
 * <p>Each run begins on the store's thread with a {@link LoopBudget}. If that is not enough, the
 * store lends its state to a child actor, which continues the run. The store touches nothing until
 * the child has returned the state. It can't stop before its child, so a storage engine is never
 * closed under a run.
 */
final class LongRuns {
  /** An edge gets its first report before it would retry a request. */
  private static final Duration REPORT_EVERY = Duration.ofMillis(200);

  private final ActorContext<Store.Command> context;
  private final TimerScheduler<Store.Command> timers;
  private final Clock clock;
  private final LoopBudget budget;
  private final long loopWork;
  private final PublishedTable table;
  private final Map<String, ActorRef<Runnable>> children = new HashMap<>();
  private boolean lent;

  LongRuns(
      ActorContext<Store.Command> context,
      TimerScheduler<Store.Command> timers,
      Clock clock,
      LoopBudget budget,
      long loopWork,
      PublishedTable table) {
    this.context = context;
    this.timers = timers;
    this.clock = clock;
    this.budget = budget;
    this.loopWork = loopWork;
    this.table = table;
  }

  /** Whether only the child may use the state. */
  boolean isLent() {
    return lent;
  }

  /**
   * Returns whether the work was completed within the budget.
   *
   * @param known the part of its units that is known in advance
   * @param work continues where it was interrupted, if it is called again
   */
  boolean tryOnLoop(long known, Runnable work) {
    try {
      budget.limitTo(loopWork).spend(known);
      work.run();
      budget.end();
      return true;
    } catch (LoopBudget.Exceeded e) {
      return false;
    }
  }

  /** Completes the work on another thread. The store then gets {@link Store.Returned}. */
  void lend(Runnable work, Runnable then) {
    budget.timer.runBy(clock::nanos);
    lent = true;
    table.setBusy(true);
    if (!timers.isTimerActive(Store.BusyTimer.class)) {
      timers.startTimerWithFixedDelay(
          Store.BusyTimer.class, new Store.BusyTimer(), REPORT_EVERY, REPORT_EVERY);
    }
    budget.lift(table::isAbandoned);
    child("long-runs")
        .tell(() -> {
          try {
            work.run();
          } finally {
            budget.endTurn();
          }
          context.getSelf().tell(new Store.Returned(then));
        });
  }

  void returned() {
    lent = false;
    budget.timer.runBy(null);
    budget.end();
  }

  /** No command waits for a long run any more. */
  void caughtUp() {
    table.setBusy(false);
    timers.cancel(Store.BusyTimer.class);
  }

  /** Does work on a view, beside the store, which then runs the result. Thread-safe. */
  void scan(Function<LoopBudget, Runnable> work) {
    LoopBudget own = new LoopBudget();
    own.lift(table::isAbandoned);
    Runnable task = () -> context.getSelf().tell(new Store.Run(work.apply(own)));
    context.getSelf().tell(new Store.Run(() -> child("long-scans").tell(task)));
  }

  /** Lets the store continue its postponed reads after its other messages. Thread-safe. */
  void resumeReads() {
    context.getSelf().tell(new Store.ResumeReads());
  }

  /** The store watches it, and fails if it does. */
  private ActorRef<Runnable> child(String name) {
    return children.computeIfAbsent(
        name,
        _ -> {
          ActorRef<Runnable> child =
              context.spawn(
                  Behaviors.receiveMessage(task -> {
                    try {
                      task.run();
                    } catch (LoopBudget.Exceeded e) {
                      // The replica has ended. Its state is void, so the store never gets it back.
                    }
                    return Behaviors.same();
                  }),
                  name,
                  DispatcherSelector.fromConfig(Settings.LONG_RUNS));
          context.watch(child);
          return child;
        });
  }
}
