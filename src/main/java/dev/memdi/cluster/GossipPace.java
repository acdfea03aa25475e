package dev.memdi.cluster;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.InternalClusterAction.GossipTick$;
import org.apache.pekko.cluster.InternalClusterAction.LeaderActionsTick$;

/**
 * Makes Pekko Cluster gossip often while the membership changes, because a start, restart or
 * departure takes several rounds in a row. At other times there is no news, and each message wakes
 * several threads on both nodes. Pekko's own interval is enough then.
 */
final class GossipPace {
  sealed interface Command {}

  /** The cluster has changed. */
  record Changed() implements Command {}

  private record Round() implements Command {}

  static final Duration INTERVAL = Duration.ofMillis(200);

  /** After this many rounds without a change, gossip returns to its usual pace. */
  static final int ROUNDS = 15;

  /** The messages of Pekko's own timers: gossip, and do the leader's tasks. */
  private static final List<Object> ROUND =
      List.of(GossipTick$.MODULE$, LeaderActionsTick$.MODULE$);

  private final TimerScheduler<Command> timers;
  private final Consumer<Object> cluster;
  private int roundsLeft;

  private GossipPace(TimerScheduler<Command> timers, Consumer<Object> cluster) {
    this.timers = timers;
    this.cluster = cluster;
  }

  static Behavior<Command> create(ActorSystem system) {
    ActorSelection daemon = system.actorSelection(Introduction.DAEMON);
    return create(tick -> daemon.tell(tick, org.apache.pekko.actor.ActorRef.noSender()));
  }

  /**
   * @param cluster receives the messages of Pekko's timers
   */
  static Behavior<Command> create(Consumer<Object> cluster) {
    return Behaviors.withTimers(timers -> {
      GossipPace pace = new GossipPace(timers, cluster);
      return Behaviors.receiveMessage(pace::on);
    });
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case Changed _ -> {
        if (roundsLeft == 0) {
          timers.startTimerWithFixedDelay(Round.class, new Round(), INTERVAL);
        }
        roundsLeft = ROUNDS;
      }
      case Round _ -> {
        ROUND.forEach(cluster);
        roundsLeft--;
        if (roundsLeft == 0) {
          timers.cancel(Round.class);
        }
      }
    }
    return Behaviors.same();
  }
}
