package dev.memdi.cluster;

import java.util.Optional;

/**
 * Rejects a node that wants to join a cluster with another {@code memdi.cluster.name}. Nodes avoid
 * such a cluster if they can ({@code AdmissionStatus.mayJoin}). One without a name may ask it all
 * the same.
 */
public final class ClusterNameCheck extends JoinCheck {
  /** The configuration key under which a node publishes the name. */
  public static final String KEY = "memdi-cluster-name";

  public ClusterNameCheck() {
    super(KEY);
  }

  @Override
  Optional<String> difference(String there, String here) {
    return there.equals(here)
        ? Optional.empty()
        : Optional.of("memdi.cluster.name is '%s' there and '%s' here".formatted(there, here));
  }

  @Override
  String advice(String cluster, String own) {
    return ("memdi.cluster.name is '%s' in the cluster and '%s' here. To join it, set the same"
            + " name. If two clusters share seeds or a DNS name, give each of them a name")
        .formatted(cluster, own);
  }
}
