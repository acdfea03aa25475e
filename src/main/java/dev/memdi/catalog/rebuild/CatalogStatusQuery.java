package dev.memdi.catalog.rebuild;

import dev.memdi.api.CatalogState;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Finds out whether the catalog has a leader, and which revision each node has cached. */
final class CatalogStatusQuery extends Actor<CatalogStatusQuery.Command> {
  sealed interface Command {}

  private record Answered(GenerationMessage.Answer answer) implements Command {}

  private record CatalogRead(Outcome outcome) implements Command {}

  private record Timeout() implements Command {}

  /** The longest time that a catalog with a leader needs to answer. */
  private static final Duration CATALOG_ANSWERS_IN = Duration.ofSeconds(5);

  private static final Duration LASTS = Duration.ofSeconds(6);

  /**
   * This node's knowledge when an operator asks.
   *
   * @param running this node's part in the catalog, if it takes part
   * @param nodes the {@link Generations} at an address
   */
  record Context(
      NodeId self,
      ClusterView view,
      int expect,
      Clock clock,
      Optional<Generations.Started> running,
      Function<String, ActorRef<Generations.Command>> nodes) {
    /** The nodes that can be reached. */
    List<ClusterView.Node> reached() {
      return view.nodes().stream().filter(node -> view.reaches(node.id())).toList();
    }

    void ask(List<ClusterView.Node> asked, Function<NodeId, GenerationMessage.Question> question) {
      asked.forEach(node -> nodes.apply(node.address()).tell(question.apply(node.id())));
    }
  }

  /**
   * @param answers whether the catalog has a leader
   * @param generation the one that this node takes part in
   * @param states of each node that answered
   * @param silent the names of the others
   */
  record Findings(
      boolean answers,
      int generation,
      SortedMap<NodeId, GenerationMessage.State> states,
      List<String> silent) {
    Findings {
      states = Collections.unmodifiableSortedMap(new TreeMap<>(states));
      silent = List.copyOf(silent);
    }

    CatalogState state() {
      return new CatalogState(
          answers,
          generation,
          states.values().stream()
              .sorted(RebuildPlan.NEWEST_FIRST)
              .map(node ->
                  new CatalogState.Copy(
                      node.node().name(), node.cachedGeneration(), node.revision()))
              .toList(),
          silent);
    }
  }

  private final Context around;
  private final Consumer<Findings> whenDone;
  private final TreeMap<NodeId, GenerationMessage.State> states = new TreeMap<>();
  private Optional<Boolean> answers = Optional.empty();

  private CatalogStatusQuery(
      ActorContext<Command> context, Context around, Consumer<Findings> whenDone) {
    super(context);
    this.around = around;
    this.whenDone = whenDone;
    ActorRef<GenerationMessage.Answer> replies =
        context.messageAdapter(GenerationMessage.Answer.class, Answered::new);
    around.ask(around.reached(), _ -> new GenerationMessage.Ask(0, replies));
    around.running().ifPresentOrElse(this::askCatalog, () -> answers = Optional.of(false));
  }

  /** {@code whenDone} runs on this actor's thread. */
  static Behavior<Command> create(Context around, Consumer<Findings> whenDone) {
    return TimedActor.setup((context, timers) -> {
      timers.startSingleTimer(new Timeout(), LASTS);
      return new CatalogStatusQuery(context, around, whenDone);
    });
  }

  private void askCatalog(Generations.Started running) {
    running
        .router()
        .submit(
            Router.ownRequest(new Operation.Get(ClusterCatalog.CLUSTER), CATALOG_ANSWERS_IN),
            outcome -> tellSelf(new CatalogRead(outcome)));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    boolean isLate = false;
    switch (command) {
      case Answered(GenerationMessage.State answer) -> states.put(answer.node(), answer);
      case Answered _ -> {}
      case CatalogRead(Outcome outcome) -> answers = Optional.of(isUsable(outcome));
      case Timeout _ -> isLate = true;
    }
    if (!isLate && (states.size() < around.reached().size() || answers.isEmpty())) {
      return Behaviors.same();
    }
    whenDone.accept(
        new Findings(
            answers.orElse(false),
            around.running().map(Generations.Started::generation).orElse(0),
            states,
            RebuildPlan.silent(around.view(), states.values())));
    return Behaviors.stopped();
  }

  /** A rebuilt catalog that was never filled answers too, but has nothing. */
  private boolean isUsable(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result result, var _)
        && (result instanceof Result.Found
            || around.running().filter(running -> running.generation() > 0).isEmpty());
  }
}
