package dev.memdi.cluster.actor;

import java.time.Duration;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** An {@link Actor} with timers. */
public abstract class TimedActor<T> extends Actor<T> {
  protected final TimerScheduler<T> timers;

  protected TimedActor(ActorContext<T> context, TimerScheduler<T> timers) {
    super(context);
    this.timers = timers;
  }

  /** A behavior that needs both its context and its timers to start. */
  public static <T> Behavior<T> setup(
      BiFunction<ActorContext<T>, TimerScheduler<T>, Behavior<T>> start) {
    return Behaviors.setup(context -> Behaviors.withTimers(timers -> start.apply(context, timers)));
  }

  /** Starts a timer, unless one is running. Its key is the class of the message. */
  protected final void scheduleOnce(T message, Duration delay) {
    if (!timers.isTimerActive(message.getClass())) {
      timers.startSingleTimer(message.getClass(), message, delay);
    }
  }
}
