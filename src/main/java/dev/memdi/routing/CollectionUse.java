package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import java.util.List;
import java.util.Optional;

/** Keeps collections, and what is newer, out of clusters in which a node does not know them. */
public final class CollectionUse {
  private CollectionUse() {}

  /** Why the cluster can't do an operation; empty if all its nodes know that operation. */
  public static Optional<Refusal> refuse(Router router, Operation operation) {
    int needed = level(operation);
    if (needed == 0 || router.level() >= needed) {
      return Optional.empty();
    }
    String what = needed == ClusterView.Node.COLLECTIONS ? "hashes and sets" : "these operations";
    return Optional.of(
        new Refusal.Unavailable(
            what
                + " need all nodes of the cluster to know them: this node is not in it yet, or one"
                + " has an earlier version"));
  }

  private static int level(Operation operation) {
    return switch (operation) {
      case Operation.Elements _ -> ClusterView.Node.COLLECTIONS;
      case Operation.UnchangedSince _ -> ClusterView.Node.UNCHANGED_SINCE;
      case Operation.ReadEach(List<Operation.Read> reads) ->
          reads.stream().mapToInt(CollectionUse::level).max().orElse(0);
      case Operation.Steps steps ->
          steps.steps().stream().mapToInt(CollectionUse::level).max().orElse(0);
      default -> 0;
    };
  }

  private static int level(Step step) {
    return switch (step) {
      case Step.Inspect _, Step.Alter _, Step.OnStrings _ -> ClusterView.Node.COLLECTIONS;
      case Step.AsOf _ -> ClusterView.Node.EXACT_EXPIRY;
      default -> 0;
    };
  }
}
