package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.jdk.Words;
import dev.memdi.config.ClusterSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a node is ready. It is if, of every serving shard, it holds a voter that knows
 * its leader, or the shard has enough members without it. If it is not ready, gives the reason as a
 * text.
 */
public final class Readiness {
  private static final String SERVING = "serving";

  /** Its replicas work, but it knows neither the other nodes nor their features. */
  static final String NOT_JOINED =
      "this node has not joined its cluster yet: its log names the nodes that it waits for";

  private final Status.Node node;
  private final NodeReport board;
  private final ClusterView view;
  private final ClusterSettings settings;
  private final Optional<ClusterReport> clusterReport;
  private final IntFunction<Optional<String>> leaderMissing;
  private final List<Status.Replica> serving;
  private final List<Status.Replica> standby;
  private final List<Integer> configured;

  private Readiness(
      Status.Node node,
      NodeReport board,
      ClusterView view,
      ClusterSettings settings,
      Optional<ClusterReport> clusterReport,
      IntFunction<Optional<String>> leaderMissing) {
    this.node = node;
    this.board = board;
    this.view = view;
    this.settings = settings;
    this.clusterReport = clusterReport;
    this.leaderMissing = leaderMissing;
    this.serving = serving(node, board).toList();
    this.standby =
        node.replicas().stream()
            .filter(replica -> board.shardStates().of(replica.shard()) == ShardState.STANDBY)
            .toList();
    this.configured = board.shardStates().serving(settings.keyspaces());
  }

  /** Judges a node by its own report alone. */
  public static Status.Node judge(Status.Node node, NodeReport board, ClusterSettings settings) {
    return judged(
        node,
        new Readiness(
                node, board, ClusterView.EMPTY, settings, Optional.empty(), _ -> Optional.empty())
            .problem(_ -> true)
            .map(problem -> board.progress().orElse(problem)));
  }

  private static Stream<Status.Replica> serving(Status.Node node, NodeReport board) {
    return node.replicas().stream().filter(replica -> board.shardStates().serves(replica.shard()));
  }

  /** Judges a node by its own report and by what is known of the cluster. */
  static Status.Node judge(
      NodeReport report,
      ClusterView view,
      ClusterSettings settings,
      Optional<ClusterReport> clusterReport) {
    return judge(report, view, settings, clusterReport, _ -> true);
  }

  /** Judges a node by those of its replicas that {@code count}. */
  static Status.Node judge(
      NodeReport report,
      ClusterView view,
      ClusterSettings settings,
      Optional<ClusterReport> clusterReport,
      Predicate<Status.Replica> count) {
    Status.Node node = report.node();
    Optional<String> problem =
        new Readiness(node, report, view, settings, clusterReport, report::leaderMissing)
            .problem(count)
            .or(() -> behind(node, report, count))
            .or(() ->
                report.leaderlessBoard().catchingUp().map("catching up with keyspace "::concat));
    // While a replica gets its data, what else it seems to wait for is only a consequence.
    return judged(node, problem.map(text -> report.progress().orElse(text)));
  }

  static Status.Node judged(Status.Node node, Optional<String> problem) {
    return new Status.Node(
        node.id(),
        node.version(),
        node.uptime(),
        problem.isEmpty(),
        problem.orElse(SERVING),
        node.replicas(),
        node.memory());
  }

  private static Optional<String> behind(
      Status.Node node, NodeReport report, Predicate<Status.Replica> count) {
    return serving(node, report)
        .filter(count)
        .map(Status.Replica::shard)
        .filter(report::isBehind)
        .findFirst()
        .map(shard -> "catching up with shard " + shard);
  }

  private Optional<String> problem(Predicate<Status.Replica> count) {
    for (int shard : configured) {
      if (ClusterReport.replica(node, shard).isEmpty()) {
        return Optional.of(
            board.hasFailed(shard)
                ? "the replica of shard %d has failed: restart the node".formatted(shard)
                : "starting the replica of shard " + shard);
      }
    }
    for (Status.Replica replica : serving) {
      Optional<String> problem = problemWith(replica).map(text -> withDamage(text, replica));
      if (problem.isPresent() && count.test(replica)) {
        return problem;
      }
    }
    return standby.stream()
        .filter(this::isJoining)
        .flatMap(replica -> problemWith(replica).stream())
        .findFirst();
  }

