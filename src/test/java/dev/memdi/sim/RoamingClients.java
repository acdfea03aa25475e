package dev.memdi.sim;

import dev.memdi.api.ClientSession;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.WriteNumber;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Clients that number their writes, and retry a write at one node after another until they learn
 * its outcome.
 */
final class RoamingClients {
  private final World world;
  private final Cluster cluster;
  private final Edge edge;
  private final Coverage coverage;
  private final RandomGenerator random;
  private final Map<Integer, WriteNumber> last = new HashMap<>(); // by client
  private long session;

  RoamingClients(World world, Cluster cluster, Edge edge, Coverage coverage) {
    this.world = world;
    this.cluster = cluster;
    this.edge = edge;
    this.coverage = coverage;
    this.random = world.random().split();
    this.session = ClientSession.first(random);
  }

  /**
   * Executes a write of a client that does one after the other.
   *
   * @param router the router of its key at a node
   */
  void submit(
      int client,
      Cluster.Life first,
      Function<Cluster.Life, Router> router,
      Request write,
      Consumer<Outcome> whenDone) {
    WriteNumber number =
        last.merge(
            client,
            next(++session, 1),
            (before, fresh) ->
                random.nextInt(8) == 0 ? fresh : next(before.session(), before.sequence() + 1));
    new Write(router, write.with(number), whenDone).sendTo(first);
  }

  private static WriteNumber next(long session, long sequence) {
    return new WriteNumber(session, sequence, sequence);
  }

  private final class Write {
    private final Function<Cluster.Life, Router> router;
    private final Request request;
    private final Consumer<Outcome> whenDone;
    private final long deadline;
    private int attempts;
    private boolean over;

    Write(Function<Cluster.Life, Router> router, Request request, Consumer<Outcome> whenDone) {
      this.router = router;
      this.request = request;
      this.whenDone = whenDone;
      this.deadline = world.nanos() + request.timeout().toNanos();
    }

    void sendTo(Cluster.Life node) {
      attempts++;
      Request sent = request.within(Duration.ofNanos(deadline - world.nanos()));
      edge.submit(
          router.apply(node),
          sent,
          outcome -> {
            if (tellsAll(outcome)) {
              end(outcome);
            }
          });
      world.schedule(Duration.ofMillis(50 + random.nextInt(1_500)), this::sendAgain);
    }

    /** Whether it holds for all attempts, and not just for the one that is answered. */
    private boolean tellsAll(Outcome outcome) {
      return switch (outcome) {
        case Outcome.Done done -> true;
        case Outcome.Refused refused -> attempts == 1 || refused.refusal().isOfTheData();
        case Outcome.Unknown unknown -> false;
      };
    }

    private void sendAgain() {
      List<Cluster.Life> nodes = List.copyOf(cluster.lives());
      if (over) {
        return;
      }
      if (deadline - world.nanos() < 1_000_000) {
        end(new Outcome.Unknown("no node has told"));
      } else if (nodes.isEmpty()) {
        world.schedule(Duration.ofMillis(100), this::sendAgain);
      } else {
        coverage.count("write sent through another node");
        sendTo(nodes.get(random.nextInt(nodes.size())));
      }
    }

    private void end(Outcome outcome) {
      if (!over) {
        over = true;
        whenDone.accept(outcome);
      }
    }
  }
}
