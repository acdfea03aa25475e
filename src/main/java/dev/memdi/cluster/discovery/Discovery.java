package dev.memdi.cluster.discovery;

import dev.memdi.api.Clock;
import dev.memdi.cluster.PekkoMembership;
import dev.memdi.cluster.StartupGrace;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.cluster.discovery.ClusterSearch.Round;
import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;

/**
 * Finds the cluster through a {@link NodeSource}, and joins it or starts it. {@link ClusterSearch}
 * decides. Afterwards it continues to report this node, and to answer other nodes that look for a
 * cluster.
 */
public final class Discovery extends TimedActor<Discovery.Command> {
  /** The name of this actor. */
  public static final String NAME = "memdi-discovery";

  public sealed interface Command {}

  private record NextRound() implements Command {}

  private record AskSource() implements Command {}

  private record Named(NodeSource.Answer answer) implements Command {}

  private record Received(String text) implements Command {}

  private record Remembers(FormerCluster former) implements Command {}

  private static final String PEERS = "peers";

  /** How long all nodes must have found the same before one of them starts a cluster. */
  private static final Duration STEADY = Duration.ofSeconds(5);

  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final Duration FIRST_REPORT = Duration.ofSeconds(10);
  private static final Duration RAREST_REPORT = Duration.ofMinutes(1);

  private final Clock clock;
  private final Cluster cluster;
  private final PekkoMembership membership;
  private final MembershipProbe probe;
  private final Address self;
  private final NodeSource source;
  private final ActorRef<Object> reader;
  private final ClusterSearch search;
  private final ActorLocator actors;
  private final AdmissionStatus admission;
  private final long begun;
  private final Map<String, String> problems = new TreeMap<>(); // of the sources that don't answer
  private Duration nextReport = FIRST_REPORT;
  private final ForeignNodes foreignNodes = new ForeignNodes();
  private boolean member;
  private final boolean holdsData;

  /** Until when each node is left out that has reported that it holds no data. */
  private final Map<Address, Duration> withoutData = new TreeMap<>(Address.ORDER);

  private Discovery(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Clock clock,
      NodeSource source,
      int expect,
      boolean othersLost,
      boolean holdsData,
      ClusterMemory memory) {
    super(context, timers);
    this.holdsData = holdsData;
    context.setLoggerName(Discovery.class); // a timer would set a wrong name
    this.clock = clock;
    this.begun = clock.nanos();
    this.cluster = Cluster.get(context.getSystem());
    this.membership = new PekkoMembership(context.getSystem());
    this.probe = new MembershipProbe(context, _ -> {});
    this.self = membership.self();
    this.source = source;
    this.reader =
        context.spawn(
            MemoryReader.create(memory, former -> tellSelf(new Remembers(former))), "memory");
    this.search = new ClusterSearch(new Formation(self, expect, STEADY, othersLost));
    this.actors = new ActorLocator(context.getSystem());
    this.admission = AdmissionStatus.of(context.getSystem());
  }

  /**
   * Joins as soon as a cluster is found.
   *
   * @param expect the number of nodes that are needed to serve
   * @param othersLost whether an operator says that the missing nodes of an earlier cluster never
   *     return
   * @param holdsData false if this node neither starts a cluster nor counts for one
   * @param memory reads the node's earlier cluster from its disk
   */
  public static Behavior<Command> create(
      Clock clock,
      NodeSource source,
      int expect,
      boolean othersLost,
      boolean holdsData,
      ClusterMemory memory) {
    return TimedActor.setup((context, timers) ->
        new Discovery(context, timers, clock, source, expect, othersLost, holdsData, memory)
            .start());
  }

