package dev.memdi.cluster.discovery;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tries all ways in which the network can be split when nodes return after an outage. */
public final class StartAfterOutage {
  private StartAfterOutage() {}

  /** Two groups of these nodes, without a common one, that may both start a cluster. */
  public static Optional<String> rivals(List<CatalogLog> logs) {
    int all = (1 << logs.size()) - 1;
    int[] starting =
        IntStream.rangeClosed(1, all).filter(group -> mayStart(of(group, logs))).toArray();
    return IntStream.of(starting)
        .boxed()
        .flatMap(one ->
            IntStream.of(starting)
                .filter(other -> (one & other) == 0)
                .mapToObj(other -> of(one, logs) + " and " + of(other, logs)))
        .findFirst();
  }

  /** A node may have written its replica of the catalog, or not yet. */
  private static boolean mayStart(List<CatalogLog> group) {
    return IntStream.of(-1, 0)
        .anyMatch(copied -> new CatalogQuorum(group, copied).obstacle().isEmpty());
  }

  private static List<CatalogLog> of(int group, List<CatalogLog> logs) {
    return IntStream.range(0, logs.size())
        .filter(i -> (group >> i & 1) == 1)
        .mapToObj(logs::get)
        .toList();
  }
}
