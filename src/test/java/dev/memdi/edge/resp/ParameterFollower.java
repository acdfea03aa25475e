package dev.memdi.edge.resp;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.SettingTable;
import dev.memdi.routing.Administration.Verdict;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Puts the parameters that a further server of a node stores in force at that server. Only the
 * node's own settings follow the catalog.
 */
final class ParameterFollower {
  private final SortedMap<String, String> stored = new TreeMap<>();
  private final ClusterAdministration node;
  private final LiveSettings live;

  private ParameterFollower(ClusterAdministration node, LiveSettings live) {
    this.node = node;
    this.live = live;
  }

  static ClusterAdministration around(ClusterAdministration node, LiveSettings live) {
    ParameterFollower follower = new ParameterFollower(node, live);
    return (ClusterAdministration)
        Proxy.newProxyInstance(
            ClusterAdministration.class.getClassLoader(),
            new Class<?>[] {ClusterAdministration.class},
            (_, method, arguments) ->
                arguments != null && arguments[0] instanceof AdminCommand.ChangeSetting change
                    ? follower.execute(change)
                    : method.invoke(node, arguments));
  }

  private CompletionStage<Verdict> execute(AdminCommand.ChangeSetting change) {
    return node.execute(change)
        .whenComplete((verdict, _) -> {
          if (verdict instanceof Verdict.Accepted) {
            follow(change);
          }
        });
  }

  private synchronized void follow(AdminCommand.ChangeSetting change) {
    if (SettingTable.ROWS.stream()
        .anyMatch(it -> it.isParameter() && it.key().equals(change.key()))) {
      stored.put(change.key(), change.value().orElseThrow());
      var _ = live.follow(stored, List.of(), Map.of());
    }
  }
}
