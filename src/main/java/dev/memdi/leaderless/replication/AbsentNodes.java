package dev.memdi.leaderless.replication;

import dev.memdi.api.ClusterView;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.replication.CatalogMembers;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Remembers the nodes that have left the view of the cluster, until an operator removes them. */
public final class AbsentNodes {
  private final boolean isOnDisk;
  private final LeaderlessRules rules;
  private final Set<String> present = new TreeSet<>();
  private final Set<String> absent = new TreeSet<>();
  private Optional<CatalogMembers> members = Optional.empty();

  /**
   * @param isOnDisk whether nodes keep their replicas when they stop
   */
  AbsentNodes(boolean isOnDisk, LeaderlessRules rules) {
    this.isOnDisk = isOnDisk;
    this.rules = rules;
  }

  void changed(ClusterView view) {
    absent.addAll(present);
    present.clear();
    view.nodes().forEach(node -> present.add(node.id().name()));
    review();
  }

  public void changed(CatalogMembers now) {
    members = Optional.of(now);
    review();
  }

  private void review() {
    members.ifPresent(known -> {
      absent.addAll(known.nodes());
      absent.removeAll(known.removed());
    });
    absent.removeAll(present);
  }

  /** Empty until this node has the catalog. */
  public Optional<CatalogMembers> members() {
    return members;
  }

  /** How many absent nodes still have a replica. */
  int withData() {
    return isOnDisk ? rules.absentReplicas(absent.size()) : 0;
  }

  /** Whether it is certain that no absent node has a replica. */
  boolean haveNoData() {
    return !isOnDisk || (members.isPresent() && withData() == 0);
  }
}
