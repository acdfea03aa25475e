package dev.memdi.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.feature.Feature;
import java.util.Map;
import java.util.TreeMap;

/**
 * The processes that have found themselves sick, as an event on the event stream. {@link Members}
 * adds them to the view.
 */
public record HealthChanged(Map<NodeId, Sickness> sick) implements Members.Command {
  static final HealthChanged NONE = new HealthChanged(Map.of());

  /**
   * The verdict on an ended process does not count for its successor. None counts beside an older
   * node, which would move leaders back to the sick one.
   */
  ClusterView addTo(ClusterView view) {
    Map<String, Sickness> byName = new TreeMap<>();
    if (Feature.NODE_HEALTH.isIn(view)) {
      sick.forEach((id, cause) ->
          view.named(id.name())
              .filter(node -> node.id().equals(id))
              .ifPresent(_ -> byName.put(id.name(), cause)));
    }
    return view.withSick(byName);
  }
}
