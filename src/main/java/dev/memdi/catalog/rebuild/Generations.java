package dev.memdi.catalog.rebuild;

import dev.memdi.api.Bytes;
import dev.memdi.api.CatalogState;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.UserFeed;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Decides in which generation of the catalog this node takes part. The first one is 0, and each
 * time that an operator has the catalog rebuilt, a later one takes its place. Once a node has
 * accepted a generation, it never votes in, serves or follows an earlier one.
 *
 * <p>A node that has just started first asks the others. From then on, those with a rebuilt catalog
 * notify the rest, until each has confirmed it. Waits for the disk, so it needs a thread that may
 * block.
 */
public final class Generations extends TimedActor<Generations.Command> {
  /** The actor's name on each node. */
  public static final String NAME = "catalog-generation";

  private static final String PATH = "/system/memdi/" + NAME;
  private static final Duration USERS_PAUSE = Duration.ofSeconds(3);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  public sealed interface Command
      permits GenerationMessage.Question,
          ViewChanged,
          CatalogChanged,
          Started,
          GetState,
          FindUsers,
          Rebuild,
          Answered,
          AskAgain,
          Recheck,
          RebuildOver {}

  public record ViewChanged(ClusterView view) implements Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  /** The node has deleted all earlier generations, and its replica of this one has started. */
  public record Started(int generation, Router router) implements Command {}

  /** See {@code ClusterAdministration.catalogState}; {@code whenDone} runs on an actor's thread. */
  public record GetState(Consumer<CatalogState> whenDone) implements Command {}

  /** Asks the other nodes for the users, for as long as the catalog has not given them. */
  public record FindUsers(UserFeed feed) implements Command {}

  /** See {@code AdminCommand.RebuildCatalog}. */
  public record Rebuild(Consumer<Verdict> whenDone) implements Command {}

  private record Answered(GenerationMessage.Answer answer) implements Command {}

  private record AskAgain() implements Command {}

  private record Recheck() implements Command {}

  private record RebuildOver() implements Command {}

  /**
   * The dependencies of this actor.
   *
   * @param expect the number of initial voters of a catalog
   * @param file stores the generation, if the node has a disk
   * @param valid receives the generation in which the node has to take part, whenever it changes
   */
  public record Parts(
      NodeId self,
      int expect,
      Clock clock,
      GenerationRules rules,
      Optional<CatalogFile> file,
      Consumer<PersistedGeneration> valid) {}

  private final Parts parts;
  private final ActorRef<GenerationMessage.Answer> replies;
  private final ActorLocator locator;
  private final MessageSender sender;
  private final GenerationFile file;
  private int promised;
  private ClusterCatalog cached;
  private GenerationAnswers others;
  private boolean takesPart;
  private OptionalLong firstView = OptionalLong.empty(); // when this node saw others, or itself
  private Duration pause = FIRST_PAUSE;
  private Optional<Started> running = Optional.empty();
  private Optional<ActorRef<CatalogRebuild.Command>> rebuild = Optional.empty();

  private Generations(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Parts parts,
      PersistedGeneration persisted,
      ClusterCatalog cached) {
    super(context, timers);
    this.parts = parts;
    this.file = new GenerationFile(parts.file(), persisted);
    this.cached = cached;
    this.others = GenerationAnswers.none(parts.self());
    this.replies = context.messageAdapter(GenerationMessage.Answer.class, Answered::new);
    this.locator = new ActorLocator(context.getSystem());
    this.sender = new MessageSender(context.getSystem());
  }

