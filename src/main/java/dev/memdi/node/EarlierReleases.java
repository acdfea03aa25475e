package dev.memdi.node;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.feature.Feature;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves nodes of earlier releases out of the view of a resharded cluster. They look for shards
 * that no longer exist, so they must neither get replicas nor lower the feature level.
 */
final class EarlierReleases {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierReleases.class);

  private List<ClusterView.Node> ignored = List.of();

  ClusterView filter(ClusterView members, boolean isResharded) {
    List<NodeId> before = ignored.stream().map(ClusterView.Node::id).toList();
    ignored =
        members.nodes().stream()
            .filter(node -> isResharded && !Feature.RESHARDING.isOn(node))
            .toList();
    ignored.stream()
        .filter(node -> !before.contains(node.id()))
        .forEach(node ->
            LOG.error(
                "node {} is ignored, because its release can't use this cluster's shards: upgrade it",
                node.id().name()));
    return ignored.isEmpty()
        ? members
        : new ClusterView(
            members.nodes().stream().filter(Feature.RESHARDING::isOn).toList(), members.reach());
  }
}
