package dev.memdi.admin;

import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.jdk.Words;
import dev.memdi.cluster.StartupGrace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Derives the {@link ClusterHealth} from the reports of the nodes. One cause is one problem: the
 * replicas that are lost with a dead node get no line of their own.
 */
public final class ClusterDiagnosis {
  /** A replica that lacks more log entries does not count. A busy one always lacks a few. */
  private static final long FAR_BEHIND = 100_000;

  /** Findings about the whole cluster, which are listed without the reporting nodes. */
  private static final Set<Finding.Kind> OF_THE_CLUSTER =
      EnumSet.of(
          Finding.Kind.MEMORY_FULL,
          Finding.Kind.DISK_FULL,
          Finding.Kind.QUOTA_FULL,
          Finding.Kind.NO_CATALOG,
          Finding.Kind.BROKEN_LINK,
          Finding.Kind.NOT_JOINED,
          Finding.Kind.OLD_RELEASE,
          Finding.Kind.ZONE_LOSS,
          Finding.Kind.NO_ZONE,
          Finding.Kind.DUPLICATE_NODE);

  /** Findings that affect every keyspace. */
  private static final Set<Finding.Kind> OF_ALL_KEYSPACES =
      EnumSet.of(
          Finding.Kind.DUPLICATE_NODE,
          Finding.Kind.TOO_MANY_CLIENTS,
          Finding.Kind.CERTIFICATE_EXPIRED);

  /** Findings that say why a node is no member or is late, so they come before its silence. */
  private static final Set<Finding.Kind> CAUSES =
      EnumSet.of(
          Finding.Kind.WRONG_DIRECTORY,
          Finding.Kind.NOT_JOINED,
          Finding.Kind.OLD_RELEASE,
          Finding.Kind.NODE_SICK);

  /**
   * The results of a status query, beyond members and shards.
   *
   * @param answers whether a node has reported. The membership lists a crashed node as reachable
   *     for many seconds
   * @param holds whether a node has reported a replica of that shard with data
   * @param keyspaces the names of all keyspaces that clients can use
   * @param leaderless the names of those without leaders
   * @param freezes whether each keyspace is frozen or paused, as far as that is known
   * @param startsAlone whether the cluster is set up to start with one node
   * @param isNew whether this node has never been in a cluster
   * @param uptime of this node
   */
  public record Evidence(
      Predicate<NodeId> answers,
      BiPredicate<Integer, NodeId> holds,
      Map<NodeId, List<Finding>> findings,
      IntFunction<Optional<Keyspace>> keyspaceOf,
      List<String> keyspaces,
      List<String> leaderless,
      Map<String, Freeze.State> freezes,
      boolean startsAlone,
      boolean isNew,
      Duration uptime) {}

  private final Status.Cluster cluster;
  private final Evidence evidence;
  private final int replicas;
  private final List<Finding> findings;
  private final SortedSet<String> answering = new TreeSet<>();
  private final SortedSet<String> silent = new TreeSet<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final KeyspaceAvailability availability = new KeyspaceAvailability();

  /**
   * @param replicas how many replicas each shard should have
   */
  public ClusterDiagnosis(Status.Cluster cluster, Evidence evidence, int replicas) {
    this.cluster = cluster;
    this.evidence = evidence;
    this.replicas = replicas;
    this.findings =
        Findings.merged(
            evidence.findings().values().stream()
                .flatMap(List::stream)
                .map(finding ->
                    OF_ALL_KEYSPACES.contains(finding.kind())
                        ? new Finding(finding.kind(), finding.text(), evidence.keyspaces())
                        : finding)
                .toList());
    for (Status.Member node : cluster.nodes()) {
      boolean answers = node.reachable() && evidence.answers().test(node.id());
      if (!node.holdsData()) {
        if (!answers && !node.state().equals("leaving")) {
          warnings.add(node.id().name() + ", a node without data, does not answer");
        }
      } else if (answers) {
        answering.add(node.id().name());
      } else if (!node.state().equals("leaving")) {
        silent.add(node.id().name());
      }
    }
    // the membership drops a node that was stopped, and a dead one once another node joins
    List<String> members = cluster.nodes().stream().map(node -> node.id().name()).toList();
    cluster.shards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .map(peer -> peer.node().name())
        .filter(name -> !members.contains(name))
        .forEach(name -> silent.add(name));
  }