  private Behavior<Command> start() {
    context.spawn(
        Behaviors.<String>receiveMessage(text -> {
          tellSelf(new Received(text));
          return Behaviors.same();
        }),
        PEERS);
    askSource();
    timers.startTimerWithFixedDelay(new AskSource(), NodeRegistry.SEARCHING_REPORTS_EVERY);
    timers.startTimerWithFixedDelay(new NextRound(), ROUND);
    return this;
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case AskSource due -> askSource();
      case NextRound due -> {
        if (isMember()) {
          settle();
        } else {
          act(search.next(waited()));
          if (!holdsData) {
            search.own(waited()).found().forEach(node -> send(node, reply(0)));
          }
          report();
        }
      }
      case Named named -> hear(named.answer());
      case Remembers remembers -> search.remembers(remembers.former());
      case Received received -> PeerMessage.parse(received.text()).ifPresent(this::receive);
    }
    return this;
  }

  private void askSource() {
    source.ask(self, clusterName(), answer -> tellSelf(new Named(answer)));
  }

  private void hear(NodeSource.Answer answer) {
    withoutData.values().removeIf(until -> until.compareTo(waited()) < 0);
    Optional<String> before = Optional.ofNullable(problems.remove(answer.source()));
    answer.problem().ifPresent(problem -> problems.put(answer.source(), problem));
    if (answer.problem().isEmpty()) {
      search.found(
          answer.source(),
          answer.nodes().stream()
              .filter(node -> !hasOtherClusterName(node) && mayHoldData(node))
              .toList(),
          waited());
    }
    if (member) {
      reportAsMember(answer, before);
    }
  }

  private boolean mayHoldData(Address node) {
    return node.equals(self) ? holdsData : !withoutData.containsKey(node);
  }

  /** A DNS name may also lead to nodes with another cluster name. */
  private boolean hasOtherClusterName(Address node) {
    return !member && !node.equals(self) && admission.hasOtherClusterName(node);
  }

  /** The cluster continues without a registry, but new nodes may not find it. */
  private void reportAsMember(NodeSource.Answer answer, Optional<String> before) {
    if (answer.problem().isPresent()) {
      if (before.isEmpty()) {
        log()
            .warn(
                "{}: {} (new nodes can't find this one there; the cluster continues)",
                answer.source(),
                answer.problem().get());
      }
      return;
    }
    before.ifPresent(_ -> log().info("{} answers again", answer.source()));
    List<Address> members =
        ClusterNodes.of(context.getSystem()).stream().map(NodeRegistry.Entry::address).toList();
    foreignNodes
        .report(answer.nodes().stream().filter(node -> !members.contains(node)).toList(), waited())
        .ifPresent(log()::warn);
  }

  private void receive(PeerMessage message) {
    switch (message) {
      case PeerMessage.Question question -> send(question.from(), reply(question.round()));
      case PeerMessage.Reply reply when reply.answer().standing() == Standing.WITHOUT_DATA ->
          withoutData.put(reply.from(), waited().plus(STEADY));
      case PeerMessage.Reply reply -> search.answered(reply.round(), reply.from(), reply.answer());
    }
  }

  /** A node without data also sends this unasked: if it is the first node, no other one asks. */
  private PeerMessage reply(int round) {
    Answer own = search.own(waited());
    Standing alone = holdsData ? own.standing() : Standing.WITHOUT_DATA;
    return new PeerMessage.Reply(round, self, own.as(isMember() ? Standing.MEMBER : alone));
  }

  private void send(Address node, PeerMessage message) {
    String path = context.getSelf().path().toStringWithoutAddress() + "/" + PEERS;
    actors.<String>actorAt(node.toString(), path).tell(message.text());
  }

  private void act(Round round) {
    if (round.begins()) {
      member = true; // others may ask before Pekko knows it
      log().info("starts a new cluster: {} agree", search.own(waited()).found());
      search
          .overruled()
          .ifPresent(
              why -> log().warn("memdi.cluster.others-lost is on, so this did not count: {}", why));
      membership.startCluster();
      return;
    }
    round.ask().forEach(node -> send(node, new PeerMessage.Question(round.number(), self)));
    List<Address> join = round.join().stream().filter(admission::mayJoin).toList();
    if (!join.isEmpty()) {
      probe.join(join);
    }
  }

  private boolean isMember() {
    return member || membership.isMember();
  }

  /** The search is over. */
  private void settle() {
    member = true;
    log().info("joined the cluster after {} ms", waited().toMillis());
    if (search.own(waited()).othersLost()) {
      log()
          .warn(
              "memdi.cluster.others-lost is on: leave it out when this node starts again, or a"
                  + " second cluster may form after an outage");
    }
    timers.cancel(new NextRound());
    context.stop(reader);
    if (source.needsReports()) {
      timers.startTimerWithFixedDelay(new AskSource(), NodeRegistry.MEMBER_REPORTS_EVERY);
    } else {
      timers.cancel(new AskSource());
    }
  }

  private Optional<String> clusterName() {
    return isMember()
        ? ClusterNodes.name(cluster.state()).or(() -> Optional.of(self.toString()))
        : Optional.empty();
  }

  private void report() {
    Duration waited = waited();
    if (waited.compareTo(nextReport) < 0) {
      return;
    }
    nextReport = waited.plus(waited.compareTo(RAREST_REPORT) < 0 ? waited : RAREST_REPORT);
    List<String> lines =
        problems.entrySet().stream()
            .map(problem -> "\n  " + problem.getKey() + ": " + problem.getValue())
            .toList();
    log()
        .atLevel(StartupGrace.level(waited))
        .log(
            "this node, {}, has been looking for a cluster for {} s: {}{}",
            self,
            waited.toSeconds(),
            holdsData
                ? search.obstacle().orElse("it is about to start one")
                : "it holds no data, so other nodes have to start one",
            String.join("", lines));
  }

  private Duration waited() {
    return Duration.ofNanos(clock.nanos() - begun);
  }

  private Logger log() {
    return context.getLog();
  }
}
