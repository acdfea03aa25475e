package dev.memdi.placement;

import static java.util.Objects.requireNonNull;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Seats;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.cluster.LeaderPreference;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.placement.core.PrimaryPlan;
import dev.memdi.placement.core.PrimaryRecord;
import dev.memdi.routing.Primary;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps a node's {@link Primary} and its {@link LeaderPreference} current. The monitor on the
 * catalog's leader writes what {@link PrimaryPlan} decides. A hand-over is written by the node that
 * received the request for it.
 *
 * <p>Monitors also send each new record to each other. So a node learns of a change at once, even
 * if its replica of the catalog is behind, or if it still waits for the answer of a dead one.
 */
public final class PrimaryMonitor extends TimedActor<PrimaryMonitor.Command> {
  public sealed interface Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  /** Whether this node leads the catalog's shard. */
  public record LeaderChanged(boolean isThisNode) implements Command {}

  /** That process has certainly ended. */
  public record Crashed(NodeId node) implements Command {}

  private record Asked(Primary.HandOver request) implements Command {}

  private record Heard(NodeId from, PrimaryRecord record) implements Command {}

  private record Greet(NodeId node) implements Command {}

  private record Forget(NodeId node) implements Command {}

  private record Recheck() implements Command {}

  private record Written(Outcome outcome) implements Command {}

  private static final Duration SOON = Duration.ofMillis(200);

  /** No message announces a change of the settings, so the catalog's leader looks now and then. */
  private static final Duration AT_REST = Duration.ofSeconds(5);

  /** Short, so that a node that was cut off does not deliver an old decision when it is back. */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

  private static final long HAND_OVER_MILLIS = 3_000;

  /** How long a node that has just joined names no primary, unless another node greets it. */
  private static final long GREETING_MILLIS = 3_000;

  /**
   * The dependencies of a monitor.
   *
   * @param gathers whether leaders should gather, given the number of nodes that share the replicas
   * @param router of the catalog's keyspace
   * @param preferences receives each change
   */
  public record Parts(
      Clock clock,
      LongPredicate gathers,
      Keyspaces configured,
      Router router,
      Peers peers,
      Primary primary,
      Consumer<LeaderPreference> preferences) {}

  private record Waiting(Primary.HandOver request, long since) {}

  private final Parts parts;
  private final PrimaryPlan plan;
  private final List<Waiting> waiting = new ArrayList<>();
  private final Map<NodeId, PrimaryRecord> heard = new TreeMap<>(); // until the view has the sender
  private ClusterView view = ClusterView.EMPTY;
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private LeaderPreference preference = LeaderPreference.SPREAD;
  private long sharingNodes;
  private long joinedAt;
  private boolean isInformed; // the cached catalog of an earlier run may name a former primary
  private boolean leads;
  private boolean isWriting;
  private boolean hasFailed; // a write, since the last recheck
  private long needed; // the cached catalog must include this revision before the next write

