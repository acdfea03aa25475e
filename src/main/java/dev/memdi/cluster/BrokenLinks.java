package dev.memdi.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import java.util.List;

/** Reports the broken links of a view as problems. */
public final class BrokenLinks {
  private BrokenLinks() {}

  public static List<Finding> findings(ClusterView view) {
    return view.reach().broken().stream()
        .map(link ->
            new Finding(
                Finding.Kind.BROKEN_LINK,
                "%s and %s can't reach each other: check the network between them"
                    .formatted(link.one().name(), link.other().name())))
        .toList();
  }
}