  /** Computes the health. Call it only once, since it accumulates problems in this object. */
  public ClusterHealth health() {
    List<Status.Shard> stuck = cluster.shards().stream().filter(s -> !serves(s)).toList();
    addStuck(stuck);
    evidence.freezes().forEach(this::addFreeze);
    Predicate<Finding> isUrgent =
        finding -> !finding.keyspaces().isEmpty() || CAUSES.contains(finding.kind());
    findings.stream()
        .filter(isUrgent)
        .filter(finding -> finding.kind() != Finding.Kind.NO_LEADER || stuck.isEmpty())
        .forEach(this::add);
    if (!silent.isEmpty()) {
      problems.add(Words.listed(silent) + (silent.size() == 1 ? " does" : " do") + " not answer");
    }
    findings.stream().filter(isUrgent.negate()).forEach(this::add);
    findings.forEach(finding -> availability.add(finding.kind().effect(), finding.keyspaces()));
    List<String> away = silent.stream().filter(name -> !answering.contains(name)).toList();
    addMissingNodes(answering.size() + away.size());
    addMissingReplicas();
    boolean zoneAtRisk = findings.stream().anyMatch(it -> it.kind() == Finding.Kind.ZONE_LOSS);
    return new ClusterHealth(
        summary(), problems, warnings, availability.affected(), away, List.of(), zoneAtRisk);
  }

  private String summary() {
    if (problems.isEmpty()) {
      int count = Math.min(replicas, answering.size());
      long withoutData = cluster.nodes().stream().filter(node -> !node.holdsData()).count();
      return "All is well: %s, %s; every shard has a leader and %s."
          .formatted(
              Words.counted(cluster.nodes().size(), "node")
                  + (withoutData == 0 ? "" : " (%d without data)".formatted(withoutData)),
              Words.counted(cluster.shards().size(), "shard"),
              Words.counted(count, "replica"));
    }
    String more =
        problems.size() == 1 ? "" : ", and " + Words.counted(problems.size() - 1, "more problem");
    return "Not well: %s%s. %s".formatted(problems.getFirst(), more, availability.sentence());
  }

  /** A leader whose majority has just died still reports that it leads. */
  private boolean serves(Status.Shard shard) {
    return shard.leader().isPresent() && hasMajority(shard);
  }

  private boolean hasMajority(Status.Shard shard) {
    List<Status.Peer> voters = shard.replicas().stream().filter(Status.Peer::voter).toList();
    return voters.stream().filter(voter -> works(shard, voter)).count() > voters.size() / 2;
  }

  /** A leader still lists a voter whose log has failed, or whose node has restarted empty. */
  private boolean works(Status.Shard shard, Status.Peer peer) {
    return answering.contains(peer.node().name())
        && evidence.holds().test(shard.shard(), peer.node());
  }

  private void addStuck(List<Status.Shard> stuck) {
    if (!stuck.isEmpty()) {
      problems.add(shards(stuck, "no leader"));
    }
    boolean isStarting = findings.stream().anyMatch(it -> it.kind() == Finding.Kind.REPLAYING);
    if (!isStarting && stuck.stream().anyMatch(this::mayNeedSalvage)) {
      String advice = "a majority of the replicas is missing. Start their nodes";
      warnings.add(
          evidence.uptime().compareTo(StartupGrace.BEFORE_RECOVERY_ADVICE) < 0
              ? advice
              : advice
                  + ". If their disks are lost for good, stop the other nodes, and make a backup"
                  + " from their data directories: memdi salvage DIR... FILE");
    }
    for (Status.Shard shard : stuck) {
      evidence
          .keyspaceOf()
          .apply(shard.shard())
          .ifPresentOrElse(
              keyspace -> availability.add(Finding.Effect.REQUESTS_FAIL, List.of(keyspace.name())),
              availability::addUnknownKeyspace);
    }
  }

  /** A pause has all keyspaces, and they share its line. */
  private void addFreeze(String keyspace, Freeze.State state) {
    if (state == Freeze.State.OPEN) {
      return;
    }
    String problem =
        switch (state) {
          case FROZEN -> "keyspace %1$s is frozen (to end that: memdi keyspace thaw %1$s)";
          case PARTLY_FROZEN ->
              "only some shards of keyspace %1$s are frozen, and the others accept writes (run"
                  + " memdi keyspace freeze %1$s or memdi keyspace thaw %1$s)";
          default -> "clients are paused (to end that early: CLIENT UNPAUSE)";
        };
    if (!problems.contains(problem)) {
      problems.add(problem.formatted(keyspace));
    }
    boolean reads = state == Freeze.State.WRITES_PAUSED;
    availability.add(
        reads ? Finding.Effect.WRITES_FAIL : Finding.Effect.REQUESTS_FAIL, List.of(keyspace));
  }

  /** A node that restarts alone reads no log, so it reports no members. Nor does a new one. */
  private boolean mayNeedSalvage(Status.Shard shard) {
    boolean isAlone = !evidence.isNew() && answering.size() <= replicas / 2;
    return (shard.replicas().isEmpty() ? isAlone : !hasMajority(shard))
        && evidence
            .keyspaceOf()
            .apply(shard.shard())
            .filter(keyspace -> keyspace.isOnDisk() && !Keyspace.isInternal(keyspace.name()))
            .isPresent();
  }

