package dev.memdi.cluster.discovery;

import dev.memdi.api.Clock;
import dev.memdi.cluster.PekkoMembership;
import dev.memdi.cluster.StartupGrace;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.cluster.transport.ProbeConnection;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Joins the cluster through the seeds. While this node sees no other, it logs which seeds it waits
 * for and what to do. It stops when there is nothing left to wait for.
 *
 * <p>Only the first seed may start a new cluster. It does so when every other reachable seed
 * reports that it is in none, or when nothing has listened at any of them for some seconds. {@link
 * Bootstrap} decides when it must wait longer.
 */
public final class Joining extends Actor<Joining.Command> {
  public sealed interface Command {}

  private record Tick() implements Command {}

  private record Probed(int round, Address seed, ProbeConnection.Event event) implements Command {}

  private record Answered(MembershipProbe.Answer answer) implements Command {}

  private static final Duration TICK_INTERVAL = Duration.ofMillis(250);
  private static final Duration RAREST_QUESTION = Duration.ofSeconds(2);
  private static final Duration BEGINS_ALONE_AFTER = Duration.ofSeconds(3);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration FIRST_REPORT = Duration.ofSeconds(5);
  private static final Duration RAREST_REPORT = Duration.ofMinutes(1);

  private static final String BEGINS_NONE =
      "\n  too few seeds can be reached to start a new cluster: the others may be in one";

  private final Clock clock;
  private final Cluster cluster;
  private final PekkoMembership membership;
  private final AdmissionStatus admission;
  private final List<Address> configured;
  private final int expect;
  private SeedReport report; // without seeds of another cluster name
  private final Address self;
  private Optional<Bootstrap> bootstrap; // present on the first seed
  private final long begun;
  private boolean member;
  private List<Address> asked;
  private List<Address> sent = List.of(); // those of asked that are allowed

  private final Map<Address, ProbeConnection.Event> answers = new TreeMap<>(Address.ORDER);
  private final MemberSeeds members = new MemberSeeds();
  private final Map<Address, Duration> free = new TreeMap<>(Address.ORDER); // when each said so
  private final MembershipProbe question;
  private boolean probing;
  private int round;
  private Duration nextQuestion = TICK_INTERVAL;
  private Duration nextRound = Duration.ZERO;
  private Duration nextReport = FIRST_REPORT;
  private Duration lastPossibleCluster = Duration.ZERO; // that another seed may be in a cluster

  private Joining(
      ActorContext<Command> context, Clock clock, List<Address> configured, int expect) {
    super(context);
    context.setLoggerName(Joining.class); // a timer would set a wrong name
    this.clock = clock;
    this.begun = clock.nanos();
    this.cluster = Cluster.get(context.getSystem());
    this.membership = new PekkoMembership(context.getSystem());
    this.self = membership.self();
    this.admission = AdmissionStatus.of(context.getSystem());
    this.configured = configured.isEmpty() ? List.of(self) : configured;
    this.expect = expect;
    this.report = new SeedReport(self, this.configured);
    this.asked = this.configured;
    this.question = new MembershipProbe(context, answer -> tellSelf(new Answered(answer)));
    this.bootstrap = bootstrap(this.configured);
  }

  private Optional<Bootstrap> bootstrap(List<Address> seeds) {
    Duration patience =
        context.getSystem().settings().config().getDuration("pekko.cluster.seed-node-timeout");
    return seeds.indexOf(self) == 0
        ? Optional.of(new Bootstrap(self, seeds, expect, patience))
        : Optional.empty();
  }

  /** Seeds with another cluster name count as if they were not in the list. */
  private void dropSeedsOfOtherClusters() {
    List<Address> seeds =
        configured.stream()
            .filter(seed -> seed.equals(self) || !admission.hasOtherClusterName(seed))
            .toList();
    if (!seeds.equals(report.seeds())) {
      report = new SeedReport(self, seeds);
      bootstrap = bootstrap(seeds);
      members.retain(seeds);
      probing = false;
      round++;
      lastPossibleCluster = waited();
      ask(seeds);
    }
  }

  /**
   * Joins at once.
   *
   * @param seeds the same list on every node; if it is empty, this node starts a cluster of its own
   * @param expect the number of nodes that are needed to serve
   */
  public static Behavior<Command> create(Clock clock, List<Address> seeds, int expect) {
    return TimedActor.setup(
        (context, timers) -> new Joining(context, clock, seeds, expect).start(timers));
  }