  private PrimaryMonitor(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context, timers);
    context.setLoggerName(PrimaryMonitor.class);
    this.parts = parts;
    this.plan = new PrimaryPlan(parts.peers().self());
  }

  /** Starts the monitor. The node names no primary until the monitor does. */
  public static ActorRef<Command> spawn(ActorContext<?> parent, Parts parts) {
    ActorRef<Command> monitor =
        parent.spawn(
            TimedActor.setup((context, timers) -> new PrimaryMonitor(context, timers, parts)),
            "primary");
    parts.primary().follow(request -> monitor.tell(new Asked(request)));
    parts
        .peers()
        .serve(
            PeerNote.Topic.PRIMARY,
            new Peers.StatefulService() {
              @Override
              public Bytes handle(NodeId from, PeerNote note) {
                monitor.tell(new Heard(from, PrimaryEntry.read(note)));
                return Bytes.EMPTY;
              }

              @Override
              public void greet(NodeId node) {
                monitor.tell(new Greet(node));
              }

              @Override
              public void forget(NodeId node) {
                monitor.tell(new Forget(node));
              }
            });
    return monitor;
  }

  @Override
  protected void onStop() {
    parts.primary().follow(request -> request.whenDone().accept(false));
    waiting.forEach(each -> each.request().whenDone().accept(false));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case ViewChanged changed -> {
        joinedAt = view.nodes().isEmpty() ? now() : joinedAt;
        view = changed.view();
        plan.viewChanged(view);
      }
      case CatalogChanged changed -> catalogChanged(changed.catalog());
      case LeaderChanged changed -> leads = changed.isThisNode();
      case Crashed(NodeId node) -> plan.crashed(node);
      case Asked(Primary.HandOver request) -> waiting.add(new Waiting(request, now()));
      case Heard(NodeId from, PrimaryRecord record) -> heard.put(from, record);
      case Greet(NodeId node) -> parts.peers().sendState(node, PrimaryEntry.note(plan.current()));
      case Forget(NodeId node) -> heard.remove(node);
      case Recheck _ -> hasFailed = false;
      case Written(Outcome outcome) -> {
        isWriting = false;
        if (outcome instanceof Outcome.Done(Result result, var _)) {
          needed = ClusterCatalog.revision(result).index();
        } else {
          hasFailed = true;
        }
      }
    }
    takeHeard();
    plan.advanceTo(now());
    publish();
    waiting.removeIf(this::ends);
    write();
    awaitRecheck();
    return this;
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(parts.clock().nanos());
  }

  private boolean hasJoined() {
    return !view.nodes().isEmpty();
  }

  private void catalogChanged(ClusterCatalog changed) {
    if (changed.generation() != catalog.generation()) {
      needed = 0; // a rebuilt catalog counts its revisions from the start
    }
    catalog = changed;
    sharingNodes = PrimaryEntry.sharingNodes(catalog, parts.configured());
    int first = catalog.keyspaces().serving(parts.configured().byDefault()).first();
    plan.firstShardIsOn(catalog.assignments().getOrDefault(first, Seats.ANYWHERE).nodes());
    plan.drainingChanged(catalog.draining());
    if (learn(PrimaryEntry.read(catalog))) {
      PeerNote news = PrimaryEntry.note(plan.current());
      parts.peers().nodes().forEach(node -> parts.peers().sendState(node, news));
    }
  }

  /** A node that is not in the view may have the data of another cluster. */
  private void takeHeard() {
    for (NodeId from : List.copyOf(heard.keySet())) {
      if (view.node(from).isPresent()) {
        isInformed = true;
        learn(requireNonNull(heard.remove(from)));
      }
    }
  }

  private boolean learn(PrimaryRecord record) {
    String before = plan.current().node();
    boolean isNews = plan.learn(record, now());
    if (isNews && !before.isEmpty() && !before.equals(record.node())) {
      context
          .getLog()
          .info("{} is the primary in place of {}: {}", record.node(), before, record.why().text());
    }
    return isNews;
  }

  private void publish() {
    if (!hasJoined()) {
      return;
    }
    isInformed |= view.nodes().size() == 1 || now() - joinedAt > GREETING_MILLIS;
    PrimaryRecord record = plan.current();
    boolean isNamed = !record.node().isEmpty() && !plan.isAbandoned();
    if (isInformed) {
      parts.primary().catalogNames(isNamed ? Optional.of(record.node()) : Optional.empty());
    }
    boolean gathers = record.node().isEmpty() ? gathers() : record.gathers();
    LeaderPreference wanted =
        new LeaderPreference(gathers, gathers && isInformed ? record.node() : "", plan.avoided());
    if (!wanted.equals(preference)) {
      preference = wanted;
      parts.preferences().accept(wanted);
    }
  }

  private boolean gathers() {
    return parts.gathers().test(sharingNodes);
  }

  /** Answers a request for a hand-over if it is done, impossible or overdue. */
  private boolean ends(Waiting each) {
    Primary.HandOver request = each.request();
    boolean isDone = parts.primary().name().filter(request::isDoneBy).isPresent();
    if (isDone
        || !hasJoined()
        || handOver(request).isEmpty()
        || now() - each.since() > HAND_OVER_MILLIS) {
      request.whenDone().accept(isDone);
      return true;
    }
    return false;
  }

  private Optional<PrimaryRecord> handOver(Primary.HandOver request) {
    return plan.handOver(gathers(), request.from(), request.to());
  }

  private void write() {
    boolean isBehind = catalog.epoch() <= needed || catalog.age() <= plan.current().age();
    if (isWriting || hasFailed || isBehind || !hasJoined() || !isInformed) {
      return;
    }
    Optional<PrimaryRecord> wanted = Optional.empty();
    if (!waiting.isEmpty()) {
      wanted = handOver(waiting.getFirst().request());
    } else if (leads) {
      wanted = Optional.of(plan.next(gathers(), parts.primary().name().orElse("")));
    }
    if (wanted.filter(record -> !record.agreesWith(PrimaryEntry.read(catalog))).isPresent()) {
      isWriting = true;
      String recorder = parts.peers().self().name();
      var write = PrimaryEntry.write(catalog, wanted.get(), recorder, parts.clock().epochMillis());
      parts
          .router()
          .submit(
              Router.ownRequest(write, WRITE_TIMEOUT), outcome -> tellSelf(new Written(outcome)));
    }
  }

  private void awaitRecheck() {
    boolean waits = hasFailed || !waiting.isEmpty() || !isInformed || !plan.isSettled();
    if (waits && !view.nodes().isEmpty() && !timers.isTimerActive(SOON)) {
      timers.startSingleTimer(SOON, new Recheck(), SOON);
    }
    if (leads && !timers.isTimerActive(AT_REST)) {
      timers.startSingleTimer(AT_REST, new Recheck(), AT_REST);
    }
  }
}