  /**
   * A rolling restart must not cost a loading or retired shard its majority. One without a leader
   * does not count, since it may never get one.
   */
  private boolean isJoining(Status.Replica replica) {
    return switch (replica.role()) {
      case LEARNER -> isLed(replica);
      case UNBORN -> clusterReport.flatMap(report -> report.leader(replica.shard())).isPresent();
      case LEADER, FOLLOWER, CANDIDATE -> false;
    };
  }

  /** A replica names its last leader until it hears of a later term. */
  private boolean isLed(Status.Replica replica) {
    return replica.leader().isPresent() && leaderMissing.apply(replica.shard()).isEmpty();
  }

  private Optional<String> problemWith(Status.Replica replica) {
    int shard = replica.shard();
    boolean led = isLed(replica);
    return switch (replica.role()) {
      case LEADER -> Optional.empty();
      case FOLLOWER, CANDIDATE ->
          led || isJustCreated(replica) ? Optional.empty() : Optional.of(noLeader(replica));
      case LEARNER -> Optional.of(led ? "catching up with shard " + shard : noLeader(replica));
      case UNBORN ->
          isSpare(shard) || isYetToBeKnown(shard) || isBeingCreated(shard)
              ? Optional.empty()
              : Optional.of(absence(replica));
    };
  }

  private static String withDamage(String problem, Status.Replica replica) {
    return replica.recall() == Status.Recall.DAMAGED
        ? problem + "; its damaged log is in quarantine"
        : problem;
  }

  private String noLeader(Status.Replica replica) {
    return "shard %d has %s"
        .formatted(
            replica.shard(),
            replica.recall() == Status.Recall.MAJORITY_LOST
                ? "lost its majority, and acknowledged writes may be missing"
                : "no leader"
                    + leaderMissing.apply(replica.shard()).map(why -> ": " + why).orElse(""));
  }

  /**
   * Whether the shard has all of its voters on other nodes. A learner does not count: the next node
   * would be restarted before the learner has the data.
   */
  private boolean isSpare(int shard) {
    return clusterReport
        .flatMap(f -> f.leader(shard))
        .map(ClusterReport.Found::replica)
        .filter(leader -> !ClusterReport.has(leader, node.id()))
        .filter(leader ->
            view.isWithoutData(node.id())
                || leader.peers().stream().filter(Status.Peer::voter).count()
                    >= settings.replicas())
        .isPresent();
  }

  /**
   * Whether another node does not know the shard's keyspace yet: it was added to the configuration,
   * and that node has still to be restarted. It may be waiting for this one.
   */
  private boolean isYetToBeKnown(int shard) {
    Optional<Keyspace> keyspace = settings.keyspaces().of(shard);
    return clusterReport.isPresent()
        && keyspace.isPresent()
        && clusterReport.get().isUnknownSomewhere(keyspace.get())
        && clusterReport.get().leader(shard).isEmpty();
  }

  /** Whether an operator has just created the shard, so that it has never had a leader. */
  private boolean isJustCreated(Status.Replica replica) {
    return isOfCreatedKeyspace(replica.shard())
        && replica.lastIndex() == 0
        && leaderMissing.apply(replica.shard()).isEmpty();
  }

  /**
   * Whether other nodes are just bootstrapping the shard. A node that has not reported may lead it.
   */
  private boolean isBeingCreated(int shard) {
    return isOfCreatedKeyspace(shard)
        && clusterReport
            .filter(report -> report.covers(view))
            .map(report -> report.shard(shard))
            .filter(found -> found.leader().isEmpty() && found.commitIndex() == 0)
            .isPresent();
  }

  private boolean isOfCreatedKeyspace(int shard) {
    return shard >= Keyspaces.FIRST_CREATED && !configured.contains(shard);
  }