  /** Nodes with the same finding share a line. */
  private void add(Finding finding) {
    String line =
        OF_THE_CLUSTER.contains(finding.kind())
            ? finding.text()
            : Words.listed(reporting(finding)) + ": " + finding.text();
    if (finding.kind() == Finding.Kind.NODE_SICK) {
      line += ", so this node is sick and gives way; repair its machine, or stop it";
    }
    (finding.kind().isProblem() ? problems : warnings).add(line);
  }

  private SortedSet<String> reporting(Finding finding) {
    return evidence.findings().entrySet().stream()
        .filter(node -> node.getValue().stream().anyMatch(finding::isLike))
        .map(node -> node.getKey().name())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Reports too few nodes. For a single node that may start alone, that is only a warning. */
  private void addMissingNodes(int there) {
    if (there >= replicas) {
      return;
    }
    if (there == 1 && evidence.startsAlone()) {
      warnings.add(
          "there is 1 node for %d replicas: add nodes, or set memdi.cluster.replicas to 1"
              .formatted(replicas));
    } else {
      problems.add(
          "%d of the %d nodes that are needed for %d replicas %s there"
              .formatted(there, replicas, replicas, there == 1 ? "is" : "are"));
    }
  }

  /** Shards that miss the same number of replicas share a line. */
  private void addMissingReplicas() {
    SortedSet<String> named = new TreeSet<>(silent);
    findings.stream()
        .filter(finding ->
            finding.kind() == Finding.Kind.LOG_FAILED
                || finding.kind() == Finding.Kind.REPLICA_FAILED)
        .forEach(finding -> named.addAll(reporting(finding)));
    SortedMap<Long, List<Status.Shard>> byCount = new TreeMap<>();
    for (Status.Shard shard : cluster.shards()) {
      long count = shard.replicas().stream().filter(peer -> counts(shard, peer)).count();
      long explained =
          shard.replicas().stream()
              .filter(peer -> !counts(shard, peer) && named.contains(peer.node().name()))
              .count();
      if (serves(shard) && count + explained < Math.min(replicas, answering.size())) {
        byCount.computeIfAbsent(count, _ -> new ArrayList<>()).add(shard);
      }
    }
    byCount.forEach((count, shards) ->
        problems.add(shards(shards, "%d of %d replicas".formatted(count, replicas))));
  }

  private boolean counts(Status.Shard shard, Status.Peer peer) {
    return peer.voter() && works(shard, peer) && peer.lag().orElse(0L) <= FAR_BEHIND;
  }

  private String shards(List<Status.Shard> some, String have) {
    return "%d of %d shards %s %s (%s)"
        .formatted(
            some.size(),
            cluster.shards().size(),
            some.size() == 1 ? "has" : "have",
            have,
            named("shard", some.stream().map(shard -> Integer.toString(shard.shard())).toList()));
  }

  /** Such as "shard 1" or "shards 1, 2". */
  private static String named(String what, Collection<String> names) {
    return what + (names.size() == 1 ? " " : "s ") + Words.listed(names);
  }

  /** Collects the keyspaces that the problems affect, and describes which ones still work. */
  private final class KeyspaceAvailability {
    private final SortedSet<String> requests = new TreeSet<>();
    private final SortedSet<String> writes = new TreeSet<>();
    private boolean unnamed; // requests fail in a keyspace that this node does not know

    void add(Finding.Effect effect, Collection<String> names) {
      for (String name : names) {
        if (name.equals(Keyspace.REFEREE)) { // it decides their conditional writes
          writes.addAll(evidence.leaderless());
        } else if (effect == Finding.Effect.REQUESTS_FAIL) {
          requests.add(name);
        } else if (effect == Finding.Effect.WRITES_FAIL) {
          writes.add(name);
        }
      }
    }

    void addUnknownKeyspace() {
      unnamed = true;
    }

    List<String> affected() {
      SortedSet<String> all = new TreeSet<>(requests);
      all.addAll(writes);
      return List.copyOf(all);
    }

    String sentence() {
      if (unnamed) {
        return "Some requests can fail.";
      }
      if (affected().isEmpty()) {
        return "All keys are still served.";
      }
      List<String> onlyWrites = writes.stream().filter(name -> !requests.contains(name)).toList();
      List<String> failing = new ArrayList<>();
      if (!requests.isEmpty()) {
        failing.add("reads and writes can fail in " + named(requests));
      }
      if (!onlyWrites.isEmpty()) {
        failing.add("writes can fail in " + named(onlyWrites));
      }
      List<String> served =
          evidence.keyspaces().stream().filter(name -> !affected().contains(name)).toList();
      String text = String.join(", and ", failing);
      if (!served.isEmpty()) {
        text += "; %s %s still served".formatted(named(served), served.size() == 1 ? "is" : "are");
      } else if (requests.isEmpty()) {
        text += "; reads still work";
      }
      return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }

    private String named(Collection<String> names) {
      return names.size() > 1 && names.containsAll(evidence.keyspaces())
          ? "all keyspaces"
          : ClusterDiagnosis.named("keyspace", names);
    }
  }
}
