package dev.memdi.cluster;

import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import java.util.List;

/**
 * The state of this node's links, as an event on the event stream. {@link Members} adds it to the
 * view.
 *
 * @param linked the nodes to which this one has a link or a relay
 */
public record LinksChanged(List<NodeId> linked, Reach reach) implements Members.Command {
  public static final LinksChanged NONE = new LinksChanged(List.of(), Reach.WHOLE);

  public LinksChanged {
    linked = List.copyOf(linked);
  }
}
