package dev.memdi.routing;

import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.Transfers;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Asks for one page of a shard's committed entries: first the probable leader, then all nodes. Only
 * a leader answers.
 */
final class LogQuery {
  private static final Duration AGAIN = Duration.ofMillis(300);
  private static final int MAX_ATTEMPTS = 5;

  private sealed interface Command {}

  private record Ask() implements Command {}

  private record Arrived(LogPage page) implements Command {}

  private LogQuery() {}

  /** Ends with one call of the request's callback. */
  static Behavior<?> create(ShardSession.ReadLog read, ReplicaRefs refs, List<Peer> nodes) {
    return TimedActor.<Command>setup((context, timers) -> {
      ActorRef<LogPage> replyTo = context.messageAdapter(LogPage.class, Arrived::new);
      var request = new Replicator.ReadLog(read.reader(), read.after(), read.maxBytes(), replyTo);
      refs.replicator(nodes.getFirst()).tell(request);
      timers.startTimerWithFixedDelay(Ask.class, new Ask(), AGAIN.dividedBy(3), AGAIN);
      int[] attempts = {1};
      return Behaviors.receiveMessage(command -> {
        if (command instanceof Arrived(LogPage page)) {
          return end(read, page);
        } else if (Transfers.of(context.getSystem()).bytesInFlight(replyTo) > 0) {
          attempts[0] = 1; // a large page is in transit
        } else if (attempts[0]++ < MAX_ATTEMPTS) {
          nodes.forEach(node -> refs.replicator(node).tell(request));
        } else {
          return end(read, LogPage.of(LogPage.Status.SILENT));
        }
        return Behaviors.same();
      });
    });
  }

  private static Behavior<Command> end(ShardSession.ReadLog read, LogPage page) {
    read.whenDone().accept(page);
    return Behaviors.stopped();
  }
}
