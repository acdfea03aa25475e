package dev.memdi.catalog.rebuild;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Executes an operator's command to rebuild the catalog, in these phases:
 *
 * <ol>
 *   <li>query: a catalog that answers is left alone;
 *   <li>prepare: a majority of the nodes promises to accept no earlier generation;
 *   <li>read the newest cached catalog;
 *   <li>bootstrap: the same majority takes part in the new generation;
 *   <li>fill it entry by entry, {@code cluster} last;
 *   <li>follow: this node caches the new catalog.
 * </ol>
 */
final class CatalogRebuild extends TimedActor<CatalogRebuild.Command> {
  sealed interface Command {}

  /** This node's replica of a generation has started. */
  record Running(Generations.Started started) implements Command {}

  /** This node has cached that generation completely, and serves requests to it. */
  record Followed(int generation) implements Command {}

  private record Queried(CatalogStatusQuery.Findings findings) implements Command {}

  private record Answered(GenerationMessage.Answer answer) implements Command {}

  private record Written(Outcome outcome) implements Command {}

  private record WriteAgain() implements Command {}

  private record Timeout(Phase phase) implements Command {}

  private enum Phase {
    QUERY(Duration.ofSeconds(10)),
    PREPARE(Duration.ofSeconds(3)),
    READ(Duration.ofSeconds(5)),
    BOOTSTRAP(Duration.ofSeconds(10)),
    FILL(Duration.ofSeconds(20)),
    FOLLOW(Duration.ofSeconds(15)); // a question to a replica that is just created waits for 7 s

    private final Duration lasts;

    Phase(Duration lasts) {
      this.lasts = lasts;
    }
  }

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final CatalogStatusQuery.Context around;
  private final Consumer<Verdict> whenDone;
  private final ActorRef<GenerationMessage.Answer> answers;
  private final TreeMap<NodeId, GenerationMessage.State> states = new TreeMap<>();
  private final Deque<Operation.Write> writes = new ArrayDeque<>();
  private Phase phase = Phase.QUERY;
  private Optional<RebuildPlan> plan = Optional.empty();
  private Optional<Router> router = Optional.empty();
  private List<String> silent = List.of();
  private boolean isFollowed;

  private CatalogRebuild(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      CatalogStatusQuery.Context around,
      Consumer<Verdict> whenDone) {
    super(context, timers);
    this.around = around;
    this.whenDone = whenDone;
    this.answers = context.messageAdapter(GenerationMessage.Answer.class, Answered::new);
    begin(Phase.QUERY);
    context.spawnAnonymous(
        CatalogStatusQuery.create(around, findings -> tellSelf(new Queried(findings))));
  }

  static Behavior<Command> create(CatalogStatusQuery.Context around, Consumer<Verdict> whenDone) {
    return TimedActor.setup(
        (context, timers) -> new CatalogRebuild(context, timers, around, whenDone));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    return switch (command) {
      case Queried(CatalogStatusQuery.Findings findings) -> queried(findings);
      case Answered(GenerationMessage.State answer) -> {
        states.put(answer.node(), answer);
        yield proceed(false);
      }
      case Answered(GenerationMessage.Cache(var content)) ->
          phase == Phase.READ ? bootstrap(content) : this;
      case Running(Generations.Started started) -> {
        if (plan.filter(made -> made.generation() == started.generation()).isPresent()) {
          router = Optional.of(started.router());
        }
        yield proceed(false);
      }
      case Followed(int followed) -> {
        isFollowed |= plan.filter(made -> made.generation() == followed).isPresent();
        yield proceed(false);
      }
      case Written(Outcome outcome) -> written(outcome);
      case WriteAgain _ -> write();
      case Timeout(Phase late) -> late == phase ? proceed(true) : this;
    };
  }

  private void begin(Phase next) {
    phase = next;
    timers.startSingleTimer(Timeout.class, new Timeout(next), next.lasts);
  }

  /** Takes the next step if the answers for it are there, or if {@code late}. */
  private Behavior<Command> proceed(boolean late) {
    return switch (phase) {
      case QUERY -> late ? fail("this node does not answer itself: try again") : this;
      case PREPARE -> {
        long promised = states.values().stream().filter(this::hasPromised).count();
        yield promised == states.size() || late ? prepared() : this;
      }
      case READ ->
          late ? fail("the node with the newest cached catalog does not answer any more") : this;
      case BOOTSTRAP -> {
        boolean isBootstrapped =
            RebuildPlan.isMajority(
                around.view(),
                states.values().stream()
                    .filter(node -> node.accepted() == generation())
                    .map(GenerationMessage.State::node)
                    .toList());
        yield isBootstrapped && router.isPresent()
            ? fill()
            : late ? fail("not enough nodes take part in a new catalog: try again") : this;
      }
      case FILL -> late ? fail("the new catalog has no leader: try again") : this;
      case FOLLOW -> isFollowed || late ? rebuilt() : this;
    };
  }

