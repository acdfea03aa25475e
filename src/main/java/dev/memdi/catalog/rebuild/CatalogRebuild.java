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
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Carries out an operator's order to rebuild the catalog.
 *
 * <pre>
 *   survey ──► prepare ──► read the newest copy ──► found ──► fill ──► follow
 *     │          a majority of the nodes              │         entry by entry, "cluster" last
 *     │          accepts no earlier generation        the same majority takes part in the new one
 *     └ a catalog that answers is left alone
 * </pre>
 */
final class CatalogRebuild extends AbstractBehavior<CatalogRebuild.Command> {
  sealed interface Command {}

  /** This node's replica of a generation has started. */
  record Running(Generations.Started started) implements Command {}

  /** This node has a whole copy of that generation, and serves requests to it. */
  record Followed(int generation) implements Command {}

  private record Surveyed(CatalogStatusQuery.Findings findings) implements Command {}

  private record Heard(GenerationMessage.Answer answer) implements Command {}

  private record Written(Outcome outcome) implements Command {}

  private record WriteAgain() implements Command {}

  private record TimeIsUp(Phase phase) implements Command {}

  private enum Phase {
    SURVEY(Duration.ofSeconds(10)),
    PREPARE(Duration.ofSeconds(3)),
    READ(Duration.ofSeconds(5)),
    FOUND(Duration.ofSeconds(10)),
    FILL(Duration.ofSeconds(20)),
    FOLLOW(Duration.ofSeconds(15)); // a question to a replica that is just created waits for 7 s

    private final Duration lasts;

    Phase(Duration lasts) {
      this.lasts = lasts;
    }
  }

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final TimerScheduler<Command> timers;
  private final CatalogStatusQuery.Surroundings around;
  private final Consumer<Verdict> whenDone;
  private final ActorRef<GenerationMessage.Answer> answers;
  private final TreeMap<NodeId, GenerationMessage.Told> told = new TreeMap<>();
  private final Deque<Operation.Write> writes = new ArrayDeque<>();
  private Phase phase = Phase.SURVEY;
  private Optional<RebuildPlan> plan = Optional.empty();
  private Optional<Router> router = Optional.empty();
  private List<String> silent = List.of();
  private boolean isFollowed;

  private CatalogRebuild(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      CatalogStatusQuery.Surroundings around,
      Consumer<Verdict> whenDone) {
    super(context);
    this.timers = timers;
    this.around = around;
    this.whenDone = whenDone;
    this.answers = context.messageAdapter(GenerationMessage.Answer.class, Heard::new);
    begin(Phase.SURVEY);
    ActorRef<Command> self = context.getSelf();
    context.spawnAnonymous(
        CatalogStatusQuery.create(around, findings -> self.tell(new Surveyed(findings))));
  }