  /**
   * @param persisted the generation from the node's earlier runs
   * @param cached the cached catalog from its earlier runs
   */
  public static Behavior<Command> create(
      Parts parts, PersistedGeneration persisted, ClusterCatalog cached) {
    return TimedActor.setup(
        (context, timers) -> new Generations(context, timers, parts, persisted, cached));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case GenerationMessage.Question question -> answer(question);
      case Answered(GenerationMessage.State other) -> {
        others = others.with(other.node(), other.accepted());
        follow(other.cachedGeneration());
        takePart();
      }
      case Answered _ -> {}
      case ViewChanged(ClusterView view) -> {
        others = others.in(view);
        pause = FIRST_PAUSE;
        if (firstView.isEmpty() && !view.nodes().isEmpty()) {
          firstView = OptionalLong.of(parts.clock().nanos());
        }
        takePart();
        askOthers();
      }
      case CatalogChanged(ClusterCatalog changed) -> {
        boolean isRebuilt = changed.generation() != cached.generation();
        cached = changed;
        rebuild.ifPresent(actor -> actor.tell(new CatalogRebuild.Followed(cached.generation())));
        if (isRebuilt) {
          pause = FIRST_PAUSE;
          askOthers();
        }
      }
      case AskAgain _ -> {
        if (pause.compareTo(MAX_PAUSE) < 0) {
          pause = pause.multipliedBy(2);
        }
        askOthers();
      }
      case Recheck _ -> takePart();
      case FindUsers find -> findUsers(find);
      case Started started -> started(started);
      case GetState(Consumer<CatalogState> whenDone) ->
          context.spawnAnonymous(
              CatalogStatusQuery.create(
                  queryContext(), findings -> whenDone.accept(findings.state())));
      case Rebuild(Consumer<Verdict> whenDone) -> rebuild(whenDone);
      case RebuildOver _ -> rebuild = Optional.empty();
    }
    return this;
  }

  private void findUsers(FindUsers find) {
    if (find.feed().users().isEmpty()) {
      if (queryContext().reached().size() > 1) {
        context.spawnAnonymous(BorrowedUsers.create(queryContext(), find.feed()));
      }
      timers.startSingleTimer(FindUsers.class, find, USERS_PAUSE);
    }
  }

  private void answer(GenerationMessage.Question question) {
    GenerationRules rules = parts.rules();
    switch (question) {
      case GenerationMessage.Ask(int generation, var replyTo) -> {
        follow(generation);
        replyTo.tell(ownState());
      }
      case GenerationMessage.Prepare(NodeId to, int generation, var replyTo) -> {
        if (to.equals(parts.self())) {
          if (rules.mayPromise(file.number(), promised, generation)) {
            promised = generation;
          }
          replyTo.tell(ownState());
        }
      }
      case GenerationMessage.Bootstrap(
              NodeId to,
              int generation,
              var initialVoters,
              var replyTo) -> {
        if (to.equals(parts.self())) {
          if (rules.mayBootstrap(file.number(), promised, generation)) {
            accept(generation, initialVoters);
          }
          replyTo.tell(ownState());
        }
      }
      case GenerationMessage.ReadCache(var replyTo) -> {
        Bytes content = CatalogCodec.encode(cached);
        sender.send(replyTo, new GenerationMessage.Cache(content), content.length());
      }
    }
  }

  private GenerationMessage.State ownState() {
    return new GenerationMessage.State(
        parts.self(), file.number(), promised, cached.generation(), cached.epoch());
  }

  /** Another node has cached that generation completely. */
  private void follow(int generation) {
    if (parts.rules().mayFollow(file.number(), generation)) {
      accept(generation, List.of());
    }
  }

  private void accept(int generation, List<CreatedKeyspace.InitialVoter> initialVoters) {
    if (file.moveTo(generation, initialVoters)) { // if not, the sender resends its message
      takesPart = true;
      parts.valid().accept(file.persisted());
    }
  }

  /** Takes part in the catalog when this node knows enough of the others. */
  private void takePart() {
    if (takesPart || firstView.isEmpty()) {
      return;
    }
    Optional<Duration> maxWait =
        parts.rules().asksFirst() ? others.maxWait(file.number()) : Optional.of(Duration.ZERO);
    long waited = parts.clock().nanos() - firstView.getAsLong();
    Optional<Duration> left = maxWait.map(whole -> whole.minusNanos(waited));
    if (left.filter(Duration::isPositive).isPresent()) {
      timers.startSingleTimer(Recheck.class, new Recheck(), left.get());
    } else if (left.isPresent()) {
      takesPart = true;
      file.forgetInitialVoters();
      parts.valid().accept(file.persisted().withoutInitialVoters());
    }
  }

  /** Asks the nodes that may know a later generation, and notifies those that may lack this one. */
  private void askOthers() {
    List<ClusterView.Node> missing = others.toAsk(file.number(), takesPart, cached.generation());
    for (ClusterView.Node node : missing) {
      at(node.address()).tell(new GenerationMessage.Ask(cached.generation(), replies));
    }
    if (missing.isEmpty()) {
      timers.cancel(AskAgain.class);
    } else {
      timers.startSingleTimer(AskAgain.class, new AskAgain(), pause);
    }
  }

  private ActorRef<Command> at(String address) {
    return locator.actorAt(address, PATH);
  }

  private void started(Started started) {
    running = Optional.of(started);
    rebuild.ifPresent(actor -> actor.tell(new CatalogRebuild.Running(started)));
    if (started.generation() == file.number()) {
      file.forgetEarlier();
    }
  }

  private void rebuild(Consumer<Verdict> whenDone) {
    if (rebuild.isPresent()) {
      whenDone.accept(new Verdict.Impossible("this node is rebuilding the catalog already"));
      return;
    }
    ActorRef<CatalogRebuild.Command> actor =
        context.spawnAnonymous(CatalogRebuild.create(queryContext(), whenDone));
    context.watchWith(actor, new RebuildOver());
    rebuild = Optional.of(actor);
  }

  private CatalogStatusQuery.Context queryContext() {
    return new CatalogStatusQuery.Context(
        parts.self(),
        others.view(),
        parts.expect(),
        parts.clock(),
        running.filter(started -> started.generation() == file.number()),
        this::at);
  }
}
