package dev.memdi.cli.backup;

import dev.memdi.access.UserRules;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson.Limits;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.security.ClusterUsers;
import dev.memdi.config.LiveSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The changes that give a cluster the settings, quotas and users of another.
 *
 * @param present the cluster's own
 */
public record SetupChanges(NodeClient node, SetupJson wanted, SetupJson present) {
  /**
   * A request that may be repeated.
   *
   * @param adds whether the cluster has nothing of its own in that place
   * @param removes whether the other cluster has nothing there
   */
  public record Change(String name, boolean adds, boolean removes, Retry.Attempt request) {
    /** Returns the reason if the cluster refuses it. */
    public Optional<String> apply() throws IOException, InterruptedException {
      try {
        Retry.FOR_A_MINUTE.run(request);
        return Optional.empty();
      } catch (NodeClient.RefusedException e) {
        if (e.isTransient()) {
          throw e;
        }
        return Optional.of(name + ": " + e.getMessage());
      }
    }
  }

  private interface Setter<T> {
    void set(String name, Optional<T> value) throws IOException;
  }

  /** The setup of a running cluster. A node of 0.6.0 tells only whether it knows the caller. */
  public static SetupJson read(NodeClient node) throws IOException {
    try {
      return node.get(Endpoint.SETUP.with("?timeout=15s"));
    } catch (NodeClient.RefusedException e) {
      if (e.is("no-such-route")) {
        return SetupJson.unknown(!node.get(Endpoint.ACCESS).user().isEmpty());
      }
      throw e;
    }
  }

  /** The user as whom a client authenticates. */
  public static String userOf(NodeClient node) throws IOException {
    String name = node.get(Endpoint.ACCESS).user();
    return name.isEmpty() ? UserRules.DEFAULT : name;
  }

  /** The change of one setting; without a value, its removal. */
  public static void set(NodeClient node, String key, Optional<String> value) throws IOException {
    var route = value.isPresent() ? Endpoint.CHANGE_SETTING : Endpoint.RESET_SETTING;
    var _ = node.send(route.at(ClusterCommand.escape(key)).with("?timeout=15s"), value.orElse(""));
  }

  public List<Change> ofSettings() {
    return differences(
        "setting",
        wanted.settings(),
        present.settings(),
        LiveSettings.STANDBY::equals,
        (key, value) -> set(node, key, value));
  }

  public List<Change> ofQuotas() {
    return differences(
        "quota of",
        limited(wanted),
        limited(present),
        name -> !present.quotas().containsKey(name) || !wanted.quotas().containsKey(name),
        (name, quota) -> {
          var route = quota.isPresent() ? Endpoint.SET_QUOTA : Endpoint.REMOVE_QUOTA;
          node.send(
              route.at(name).with(ClusterCommand.query(quota.orElse(Limits.NONE).parameters())));
        });
  }

  private static Map<String, Limits> limited(SetupJson setup) {
    Map<String, Limits> quotas = new TreeMap<>(setup.quotas());
    quotas.values().removeIf(Limits.NONE::equals);
    return quotas;
  }

  /** None opens a closed cluster, and none concerns the user {@code own}. */
  public List<Change> ofUsers(String own) {
    boolean keepsDefault = present.closed() && !closesDefault(wanted.users());
    ClusterUsers users = new ClusterUsers(node);
    return differences(
        "user",
        wanted.users().orElseGet(TreeMap::new),
        present.users().orElseGet(TreeMap::new),
        name ->
            wanted.users().isEmpty()
                || name.equals(own)
                || (name.equals(UserRules.DEFAULT) && keepsDefault),
        (name, rules) -> {
          if (rules.isEmpty() && !name.equals(UserRules.DEFAULT)) {
            users.remove(name);
          } else {
            List<String> all = new ArrayList<>(rules.orElse(UserRules.initial(name).rules()));
            all.addFirst("reset");
            users.change(name, all, ChangeUser.Expected.ANY);
          }
        });
  }

  /** Whether the user {@code default} is disabled, or needs a password. */
  public static boolean closesDefault(Optional<SortedMap<String, List<String>>> users) {
    return users
        .map(all -> all.get(UserRules.DEFAULT))
        .filter(rules -> !UserRules.of(rules).isOpen())
        .isPresent();
  }

  private static <T> List<Change> differences(
      String kind,
      Map<String, T> wanted,
      Map<String, T> present,
      Predicate<String> stays,
      Setter<T> setter) {
    Set<String> names = new TreeSet<>(wanted.keySet());
    names.addAll(present.keySet());
    names.removeIf(stays.or(name -> Objects.equals(wanted.get(name), present.get(name))));
    return names.stream()
        .map(name ->
            new Change(
                kind + " " + name,
                !present.containsKey(name),
                !wanted.containsKey(name),
                () -> setter.set(name, Optional.ofNullable(wanted.get(name)))))
        .toList();
  }
}
