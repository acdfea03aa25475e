package dev.memdi.cluster.discovery;

import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.cluster.Merging;
import dev.memdi.cluster.PekkoMembership;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.cluster.admission.Handshake;
import dev.memdi.cluster.admission.Outsiders;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Brings the nodes whose data directories belong to one cluster into one membership, when the seeds
 * or the discovery don't. That happens after a restart of all nodes with a machine missing, and
 * when a node was cut off during such a restart. {@link RejoinPlan} decides. It sleeps while there
 * are no {@link Outsiders}.
 */
public final class Rejoining extends TimedActor<Rejoining.Command> {
  public sealed interface Command {}

  private record Changed(Outsiders outsiders) implements Command {}

  private record Answered(MembershipProbe.Answer answer) implements Command {}

  private record Round() implements Command {}

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** An outsider that does not answer has probably ended. */
  private static final Duration WITHOUT_ANSWERS = Duration.ofSeconds(5);

  private final PekkoMembership membership;
  private final MembershipProbe probe;
  private final RejoinPlan plan;
  private final ActorRef<Merging.With> merging;
  private final Map<Address, Boolean> answers = new TreeMap<>(Address.ORDER);
  private Outsiders outsiders = Outsiders.NONE;
  private boolean merges;
  private int silentRounds;
  private volatile List<Finding> findings = List.of();

  private Rejoining(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ActorRef<Merging.With> merging,
      boolean holdsData,
      Findings health) {
    super(context, timers);
    context.setLoggerName(Rejoining.class); // a timer would set a wrong name
    this.merging = merging;
    this.membership = new PekkoMembership(context.getSystem());
    this.plan = new RejoinPlan(membership.self(), holdsData);
    health.watch(() -> findings);
    this.probe = new MembershipProbe(context, answer -> tellSelf(new Answered(answer)));
    AdmissionStatus.of(context.getSystem()).watchOutsiders(now -> tellSelf(new Changed(now)));
  }

  public static Behavior<Command> create(
      ActorRef<Merging.With> merging, boolean holdsData, Findings findings) {
    return TimedActor.setup(
        (context, timers) -> new Rejoining(context, timers, merging, holdsData, findings));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Changed(Outsiders now) -> {
        boolean wasSlow = silentRounds >= RejoinPlan.OVERDUE;
        outsiders = now;
        silentRounds = 0;
        if (wasSlow || !timers.isTimerActive(Round.class)) {
          timers.startSingleTimer(Round.class, new Round(), INTERVAL);
        }
      }
      case Answered(MembershipProbe.Answer answer) -> answers.put(answer.node(), answer.isMember());
      case Round _ -> round();
    }
    return this;
  }

  private void round() {
    boolean isMember = membership.isMember();
    if (membership.isLeaving()) {
      return;
    }
    take(plan.next(isMember, outsiders, answers));
    findings = isMember ? plan.overdue().stream().map(Rejoining::finding).toList() : List.of();

    silentRounds = answers.isEmpty() ? Math.min(silentRounds + 1, RejoinPlan.OVERDUE) : 0;
    answers.clear();
    outsiders.nodes().forEach(node -> Address.parse(node.address()).ifPresent(probe::ask));
    if (!outsiders.nodes().isEmpty()) {
      timers.startSingleTimer(
          Round.class, new Round(), silentRounds < RejoinPlan.OVERDUE ? INTERVAL : WITHOUT_ANSWERS);
    }
  }

  private void take(RejoinPlan.Step step) {
    switch (step) {
      case RejoinPlan.Wait _ -> {}
      case RejoinPlan.Join(List<Address> members) -> probe.join(members);
      case RejoinPlan.Begin _ -> {
        context.getLog().info("starts the cluster again: most of its nodes have returned");
        membership.startCluster();
      }
      case RejoinPlan.Merge(List<Address> members) -> {
        if (!merges) {
          context.getLog().info("merges its membership with that of {}", members);
        }
        members.forEach(node -> merging.tell(new Merging.With(node, outsiders.ended())));
      }
    }
    merges = step instanceof RejoinPlan.Merge;
  }

  private static Finding finding(Handshake node) {
    return new Finding(
        Finding.Kind.NOT_JOINED,
        "%s runs at %s, but has not joined the cluster: read its log, or restart it"
            .formatted(node.process().name(), node.address()));
  }
}
