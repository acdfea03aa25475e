package dev.memdi.cluster.admission;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Findings;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.ActorLocator;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps old releases, strangers, and foreign, copied and older data directories, out of the
 * cluster. It exchanges handshakes with the other nodes, lets {@link Admission} decide, and shows
 * the result through the {@link AdmissionStatus} and in the views that it passes on.
 */
public final class AdmissionController extends TimedActor<Object> {
  private static final String NAME = "memdi-gatekeeper";
  private static final Duration ROUND = Duration.ofMillis(250);

  /** A local message. The handshakes of other nodes arrive as text instead. */
  public sealed interface Command {}

  /** The view of Pekko Cluster. */
  public record ViewChanged(ClusterView view) implements Command {}

  record Wrote() implements Command {}

  record Missed() implements Command {}

  private record NextRound() implements Command {}

  private record SaveDue() implements Command {}

  private record Saved(Optional<String> failure) implements Command {}

  /**
   * This node and its settings.
   *
   * @param clusterName {@code memdi.cluster.name}
   * @param expect {@code memdi.cluster.expect}
   * @param restored {@code memdi.node.restored}
   */
  public record Node(
      NodeId id,
      String address,
      String clusterName,
      int expect,
      boolean restored,
      boolean holdsData,
      IdentityFile file,
      Supplier<NodeUsers> users) {}

  /**
   * The effects of this actor's decisions.
   *
   * @param views receives the views for the node's actors
   * @param stop stops this node, for that reason
   * @param down marks the node at that address as down
   */
  public record Actions(
      Consumer<ClusterView> views,
      Consumer<String> stop,
      Consumer<String> down,
      Findings findings) {}

  private final Clock clock;
  private final long begun;
  private final Actions actions;
  private final Supplier<NodeUsers> users;
  private final AdmissionStatus status;
  private final KnownPeers peers;
  private final Admission admission;
  private final AdmittedView admitted;
  private final HandshakeSender handshakes;
  private final AdmissionReport report;
  private final ActorRef<Identity> writer;
  private ClusterView passedOn = ClusterView.EMPTY;
  private boolean isStopping;

  private AdmissionController(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      Node node,
      Clock clock,
      AdmissionRules rules,
      Actions actions) {
    super(context, timers);
    context.setLoggerName(AdmissionController.class); // a timer would set a wrong name
    this.clock = clock;
    this.begun = clock.nanos();
    this.actions = actions;
    this.status = AdmissionStatus.of(context.getSystem());
    Handshake own =
        new Handshake(
            node.id(),
            node.address(),
            node.clusterName(),
            clock.epochMillis(),
            Handshake.Stage.WAITING,
            node.file().found(),
            node.holdsData(),
            node.users().get());
    this.users = node.users();
    this.peers = new KnownPeers(node.id(), rules);
    this.admission = new Admission(rules, peers, own, node.expect(), node.restored());
    this.admitted = new AdmittedView(peers);
    ActorLocator actors = new ActorLocator(context.getSystem());
    this.handshakes =
        new HandshakeSender(
            peers,
            admission.own(),
            (address, text) -> actors.<String>actorAt(address, "/system/" + NAME).tell(text));
    this.report = new AdmissionReport(peers, actions.findings(), node.restored());
    this.writer =
        context.spawn(
            writer(node.file(), context.getSelf()), "writer", DispatcherSelector.blocking());
  }

  /**
   * Starts the actor, and forbids the use of data until it decides. Call it before the node's
   * replicas start.
   */
  public static ActorRef<Command> start(
      ActorSystem<?> system, Node node, Clock clock, AdmissionRules rules, Actions actions) {
    Behavior<Object> behavior =
        TimedActor.setup((context, timers) ->
            new AdmissionController(context, timers, node, clock, rules, actions));
    ActorRef<Object> actor = system.systemActorOf(behavior, NAME, Props.empty());
    AdmissionStatus.of(system).close(actor::tell, !node.clusterName().isEmpty());
    actor.tell(new NextRound());
    return actor.narrow();
  }

  /** Writes in an actor of its own, so that a hanging disk delays no handshakes and views. */
  private static Behavior<Identity> writer(IdentityFile file, ActorRef<Object> controller) {
    return Behaviors.receiveMessage(identity -> {
      try {
        file.write(identity);
        controller.tell(new Saved(Optional.empty()));
      } catch (IOException e) {
        controller.tell(new Saved(Optional.of(String.valueOf(e.getMessage()))));
      }
      return Behaviors.same();
    });
  }

  @Override
  protected Behavior<Object> on(Object message) {
    switch (message) {
      case Command command -> handle(command);
      case String text -> Handshake.Message.parse(text).ifPresent(this::hear);
      default -> {
        return Behaviors.unhandled();
      }
    }
    return this;
  }

  private void hear(Handshake.Message message) {
    peers.hear(message);
    review();
    if (message.asks()) {
      handshakes.answer(message.handshake().address());
    }
  }

  private void handle(Command command) {
    switch (command) {
      case ViewChanged(ClusterView view) -> peers.viewChanged(view);
      case Wrote _ -> admission.wrote();
      case Missed _, SaveDue _ -> {}
      case NextRound _ -> {
        handshakes.nextRound();
        status.nextRound();
      }
      case Saved(Optional<String> failure) -> {
        admission.saved(failure.isEmpty());
        report.saved(failure);
      }
    }
    review();
  }

  private void review() {
    Duration now = Duration.ofNanos(clock.nanos() - begun);
    admission.usersAre(users.get());
    admission.review(now);
    save(now);
    Handshake own = admission.own();
    Map<String, Trust> trust = peers.trust(own);
    AdmissionStatus.Decisions decisions = admitted.decisions(own, trust);
    status.decide(decisions);
    handshakes.update(own);
    if (admission.refusal().isPresent()) {
      stop(admission.refusal().get());
      return;
    }
    if (decisions.isOpen() && admission.hasStarted()) {
      admitted.view(trust, now).filter(view -> !view.equals(passedOn)).ifPresent(this::passOn);
    }
    status.seals().update(own.identity(), passedOn);
    status.outsiders(Outsiders.of(own, peers, trust));
    report.superseded(own).forEach(actions.down());
    report.strangers(trust).forEach(actions.down());
    report.review(
        own,
        trust,
        decisions.isOpen() ? Optional.empty() : admission.obstacle(now),
        admitted.overdue(now),
        now);
    requestHandshake(decisions.isOpen(), trust, now);
  }

  private void save(Duration now) {
    admission
        .toSave(now)
        .ifPresent(identity -> {
          status.watchWrites();
          writer.tell(identity);
        });
    if (admission.isUnsaved()) {
      scheduleOnce(new SaveDue(), admission.untilSaveIsDue(now));
    }
  }

  private void passOn(ClusterView view) {
    passedOn = view;
    actions.views().accept(view);
  }

  private void stop(String why) {
    if (!isStopping) {
      isStopping = true;
      timers.cancelAll();
      actions.stop().accept(why);
    }
  }

  /** Sends the handshakes that are due. The timer runs only while there is a node to ask. */
  private void requestHandshake(boolean isOpen, Map<String, Trust> trust, Duration now) {
    SortedSet<String> due = new TreeSet<>(handshakes.due(admitted, trust));
    due.addAll(status.missed());
    if (!isOpen) {
      due.addAll(admission.silent());
      due.addAll(trust.keySet());
    }
    handshakes.ask(due);
    if (!isOpen || !due.isEmpty() || admitted.isHeldBack(now)) {
      scheduleOnce(new NextRound(), ROUND);
    }
  }
}
