package dev.memdi.placement;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.placement.core.PlacementSettings;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Assigns replicas to nodes. Every node runs this actor, but only the one on the catalog's leader
 * plans. It asks all nodes for their {@link NodeDescription}, and writes the decisions of its
 * {@link BalancerTerm} to the catalog, one at a time. The others only answer it.
 */
public final class Balancer extends TimedActor<Balancer.Command> {
  /** The balancer's name among its node's actors. */
  public static final String NAME = "balancer";

  private static final String PATH = "/system/memdi/" + NAME;

  public sealed interface Command {}

  /** A message between balancers: {@link BalancerSerializer} has its codec. */
  public sealed interface Remote extends Command {}

  record Describe(ActorRef<Command> replyTo) implements Remote {}

  record Described(NodeDescription node) implements Remote {}

  public record ViewChanged(ClusterView view) implements Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  /** Whether this node leads the catalog's shard. */
  public record LeaderChanged(boolean isThisNode) implements Command {}

  private record AskAll() implements Command {}

  private record Written(BalancerTerm.Planned planned, Outcome outcome) implements Command {}

  /** The interval between requests for reports while something changes. */
  static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);

  /**
   * The dependencies of a balancer.
   *
   * @param self the name of this node
   * @param description describes this node
   * @param keyspaces those whose shards are placed
   * @param replicas how many replicas each shard should have
   * @param router of the catalog's keyspace
   * @param leaderless the leaderless keyspaces of the configuration
   * @param findings of this node, which get the warnings about zones while it balances
   */
  public record Parts(
      String self,
      Clock clock,
      Supplier<NodeDescription> description,
      Function<ClusterCatalog, List<Keyspace>> keyspaces,
      int replicas,
      Supplier<PlacementSettings> settings,
      Router router,
      List<LeaderlessKeyspace> leaderless,
      Findings findings) {}

  private final Parts parts;
  private final ActorLocator locator;
  private final MessageSender sender;
  private final Set<String> awaited = new HashSet<>();
  private ClusterView view = ClusterView.EMPTY;
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private boolean leads;
  private Optional<BalancerTerm> term = Optional.empty();
  private volatile List<Finding> findings = List.of();
  private boolean isWriting;
  private long needed; // the cached catalog must include this revision before the next plan

  private Balancer(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context, timers);
    this.parts = parts;
    this.locator = new ActorLocator(context.getSystem());
    this.sender = new MessageSender(context.getSystem());
    parts.findings().watch(() -> findings);
  }

  public static Behavior<Command> create(Parts parts) {
    return TimedActor.setup((context, timers) -> new Balancer(context, timers, parts));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Describe(ActorRef<Command> replyTo) -> {
        NodeDescription own = parts.description().get();
        sender.send(replyTo, new Described(own), BalancerSerializer.sizeEstimate(own));
      }
      case Described(NodeDescription node) -> heard(node);
      case ViewChanged changed -> view = changed.view();
      case CatalogChanged changed -> {
        if (changed.catalog().generation() != catalog.generation()) {
          needed = 0; // a rebuilt catalog counts its revisions from the start
        }
        catalog = changed.catalog();
        updateTerm();
        askSoon();
      }
      case LeaderChanged changed -> {
        leads = changed.isThisNode();
        updateTerm();
      }
      case AskAll _ -> askAll();
      case Written(BalancerTerm.Planned planned, Outcome outcome) -> {
        isWriting = false;
        if (outcome instanceof Outcome.Done(Result result, var _)) {
          needed = ClusterCatalog.revision(result).index();
          if (!planned.change().isEmpty()) {
            context.getLog().info("moving {}", planned.change());
          }
        }
      }
    }
    return this;
  }

  /** Begins or ends the time in which this node balances. */
  private void updateTerm() {
    boolean balances = leads && catalog.isKnown();
    if (balances && term.isEmpty()) {
      BalancerTerm.Goals goals =
          new BalancerTerm.Goals(parts.keyspaces(), parts.replicas(), parts.settings());
      term = Optional.of(new BalancerTerm(parts.self(), goals, parts.clock(), catalog));
      askIn(BUSY_INTERVAL);
    } else if (!balances && term.isPresent()) {
      term = Optional.empty();
      findings = List.of();
      timers.cancel(AskAll.class);
    }
  }

  private void askIn(Duration pause) {
    timers.startSingleTimer(AskAll.class, new AskAll(), pause);
  }

  /** Something has changed that may need moves, such as a drain. */
  private void askSoon() {
    if (term.filter(present -> !present.isBusy()).isPresent()) {
      term.get().wake();
      askIn(BUSY_INTERVAL);
    }
  }

  private void askAll() {
    if (!awaited.isEmpty()) {
      plan(); // without the answers of silent nodes
    }
    awaited.clear();
    for (ClusterView.Node node : view.holders().nodes()) {
      String name = node.id().name();
      if (node.reachable() && !name.equals(parts.self())) {
        awaited.add(name);
        locator.<Command>actorAt(node.address(), PATH).tell(new Describe(context.getSelf()));
      }
    }
    awaited.add(parts.self());
    heard(parts.description().get());
    Duration atRest = parts.settings().get().reportInterval();
    term.ifPresent(present -> askIn(present.isBusy() ? BUSY_INTERVAL : atRest));
  }

  private void heard(NodeDescription node) {
    term.ifPresent(present -> present.heard(node));
    awaited.remove(node.report().node());
    if (awaited.isEmpty()) {
      plan();
    }
  }

  private void plan() {
    term.ifPresent(present -> present.areSick(view.sick().keySet()));
    term.ifPresent(present -> findings = present.findings(catalog, parts.leaderless()));
    if (!isWriting && catalog.epoch() > needed) {
      term.flatMap(present -> present.next(catalog)).ifPresent(this::write);
    }
  }

  private void write(BalancerTerm.Planned planned) {
    isWriting = true;
    parts
        .router()
        .submit(
            ClusterCatalog.request(planned.write()),
            outcome -> tellSelf(new Written(planned, outcome)));
  }
}
