package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import dev.memdi.api.feature.OldestRelease;
import dev.memdi.cluster.admission.Handshake.Stage;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides whether this node may take part in its cluster, and which identity its directory stores.
 *
 * <pre>
 *   waiting ── all have answered, or are silent ──► admitted ── a majority agrees ──► confirmed
 *      └────────────── its directory is foreign, older or a duplicate ──► refused ◄───────┘
 * </pre>
 *
 * <p>A starting node is also refused if its cluster still has an {@linkplain OldestRelease old
 * release}. Once a majority has run without one, the directories record that: such a node can then
 * only have joined later, and is excluded instead.
 *
 * <p>A decision takes effect when it is on disk. The caller writes what {@link #toSave} returns,
 * and then calls {@link #saved}. This class has no clock: calls get the time since the start.
 */
final class Admission {
  /** How long a node waits for the answers of others. */
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /** While a node writes, its version grows this often. */
  static final Duration VERSION_EVERY = Duration.ofSeconds(2);

  /**
   * More than a directory's version ever reaches, so that a restored one overtakes all known
   * versions.
   */
  private static final long RESTORE_JUMP = 1L << 32;

  private final AdmissionRules rules;
  private final KnownPeers peers;
  private final int expect;
  private final boolean restored;

  private Handshake decided;
  private Handshake shown;
  private Optional<Handshake> saving = Optional.empty();
  private Optional<String> refusal = Optional.empty();
  private Identity onDisk;
  private Duration savedAt = VERSION_EVERY.negated();
  private boolean hasWritten;
  private boolean hasStarted;

  /**
   * @param own with the identity that the directory has
   * @param restored whether an operator says that the directory may be older than others know
   */
  Admission(AdmissionRules rules, KnownPeers peers, Handshake own, int expect, boolean restored) {
    this.rules = rules;
    this.peers = peers;
    this.expect = expect;
    this.restored = restored;

    this.onDisk = own.identity();
    this.decided = restored ? own.with(own.stage(), own.identity().accepted()) : own;
    this.shown = decided;
  }

  /**
   * The handshake that this node sends. It includes the latest known versions of other directories.
   */
  Handshake own() {
    Identity now = shown.identity().withKnown(decided.identity().known());
    return shown
        .with(decided.users())
        .with(refusal.isPresent() ? Stage.REFUSED : shown.stage(), now);
  }

  void usersAre(NodeUsers users) {
    decided = decided.with(users);
  }

  /** Why this node has to stop, if it has. */
  Optional<String> refusal() {
    return refusal;
  }

  /** Whether this node has joined its cluster, and no old release can stop it any more. */
  boolean hasStarted() {
    return hasStarted;
  }

  /** The node has written to a log. */
  void wrote() {
    hasWritten |= rules.countsWrites();
  }

  /** Decides what follows from the view and the handshakes. */
  void review(Duration now) {
    if (refusal.isPresent()) {
      return;
    }
    refusal =
        new AdmissionRefusals(rules, peers, own())
            .reason(restored && shown.stage() == Stage.WAITING)
            .or(this::reviewReleases);
    if (refusal.isPresent()) {
      return;
    }
    if (decided.stage() == Stage.WAITING && obstacle(now).isEmpty()) {
      admit();
    }
    if (decided.stage() == Stage.WAITING) {
      return;
    }
    Map<String, Trust> trust = peers.trust(decided);
    peers.all().stream()
        .filter(node -> trust.get(node.address()) == Trust.TRUSTED)
        .forEach(this::note);
    leading().ifPresent(this::adopt);
    newClusterId().ifPresent(id -> decide(decided.identity().inCluster(id)));
    if (hasStarted && !decided.identity().refusesOldReleases() && hasMajority(true)) {
      decide(decided.identity().refusingOldReleases());
    }
    if (decided.stage() == Stage.ADMITTED && hasMajority(false)) {
      decided = decided.with(Stage.CONFIRMED, decided.identity());
      count(1);
    }
  }

  /**
   * Ends the start, unless a running member has an old release. Returns why this node must stop.
   */
  private Optional<String> reviewReleases() {
    if (hasStarted || peers.view().nodes().isEmpty()) {
      return Optional.empty();
    }
    Optional<ClusterView.Node> old =
        peers.oldReleases().stream()
            .filter(node -> peers.view().reaches(node.id()))
            .filter(
                node -> !node.id().name().equals(decided.name())) // this node before its upgrade
            .findFirst();
    hasStarted =
        old.isEmpty()
            || decided.identity().refusesOldReleases()
            || peers.sameCluster(decided).stream()
                .anyMatch(node -> peers.isMember(node) && node.identity().refusesOldReleases());
    return hasStarted || !peers.awaited().isEmpty()
        ? Optional.empty()
        : old.map(OldestRelease::refusal);
  }

  /**
   * Adopts the cluster ID of a node, and the directories that the node knows. Their versions are
   * not adopted: a handshake that is still in flight would look like that of an older copy.
   */
  private void adopt(Handshake node) {
    Identity own = decided.identity().inCluster(node.cluster());
    for (Identity.Known each : node.identity().known()) {
      if (!each.directory().equals(own.directory()) && !own.knowsDirectory(each.directory())) {
        own =
            own.knowing(
                new Identity.Known(
                    each.node(), each.directory(), Identity.Version.FIRST, each.address()));
      }
    }
    decide(own);
    note(node);
  }

  private void decide(Identity changed) {
    decided = decided.with(decided.stage(), changed);
  }

  private void admit() {
    Identity had = decided.identity();
    String directory = had.directory().isEmpty() ? newId() : had.directory();
    decided = decided.with(Stage.ADMITTED, had.as(directory, had.version()).at(decided.address()));
    if (restored) {
      count(RESTORE_JUMP);
    }
  }

  /** Incarnations are random, and a process gives its directory and its cluster one ID at most. */
  private String newId() {
    return "%016x".formatted(decided.process().incarnation());
  }

  private void count(long more) {
    Identity had = decided.identity();
    long count = had.version().count() + more;
    decide(had.as(had.directory(), new Identity.Version(count, decided.process().incarnation())));
  }

  /** A node at a reused address may belong elsewhere, unless the view or its ID says otherwise. */
  private void note(Handshake node) {
    Identity theirs = node.identity();
    boolean belongs =
        theirs.cluster().equals(decided.cluster()) && (theirs.hasCluster() || peers.isMember(node));
    if (belongs
        && node.holdsData()
        && node.stage() != Stage.WAITING
        && !theirs.directory().isEmpty()) {
      decide(
          decided
              .identity()
              .knowing(
                  new Identity.Known(
                      node.name(), theirs.directory(), theirs.version(), node.address())));
    }
  }

  /** The reason why this node still waits; empty if it may take part. */
  Optional<String> obstacle(Duration now) {
    Identity own = decided.identity();
    if (!own.hasCluster() && !own.inherited() && own.known().isEmpty()) {
      return Optional.empty(); // it has no data that could do harm
    }
    for (ClusterView.Node node : peers.members()) {
      if (node.id().name().equals(decided.name())
          && !node.address().equals(decided.address())
          && peers.view().reaches(node.id())
          && peers.of(node.id()).isEmpty()) {
        return Optional.of("a node of the same name may still run at " + node.address());
      }
    }
    if (rules.asksFirst() && now.compareTo(ANSWER_TIMEOUT) < 0 && !haveAllAnswered()) {
      return Optional.of("some nodes have not answered");
    }
    Optional<Handshake> foreign =
        peers.sameCluster(decided).stream()
            .filter(node -> rules.isForeign(decided, node) && !decided.hasMet(node))
            .findFirst();
    boolean hasMoved = own.hasCluster() && decided.hasMoved();
    if ((foreign.isEmpty() && !hasMoved) || hasMajority(hasMoved) || leading().isPresent()) {
      return Optional.empty();
    }
    String doubt =
        foreign
            .map(node ->
                "its data directory belongs to cluster %s, and that of %s at %s to cluster %s"
                    .formatted(own.cluster(), node.name(), node.address(), node.cluster()))
            .orElse("its data directory was last used at " + own.address());
    return Optional.of(doubt + "; start the other nodes, so that a majority can confirm it");
  }

  private boolean haveAllAnswered() {
    if (!peers.members().isEmpty()) {
      return peers.awaited().isEmpty()
          && (peers.view().holders().nodes().size() >= expect || silent().isEmpty());
    }
    return decided.identity().inherited()
        ? expect == 1 && !peers.view().nodes().isEmpty()
        : silent().isEmpty();
  }

  /** The addresses that are recorded in the directory and have not answered. */
  NavigableSet<String> silent() {
    Identity own = decided.identity();
    NavigableSet<String> addresses = new TreeSet<>();
    Stream.concat(own.known().stream().map(Identity.Known::address), Stream.of(own.address()))
        .filter(address -> !address.isEmpty() && !address.equals(decided.address()))
        .filter(address -> peers.at(address).isEmpty())
        .forEach(addresses::add);
    return addresses;
  }

  /**
   * Whether more than half of the expected nodes have the same ID of the cluster. Nodes without one
   * count only if all expected nodes are there, and none has another ID.
   *
   * @param inView whether only the nodes count that are in the same Pekko Cluster
   */
  private boolean hasMajority(boolean inView) {
    if (inView && peers.view().nodes().isEmpty()) {
      return false;
    }
    Map<String, Trust> trust = peers.trust(decided);
    int same = decided.holdsData() ? 1 : 0;
    int without = 0;
    boolean isDisputed = false;
    for (Handshake node : peers.sameCluster(decided)) {
      Trust judged = trust.getOrDefault(node.address(), Trust.UNDECIDED);
      boolean counts =
          node.holdsData() && (!judged.isExcluded() || (restored && judged == Trust.OLDER));
      boolean isMember = peers.isMember(node);
      if (node.isOfOtherCluster(decided)) {
        isDisputed |= isMember;
      } else if (counts && node.cluster().equals(decided.cluster())) {
        same += isMember || (!inView && node.identity().hasCluster()) ? 1 : 0;
      } else if (counts && isMember && !node.identity().hasCluster()) {
        without++;
      }
    }
    return decided.identity().hasCluster()
        ? same > expect / 2 || (!isDisputed && same + without >= expect)
        : same + without > expect / 2;
  }

  /**
   * The node whose cluster ID this one adopts. Nodes that have met are in one cluster, even if they
   * generated two IDs: at the same time, or with a power failure in between.
   */
  private Optional<Handshake> leading() {
    return peers.sameCluster(decided).stream()
        .filter(node -> peers.isMember(node) && node.identity().hasCluster())
        .filter(node -> !node.cluster().equals(decided.cluster()))
        .filter(this::follows)
        .min(
            Comparator.comparing((Handshake node) -> !node.isConfirmed())
                .thenComparing(Handshake::cluster));
  }

  private boolean follows(Handshake node) {
    if (!decided.identity().hasCluster()) {
      return node.isConfirmed() || decided.hasMet(node);
    }
    return decided.hasMet(node)
        && (node.isConfirmed() == decided.isConfirmed()
            ? node.cluster().compareTo(decided.cluster()) < 0
            : node.isConfirmed());
  }

  /** The first node generates an ID when all expected nodes are there, and none of them has one. */
  private Optional<String> newClusterId() {
    List<ClusterView.Node> nodes =
        peers.view().holders().nodes().stream().filter(OldestRelease::accepts).toList();
    boolean generates =
        !decided.identity().hasCluster()
            && !onDisk.directory().isEmpty()
            && nodes.size() >= expect
            && nodes.getFirst().id().equals(decided.process())
            && nodes.stream()
                .skip(1)
                .allMatch(member ->
                    peers
                        .of(member.id())
                        .filter(node -> decided.identity().of(node.identity()).isPresent())
                        .filter(node -> !node.identity().hasCluster())
                        .isPresent());
    return generates ? Optional.of(newId()) : Optional.empty();
  }

  /** The identity to write to the directory now, if any. */
  Optional<Identity> toSave(Duration now) {
    if (refusal.isPresent() || saving.isPresent() || decided.stage() == Stage.WAITING) {
      return Optional.empty();
    }
    boolean isLeaving =
        peers.view().node(decided.process()).filter(ClusterView.Node::leaving).isPresent();
    boolean isDue = untilSaveIsDue(now).isZero() || (isLeaving && hasWritten);
    if (isDue && hasWritten && decided.isConfirmed()) {
      hasWritten = false;
      count(1);
    }
    Identity wanted = decided.identity();
    if (wanted.equals(onDisk)) {
      shown = decided;
      return Optional.empty();
    }
    boolean isUrgent =
        decided.stage() != shown.stage() || !decided.cluster().equals(shown.cluster());
    if (!isDue && !isUrgent) {
      return Optional.empty();
    }
    saving = Optional.of(decided);
    savedAt = now;
    return Optional.of(wanted);
  }

  Duration untilSaveIsDue(Duration now) {
    Duration left = savedAt.plus(VERSION_EVERY).minus(now);
    return left.isNegative() ? Duration.ZERO : left;
  }

  /** Whether something is left to write after a pause. */
  boolean isUnsaved() {
    return decided.stage() != Stage.WAITING
        && saving.isEmpty()
        && ((hasWritten && decided.isConfirmed()) || !decided.identity().equals(onDisk));
  }

  /**
   * The write has ended. A node with a full disk has to serve, so it continues after a failure. But
   * it reports no ID or version of its directory that a restart might undo.
   */
  void saved(boolean isDurable) {
    Handshake written = saving.orElseThrow();
    saving = Optional.empty();
    if (isDurable) {
      onDisk = written.identity();
    }
    shown =
        written.with(written.stage(), written.identity().as(onDisk.directory(), onDisk.version()));
  }
}
