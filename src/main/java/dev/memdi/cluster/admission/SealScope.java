package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster ID that the seals of clients' sessions name. A session must not fit another cluster,
 * which would execute a retried write again. Thread-safe.
 */
public final class SealScope {
  private final CompletableFuture<Boolean> known = new CompletableFuture<>();
  private volatile String cluster = "";

  SealScope() {}

  /** Takes the present identity and view; the view is empty until the node has joined. */
  void update(Identity own, ClusterView view) {
    cluster = own.cluster();
    if (!view.nodes().isEmpty() && (own.hasCluster() || own.inherited())) {
      known.complete(true);
    }
  }

  /** Whether this node has joined its cluster and can issue seals. */
  public boolean isKnown() {
    return known.isDone();
  }

  /** Completes with true as soon as {@link #isKnown} holds. */
  public CompletableFuture<Boolean> whenKnown() {
    return known.copy();
  }

  /** The ID of the cluster, if this node has learned it. */
  public Optional<String> cluster() {
    return Optional.of(cluster).filter(id -> !id.isEmpty());
  }

  /** The ID in seals, once {@link #isKnown}. Inherited data has "" until all nodes have met. */
  public Optional<String> forSeals() {
    return isKnown() ? Optional.of(cluster) : Optional.empty();
  }
}
