package dev.memdi.cli.migration;

import dev.memdi.access.RuledCommand;
import dev.memdi.access.UserRules;
import dev.memdi.access.Verb;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.UsersJson;
import dev.memdi.api.admin.AdminCommand.ChangeUser.Expected;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.migration.SettingsPlan.Live;
import dev.memdi.cli.security.ClusterUsers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies a {@link SettingsPlan} to a running cluster. Each step can be repeated.
 *
 * <p>The operator keeps a way in. No user that authenticates with a password loses it or a
 * permission, and {@code default} changes last.
 */
final class SettingsApplier {
  private final SettingsPlan plan;
  private final List<RuledCommand> table;
  private final NodeClient node;
  private final Consumer<String> out;
  private final Map<String, UsersJson.Entry> existing = new HashMap<>();

  private record Step(String name, Retry.Attempt work) {}

  SettingsApplier(
      SettingsPlan plan, List<RuledCommand> table, NodeClient node, Consumer<String> out) {
    this.plan = plan;
    this.table = table;
    this.node = node;
    this.out = out;
  }

  /**
   * @param actsAsDefault whether the operator's own permissions are those of {@code default}
   * @throws ImportException unless all steps are done
   */
  void apply(boolean actsAsDefault) throws IOException {
    KeyspacesJson.Entry keyspace = RemoteKeyspace.find(node, plan.keyspace).entry();
    if (!plan.users.isEmpty()) {
      new ClusterUsers(node).list().users().forEach(it -> existing.put(it.name(), it));
    }
    List<Step> steps = new ArrayList<>();
    for (Live it : plan.live) {
      steps.add(new Step(SettingsReport.command(it, plan.keyspace), () -> set(it, keyspace)));
    }
    Optional<MovedUser> ofDefault = plan.users.stream().filter(MovedUser::isDefault).findFirst();
    Optional<MovedUser> admin =
        ofDefault.filter(it -> actsAsDefault && replacesDefault(it)).map(this::nextAdmin);
    List<MovedUser> added = new ArrayList<>();
    for (MovedUser user : plan.users.stream().filter(it -> !it.isDefault()).toList()) {
      steps.add(
          new Step(
              "user " + user.name(),
              () -> {
                add(user);
                added.add(user);
              }));
    }
    ofDefault.ifPresent(user ->
        steps.add(
            new Step(
                "user default",
                () -> {
                  if (admin.filter(it -> !it.isDefault() && !added.contains(it)).isPresent()) {
                    throw new ImportException("you would be locked out without the user above");
                  }
                  add(user);
                  admin.filter(it -> !it.isDefault() || !it.rules().isOpen()).ifPresent(this::hint);
                })));
    run(steps);
  }

  private void hint(MovedUser admin) {
    out.accept(
        "From now on, set MEMDI_USER=%s, and MEMDI_SECRET to its password of Redis"
            .formatted(admin.name()));
  }

  /** A refusal concerns one step. After any other failure, the next steps would only wait. */
  private void run(List<Step> steps) {
    int done = 0;
    boolean isBroken = false;
    for (Step step : steps) {
      if (isBroken) {
        out.accept("not tried: " + step.name());
        continue;
      }
      try {
        step.work().run();
        out.accept("done: " + step.name());
        done++;
      } catch (ImportException e) {
        out.accept("not done: %s: %s".formatted(step.name(), e.getMessage()));
      } catch (IOException e) {
        isBroken =
            !(e instanceof NodeClient.RefusedException no) || no.mayBeDone() || no.isTransient();
        String outcome = isBroken ? "not confirmed" : "not done";
        out.accept("%s: %s: %s".formatted(outcome, step.name(), NodeUrl.reason(e)));
      }
    }
    if (done < steps.size()) {
      throw new ImportException(
          "%d of %d changes are done. Fix the causes above, and run the command again"
              .formatted(done, steps.size()));
    }
  }

  private void set(Live setting, KeyspacesJson.Entry keyspace) throws IOException {
    if (!setting.key().equals(SettingsPlan.QUOTA)) {
      var change = Endpoint.CHANGE_SETTING.at(ClusterCommand.escape(setting.key()));
      var _ = node.send(change.with(ClusterCommand.query(Map.of())), setting.value());
      return;
    }
    long bytes = Long.parseLong(setting.value());
    if (keyspace.quota().flatMap(KeyspacesJson.Limits::bytes).equals(Optional.of(bytes))) {
      return;
    } else if (node.get(Endpoint.PLACEMENT).sizeOf(keyspace).bytes() > bytes) {
      throw new ImportException(
          "the keyspace has more bytes already, so it would evict keys or refuse writes");
    }
    // the route removes absent limits
    Map<String, String> limits = keyspace.quota().orElse(KeyspacesJson.Limits.NONE).parameters();
    limits.put("bytes", setting.value());
    var _ = node.send(Endpoint.SET_QUOTA.at(plan.keyspace).with(ClusterCommand.query(limits)));
  }

  private void add(MovedUser user) throws IOException {
    ClusterUsers users = new ClusterUsers(node);
    if (user.isDefault() ? replacesDefault(user) : !existing.containsKey(user.name())) {
      var _ =
          users.change(
              user.name(),
              Stream.concat(Stream.of("reset"), user.rules().rules().stream()).toList(),
              user.isDefault() ? Expected.ANY : Expected.NEW);
    } else if (!isThere(user)) {
      throw new ImportException(
          user.isDefault()
              ? "the cluster has other rules for it. To replace them by rules with a password,"
                  + " first run as another admin: memdi user set default off"
              : "the cluster has another user of this name. To replace it, first remove it with"
                  + " memdi user remove");
    } else if (!user.rules().hashes().isEmpty()) {
      List<String> hashes = user.rules().hashes().stream().map("#"::concat).toList();
      var _ = users.change(user.name(), hashes, Expected.EXISTING);
    }
  }

  /** Whether the cluster has the user with the same permissions. It does not show the passwords. */
  private boolean isThere(MovedUser user) {
    UsersJson.Entry there = existing.get(user.name());
    return there != null
        && there.flags().equals(user.rules().flags())
        && there.rules().equals(user.rules().permissions());
  }

  /** It never opens a cluster further, and never takes a password away. */
  private boolean replacesDefault(MovedUser user) {
    UsersJson.Entry there = existing.get(UserRules.DEFAULT);
    UserRules initial = UserRules.initial(UserRules.DEFAULT);
    return there == null
        || (there.flags().equals(initial.flags()) && there.rules().equals(initial.permissions()))
        || (!there.flags().equals(List.of("on")) && !user.rules().isOpen());
  }

  /** The user that the operator can manage users with once {@code default} has changed. */
  private MovedUser nextAdmin(MovedUser ofDefault) {
    return Stream.concat(Stream.of(ofDefault), plan.users.stream())
        .filter(it -> it.isDefault() || !existing.containsKey(it.name()) || isThere(it))
        .filter(it -> it.rules().allows(Verb.MANAGE, table))
        .filter(it -> !it.name().contains(":")) // HTTP can't send such a name
        .filter(it ->
            it.rules().isOpen()
                || it.rules().hashes().stream().anyMatch(plan.setup.knownHashes::contains))
        .findFirst()
        .orElseThrow(() ->
            new ImportException(
                "nothing was changed, since you could be locked out: the user default would lose"
                    + " its permissions or need a password, and no password of an admin was given."
                    + " Run 'memdi user add memdi-admin --role admin', set MEMDI_USER and"
                    + " MEMDI_SECRET, and run this command again"));
  }
}