  private Behavior<Command> start(TimerScheduler<Command> timers) {
    ask(asked);
    timers.startTimerWithFixedDelay(new Tick(), TICK_INTERVAL);
    return this;
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Tick _ -> {
        return tick();
      }
      case Probed probed when probed.round() == round -> hear(probed);
      case Answered(var answer) when report.seeds().contains(answer.node()) -> hear(answer);
      case Probed _, Answered _ -> {} // outdated
    }
    return this;
  }

  private Behavior<Command> tick() {
    Duration waited = waited();
    if (!member && membership.isMember()) {
      member = true;
      context.getLog().info("joined the cluster after {} ms", waited.toMillis());
    }
    boolean hasOthers = cluster.state().members().size() > 1;
    if (member && (hasOthers || report.others().isEmpty())) {
      return Behaviors.stopped();
    }
    if (!member) {
      dropSeedsOfOtherClusters();
    }
    if (!member && (waited.compareTo(nextQuestion) >= 0 || !allowed(asked).equals(sent))) {
      ask(asked);
    }
    if (!probing && waited.compareTo(nextRound) >= 0) {
      probe();
    }
    return this;
  }

  /**
   * If this node is the first of {@code seeds}, it starts a cluster when the others are in none.
   */
  private void ask(List<Address> seeds) {
    asked = seeds;
    sent = allowed(seeds);
    nextQuestion = waited().plus(retryInterval(waited()));
    question.join(sent.stream().filter(seed -> !seed.equals(self)).toList());
    if (sent.equals(List.of(self))) {
      membership.startCluster();
    }
  }

  /**
   * While some seeds may have another cluster name, this node asks only the rest, and starts no
   * cluster.
   */
  private List<Address> allowed(List<Address> seeds) {
    List<Address> allowed =
        seeds.stream().filter(seed -> !seed.equals(self) && admission.mayJoin(seed)).toList();
    return seeds.stream().allMatch(seed -> seed.equals(self) || allowed.contains(seed))
        ? seeds
        : allowed;
  }

  /** Silence is no proof that a seed is in no cluster, so each of them must have said so lately. */
  private void beginIfAllAreFree() {
    if (member || bootstrap.isEmpty() || !sent.contains(self) || !members.all().isEmpty()) {
      return;
    }
    Duration oldest = waited().minus(bootstrap.get().patience());
    free.values().removeIf(at -> at.compareTo(oldest) < 0);
    if (sent.stream().allMatch(seed -> seed.equals(self) || free.containsKey(seed))) {
      membership.startCluster();
    }
  }

  /** The time until the next attempt to join. It is short for nodes that start together. */
  static Duration retryInterval(Duration waited) {
    Duration quarter = waited.dividedBy(4);
    Duration longer = quarter.compareTo(TICK_INTERVAL) > 0 ? quarter : TICK_INTERVAL;
    return longer.compareTo(RAREST_QUESTION) < 0 ? longer : RAREST_QUESTION;
  }

  private void probe() {
    probing = true;
    round++;
    nextRound = waited().plus(PROBE_INTERVAL);
    answers.clear();
    // A member compares the settings for each question, which takes long. So ask seldom.
    boolean precedesReport =
        waited().compareTo(nextReport) < 0
            && nextRound.plus(TICK_INTERVAL).compareTo(nextReport) >= 0;
    int current = round;
    for (Address seed : report.others()) {
      if (!member && (bootstrap.isPresent() || precedesReport)) {
        question.ask(seed);
      }
      Adapter.actorOf(
          context,
          ProbeConnection.probe(
              seed, PROBE_TIMEOUT, event -> tellSelf(new Probed(current, seed, event))));
    }
  }

  private void hear(MembershipProbe.Answer answer) {
    members.hear(answer);
    if (answer.isMember()) {
      free.remove(answer.node());
    } else {
      free.put(answer.node(), waited());
      beginIfAllAreFree();
    }
  }

  private void hear(Probed probed) {
    answers.put(probed.seed(), probed.event());
    if (answers.size() < report.others().size()) {
      return;
    }
    probing = false;
    Duration waited = waited();
    members.probed(answers);
    if (!member) {
      bootstrap.ifPresent(first -> begin(first.ask(answers, members.all(), waited), waited));
    }
    if (waited.compareTo(nextReport) >= 0) {
      boolean lacksSeeds = !member && bootstrap.filter(b -> b.lacksSeeds(answers)).isPresent();
      context
          .getLog()
          .atLevel(StartupGrace.level(waited))
          .log(
              report.text(member, waited, answers, members.all())
                  + (lacksSeeds ? BEGINS_NONE : "")
                  + (member || !StartupGrace.isOver(waited) ? "" : members.text()));
      Duration pause = waited.compareTo(RAREST_REPORT) < 0 ? waited : RAREST_REPORT;
      nextReport = waited.plus(member ? pause : FIRST_REPORT);
    }
  }

  private void begin(List<Address> seeds, Duration waited) {
    if (!seeds.equals(List.of(self))) {
      lastPossibleCluster = waited;
      if (!seeds.equals(asked)) {
        ask(seeds);
      }
    } else if (waited.minus(lastPossibleCluster).compareTo(BEGINS_ALONE_AFTER) >= 0) {
      membership.startCluster();
    }
  }

  private Duration waited() {
    return Duration.ofNanos(clock.nanos() - begun);
  }
}
