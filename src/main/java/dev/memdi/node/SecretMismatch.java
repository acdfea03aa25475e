package dev.memdi.node;

import dev.memdi.config.Address;
import dev.memdi.tls.PortProbe.Result;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Explains why a node can't talk to the nodes that it wants to join.
 *
 * @param others what their ports ask for
 */
record SecretMismatch(boolean hasSecret, Map<Address, Result> others) {
  private static final String GIVE =
      "Give all nodes the same MEMDI_CLUSTER_SECRET, or a copy of one file cluster-secret"
          + " (--secret-file)";

  /** Whether most of them run without a secret, which this node has. */
  boolean isBesidePlainCluster() {
    return hasSecret && with(Result.NO_PROOF).size() * 2 > others.size();
  }

  Optional<String> problem() {
    List<Address> plain = with(Result.NO_PROOF);
    List<Address> foreign = with(Result.OTHER_PROOF);
    if (hasSecret && !plain.isEmpty()) {
      return Optional.of(
          ("it proves a secret, but %s run without one. To join them, as in a rolling upgrade,"
                  + " start it with memdi.cluster.authentication = off. To close the cluster, stop"
                  + " all nodes, and start them with one secret and"
                  + " memdi.cluster.authentication = on")
              .formatted(plain));
    }
    if (foreign.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        hasSecret
            ? "%s have another secret, or certificates (memdi.tls). %s".formatted(foreign, GIVE)
            : ("%s ask for a secret or a certificate (memdi.tls), and it proves neither. %s, and"
                    + " set memdi.cluster.authentication = on")
                .formatted(foreign, GIVE));
  }

  private List<Address> with(Result result) {
    return others.keySet().stream()
        .filter(node -> others.get(node) == result)
        .sorted(Address.ORDER)
        .toList();
  }
}
