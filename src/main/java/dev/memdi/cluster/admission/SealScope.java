package dev.memdi.cluster.admission;

import dev.memdi.api.ClientSession;
import dev.memdi.api.ClusterView;
import dev.memdi.api.feature.Feature;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Decides which cluster ID the seals of clients' sessions name. A session must not fit another
 * cluster, which would execute a retried write again. Nodes below {@link Feature#CLUSTER_SEALS}
 * only know seals without an ID, so those are valid during a rolling upgrade and until its sessions
 * have ended. Times are epoch milliseconds. Thread-safe.
 */
public final class SealScope {
  private static final String NO_ID = "";
  private static final long GRACE_MILLIS = ClientSession.USED_FOR.multipliedBy(2).toMillis();

  /** A line in handshakes. The node that is upgraded last never sees an older one itself. */
  private static final String UPGRADING = "upgrading yes";

  private final CompletableFuture<Boolean> known = new CompletableFuture<>();
  private String cluster = NO_ID;
  private boolean isUpgrading;
  private long graceEnd; // 0 if this process knows of no upgrade

  SealScope() {}

  /** Takes the present identity and view; the view is empty until the node has joined. */
  synchronized void update(Identity own, ClusterView view, long now) {
    boolean wasUpgrading = isUpgrading;
    cluster = own.cluster();
    // a cluster of a release without handshakes gets its ID only after the upgrade
    isUpgrading =
        !Feature.CLUSTER_SEALS.isOnAll(view)
            || (!own.hasCluster() && (own.inherited() || graceEnd > 0));
    if (wasUpgrading || isUpgrading) {
      graceEnd = now + GRACE_MILLIS;
    }
    if (!view.nodes().isEmpty() && (isUpgrading || own.hasCluster())) {
      known.complete(true);
    }
  }

  /** Adds the news of an upgrade to the text of a handshake. Earlier releases skip the line. */
  synchronized String announce(String handshake, long now) {
    return acceptsNoId(now) ? handshake + UPGRADING + "\n" : handshake;
  }

  /** Learns of an upgrade only once, or the nodes would prolong it for each other. */
  synchronized void hear(String handshake, long now) {
    if (graceEnd == 0 && handshake.lines().anyMatch(UPGRADING::equals)) {
      graceEnd = now + GRACE_MILLIS;
    }
  }

  /** Whether this node knows enough of its cluster to issue and check seals. */
  public boolean isKnown() {
    return known.isDone();
  }

  /** Completes with true as soon as {@link #isKnown} holds. */
  public CompletableFuture<Boolean> whenKnown() {
    return known.copy();
  }

  /** The ID of the cluster, if this node has learned it. */
  public synchronized Optional<String> cluster() {
    return Optional.of(cluster).filter(id -> !id.isEmpty());
  }

  /** The ID for a new seal, which is the empty text during an upgrade. */
  public synchronized Optional<String> forNewSeal() {
    return isKnown() ? Optional.of(isUpgrading ? NO_ID : cluster) : Optional.empty();
  }

  /** Whether a seal {@code fits} an ID that is valid now. */
  public synchronized boolean accepts(Predicate<String> fits, long now) {
    return (!cluster.isEmpty() && fits.test(cluster)) || (acceptsNoId(now) && fits.test(NO_ID));
  }

  private boolean acceptsNoId(long now) {
    return isUpgrading || now < graceEnd;
  }
}