  private String absence(Status.Replica replica) {
    boolean initialised =
        !replica.peers().isEmpty()
            || clusterReport.flatMap(f -> f.leader(replica.shard())).isPresent();
    boolean isWithoutData = view.isWithoutData(node.id());
    int missing =
        settings.expect() - Math.max(isWithoutData ? 0 : 1, view.holders().nodes().size());
    if (missing > 0 && !initialised) {
      return "waiting for %s (expect=%d)"
          .formatted(Words.counted(missing, "more node"), settings.expect());
    }
    if (board.hasJustRecovered(replica.shard())) {
      return noLeader(replica);
    }
    // With shards = auto, the configured shards may never serve, so their numbers would mislead.
    return settings
        .keyspaces()
        .of(replica.shard())
        .map(Keyspace::name)
        .filter(keyspace -> !initialised && settings.hasAutoShards(keyspace))
        .map("waiting for the shards of keyspace "::concat)
        .orElse(
            (isWithoutData ? "shard %d has no leader" : "waiting for shard %d to add this node")
                .formatted(replica.shard()));
  }

  /**
   * Why clients of a keyspace, or of any, should not be sent to the node; empty if they may. One
   * shard with a leader is enough: a shard without a leader has none on any node. A leaderless
   * keyspace needs no other node.
   *
   * @param others recent reports of the other nodes, for shards without a replica here
   */
  static Optional<String> servingObstacle(
      NodeReport board,
      ClusterView view,
      Optional<ClusterReport> others,
      Optional<String> keyspace) {
    List<String> wanted = keyspace.map(List::of).orElseGet(board::keyspaces);
    List<Status.Replica> led =
        replicasOf(board, keyspace).stream()
            .filter(replica -> hasLeader(replica, board, others))
            .toList();
    boolean hasJoined = !view.nodes().isEmpty();
    if ((hasJoined && led.stream().anyMatch(replica -> reachesMajority(replica, view, others)))
        || board.leaderless().stream()
            .anyMatch(each -> each.takesWrites() && wanted.contains(each.keyspace()))) {
      return Optional.empty();
    }
    if (!led.isEmpty()) {
      return Optional.of(hasJoined ? cutOff(view) : NOT_JOINED);
    }
    return Optional.of(
        keyspace
            .map("this node can't serve keyspace "::concat)
            .orElse("this node knows no leader of any shard"));
  }

  static List<Status.Replica> replicasOf(NodeReport board, Optional<String> keyspace) {
    List<String> wanted = keyspace.map(List::of).orElseGet(board::keyspaces);
    return serving(board.node(), board)
        .filter(
            it -> board.keyspaceOf(it.shard()).filter(of -> wanted.contains(of.name())).isPresent())
        .toList();
  }

  /** The links show that a node is cut off several seconds before its replicas do. */
  private static boolean reachesMajority(
      Status.Replica replica, ClusterView view, Optional<ClusterReport> others) {
    List<Status.Peer> peers =
        replica.role() == Status.Role.UNBORN
            ? others.map(report -> report.shard(replica.shard()).replicas()).orElse(List.of())
            : replica.peers();
    List<Status.Peer> voters = peers.stream().filter(Status.Peer::voter).toList();
    if (voters.isEmpty()) { // it waits for its first snapshot, and knows only the sender
      return replica.leader().filter(leader -> isLost(leader.name(), view)).isEmpty();
    }
    long lost = voters.stream().filter(voter -> isLost(voter.node().name(), view)).count();
    // Without links, the membership calls both ends of a broken link unreachable.
    return view.reach().silent().isEmpty() || lost == 0 || voters.size() - lost > voters.size() / 2;
  }

  /** By name, since a replica may have another identity than its node's process. */
  private static boolean isLost(String name, ClusterView view) {
    List<ClusterView.Node> processes =
        view.nodes().stream().filter(node -> node.id().name().equals(name)).toList();
    return processes.stream()
        .allMatch(node -> !node.reachable() || view.reach().silent().contains(node.id()));
  }

  private static String cutOff(ClusterView view) {
    return view.reach().silent().stream()
        .map(NodeId::name)
        .distinct()
        .collect(
            Collectors.joining(", ", "this node reaches no majority of any shard; silent: ", ""));
  }

  private static boolean hasLeader(
      Status.Replica replica, NodeReport board, Optional<ClusterReport> others) {
    return switch (replica.role()) {
      case LEADER -> true;
      case UNBORN -> others.flatMap(report -> report.leader(replica.shard())).isPresent();
      // an election is short, and must not take all nodes out of service at once
      case FOLLOWER, CANDIDATE, LEARNER ->
          (replica.commitIndex() > 0 || replica.leader().isPresent())
              && replica.recall() != Status.Recall.MAJORITY_LOST
              && board.leaderMissing(replica.shard()).isEmpty();
    };
  }
}