  static Behavior<Command> create(
      CatalogStatusQuery.Surroundings around, Consumer<Verdict> whenDone) {
    return Behaviors.withTimers(timers ->
        Behaviors.setup(context -> new CatalogRebuild(context, timers, around, whenDone)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::on).build();
  }

  private Behavior<Command> on(Command command) {
    return switch (command) {
      case Surveyed(CatalogStatusQuery.Findings findings) -> surveyed(findings);
      case Heard(GenerationMessage.Told answer) -> {
        told.put(answer.node(), answer);
        yield goOn(false);
      }
      case Heard(GenerationMessage.Copy(var content)) ->
          phase == Phase.READ ? found(content) : this;
      case Running(Generations.Started started) -> {
        if (plan.filter(made -> made.generation() == started.generation()).isPresent()) {
          router = Optional.of(started.router());
        }
        yield goOn(false);
      }
      case Followed(int followed) -> {
        isFollowed |= plan.filter(made -> made.generation() == followed).isPresent();
        yield goOn(false);
      }
      case Written(Outcome outcome) -> written(outcome);
      case WriteAgain _ -> write();
      case TimeIsUp(Phase late) -> late == phase ? goOn(true) : this;
    };
  }

  private void ask(
      Collection<ClusterView.Node> nodes, Function<NodeId, GenerationMessage.Question> question) {
    nodes.forEach(node -> around.nodes().apply(node.address()).tell(question.apply(node.id())));
  }

  private void begin(Phase next) {
    phase = next;
    timers.startSingleTimer(TimeIsUp.class, new TimeIsUp(next), next.lasts);
  }

  /** Takes the next step if the answers for it are there, or if {@code late}. */
  private Behavior<Command> goOn(boolean late) {
    return switch (phase) {
      case SURVEY -> late ? fail("this node does not answer itself: try again") : this;
      case PREPARE -> {
        long promised = told.values().stream().filter(this::hasPromised).count();
        yield promised == told.size() || late ? prepared() : this;
      }
      case READ ->
          late ? fail("the node with the newest cached catalog does not answer any more") : this;
      case FOUND -> {
        boolean isFounded =
            RebuildPlan.isMajority(
                around.view(),
                told.values().stream()
                    .filter(node -> node.accepted() == generation())
                    .map(GenerationMessage.Told::node)
                    .toList());
        yield isFounded && router.isPresent()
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

  private boolean hasPromised(GenerationMessage.Told node) {
    return node.promised() == generation() && node.accepted() < generation();
  }

  private Behavior<Command> surveyed(CatalogStatusQuery.Findings findings) {
    if (around.running().isEmpty()) {
      return fail("this node does not take part in the catalog yet: try again, or at another node");
    }
    if (findings.answers()) {
      return fail("the catalog has a leader, so there is nothing to rebuild");
    }
    told.putAll(findings.told());
    silent = findings.silent();
    Optional<String> obstacle = RebuildPlan.obstacle(around.view(), told.values(), around.expect());
    if (obstacle.isPresent()) {
      return fail(obstacle.get());
    }
    plan = Optional.of(RebuildPlan.of(told.values(), around.clock().epochMillis()));
    begin(Phase.PREPARE);
    ask(answering(), node -> new GenerationMessage.Prepare(node, generation(), answers));
    return this;
  }

  private List<ClusterView.Node> answering() {
    return around.reached().stream().filter(node -> told.containsKey(node.id())).toList();
  }

  private Behavior<Command> prepared() {
    int copied = plan.orElseThrow().source().copied();
    if (told.values().stream().anyMatch(node -> node.copied() > copied)) {
      return fail("the catalog was just rebuilt by another command");
    }
    told.values().removeIf(node -> !hasPromised(node));
    if (told.size() < around.expect()
        || !RebuildPlan.isMajority(around.view(), told.navigableKeySet())) {
      return fail("not enough nodes answer, or another command rebuilds the catalog: try again");
    }
    begin(Phase.READ);
    NodeId source = plan.orElseThrow().source().node();
    ask(
        around.reached().stream().filter(node -> node.id().equals(source)).toList(),
        node -> new GenerationMessage.ReadCopy(answers));
    return this;
  }

  private Behavior<Command> found(Bytes content) {
    try {
      writes.addAll(
          CatalogImport.writes(
              CatalogCodec.decode(content),
              generation(),
              around.self().name()
                  + "/"
                  + Long.toHexString(around.self().incarnation())
                  + "/"
                  + generation(),
              around.clock().epochMillis()));
    } catch (IOException e) {
      return fail("the newest cached catalog is damaged: " + e.getMessage());
    }
    List<CreatedKeyspace.InitialVoter> initialVoters =
        answering().stream()
            .limit(around.expect())
            .map(node -> new CreatedKeyspace.InitialVoter(node.id(), node.address()))
            .toList();
    begin(Phase.FOUND);
    ask(
        answering(),
        node -> new GenerationMessage.Found(node, generation(), initialVoters, answers));
    return this;
  }

  private Behavior<Command> fill() {
    begin(Phase.FILL);
    return write();
  }

  private Behavior<Command> write() {
    ActorRef<Command> self = getContext().getSelf();
    router
        .orElseThrow()
        .submit(
            ClusterCatalog.request(writes.getFirst(), WRITE_TIMEOUT),
            outcome -> self.tell(new Written(outcome)));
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
    begin(Phase.FOLLOW); // or the operator's next order at this node would fail
    return goOn(false);
  }

  private Behavior<Command> rebuilt() {
    GenerationMessage.Told source = plan.orElseThrow().source();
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
