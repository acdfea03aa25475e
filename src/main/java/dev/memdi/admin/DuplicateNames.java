package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reports two live members of one name. Both must answer the same status query: after a restart at
 * a new address, the membership lists the dead process as reachable for some time.
 */
record DuplicateNames(NodeReport board) {
  private static final String KEY = "duplicate-names";

  boolean needsReports(ClusterView view) {
    return !duplicates(view, _ -> true).isEmpty();
  }

  void viewChanged(ClusterView view) {
    if (!needsReports(view)) {
      board.findings().clear(KEY);
    }
  }

  void found(ClusterReport report, ClusterView view) {
    String text =
        duplicates(view, node -> report.hasReported(node.id())).entrySet().stream()
            .map(name ->
                "the nodes at %s have the same name, %s"
                    .formatted(String.join(" and ", name.getValue()), name.getKey()))
            .collect(Collectors.joining("; "));
    if (text.isEmpty()) {
      board.findings().clear(KEY);
    } else {
      board.findings().raise(KEY, new Finding(Finding.Kind.DUPLICATE_NODE, text + "; stop one"));
    }
  }

  /** The addresses of the members that share a name, by that name. */
  private static SortedMap<String, List<String>> duplicates(
      ClusterView view, Predicate<ClusterView.Node> live) {
    SortedMap<String, List<String>> addresses =
        view.nodes().stream()
            .filter(node -> !node.leaving() && live.test(node))
            .collect(
                Collectors.groupingBy(
                    node -> node.id().name(),
                    TreeMap::new,
                    Collectors.mapping(ClusterView.Node::address, Collectors.toList())));
    addresses.values().removeIf(some -> some.size() < 2);
    return addresses;
  }
}