  private int generation() {
    return plan.orElseThrow().generation();
  }

  private boolean hasPromised(GenerationMessage.State node) {
    return node.promised() == generation() && node.accepted() < generation();
  }

  private Behavior<Command> queried(CatalogStatusQuery.Findings findings) {
    if (around.running().isEmpty()) {
      return fail("this node does not take part in the catalog yet: try again, or at another node");
    }
    if (findings.answers()) {
      return fail("the catalog has a leader, so there is nothing to rebuild");
    }
    states.putAll(findings.states());
    silent = findings.silent();
    Optional<String> obstacle =
        RebuildPlan.obstacle(around.view(), states.values(), around.expect());
    if (obstacle.isPresent()) {
      return fail(obstacle.get());
    }
    plan = Optional.of(RebuildPlan.of(states.values(), around.clock().epochMillis()));
    begin(Phase.PREPARE);
    around.ask(answering(), node -> new GenerationMessage.Prepare(node, generation(), answers));
    return this;
  }

  private List<ClusterView.Node> answering() {
    return around.reached().stream().filter(node -> states.containsKey(node.id())).toList();
  }

  private Behavior<Command> prepared() {
    int cachedGeneration = plan.orElseThrow().source().cachedGeneration();
    if (states.values().stream().anyMatch(node -> node.cachedGeneration() > cachedGeneration)) {
      return fail("the catalog was just rebuilt by another command");
    }
    states.values().removeIf(node -> !hasPromised(node));
    if (RebuildPlan.holders(around.view(), states.values()) < around.expect()
        || !RebuildPlan.isMajority(around.view(), states.navigableKeySet())) {
      return fail("not enough nodes answer, or another command rebuilds the catalog: try again");
    }
    begin(Phase.READ);
    NodeId source = plan.orElseThrow().source().node();
    around.ask(
        around.reached().stream().filter(node -> node.id().equals(source)).toList(),
        node -> new GenerationMessage.ReadCache(answers));
    return this;
  }

  private Behavior<Command> bootstrap(Bytes content) {
    NodeId self = around.self();
    String id = self.name() + "/" + Long.toHexString(self.incarnation()) + "/" + generation();
    try {
      ClusterCatalog cached = CatalogCodec.decode(content);
      writes.addAll(CatalogImport.writes(cached, generation(), id, around.clock().epochMillis()));
    } catch (IOException e) {
      return fail("the newest cached catalog is damaged: " + e.getMessage());
    }
    List<CreatedKeyspace.InitialVoter> initialVoters =
        answering().stream()
            .filter(ClusterView.Node::holdsData)
            .limit(around.expect())
            .map(node -> new CreatedKeyspace.InitialVoter(node.id(), node.address()))
            .toList();
    begin(Phase.BOOTSTRAP);
    around.ask(
        answering(),
        node -> new GenerationMessage.Bootstrap(node, generation(), initialVoters, answers));
    return this;
  }

  private Behavior<Command> fill() {
    begin(Phase.FILL);
    return write();
  }

  private Behavior<Command> write() {
    router
        .orElseThrow()
        .submit(
            Router.ownRequest(writes.getFirst(), WRITE_TIMEOUT),
            outcome -> tellSelf(new Written(outcome)));
    return this;
  }

  private Behavior<Command> written(Outcome outcome) {
    boolean isDone =
        outcome instanceof Outcome.Done
            || outcome instanceof Outcome.Refused(Refusal.ConditionFailed _); // it was done before
    if (!isDone) {
      timers.startSingleTimer(WriteAgain.class, new WriteAgain(), PAUSE);
      return this;
    }
    writes.removeFirst();
    if (!writes.isEmpty()) {
      return write();
    }
    begin(Phase.FOLLOW); // or the operator's next command at this node would fail
    return proceed(false);
  }

  private Behavior<Command> rebuilt() {
    GenerationMessage.State source = plan.orElseThrow().source();
    String without = silent.isEmpty() ? "" : "; no answer came from " + String.join(", ", silent);
    String from =
        source.revision() == 0
            ? "no node had a cached catalog, so the new one is empty"
            : "the catalog was rebuilt from the cached catalog of %s at revision %d"
                .formatted(source.node().name(), source.revision());
    whenDone.accept(new Verdict.Accepted(from + without));
    return Behaviors.stopped();
  }

  private Behavior<Command> fail(String why) {
    whenDone.accept(new Verdict.Impossible(why));
    return Behaviors.stopped();
  }
}
