package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.access.ChangedCategories;
import dev.memdi.access.UserRules;
import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.config.UserFeed;
import dev.memdi.routing.Administration.Verdict;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Executes the commands that change the cluster's users. Each reads the user from the catalog's
 * leader, and starts again if another command has changed it in between.
 *
 * @param growthInFlight the heap that this node's unfinished changes add to the users
 */
record UserChanges(
    CatalogClient client, Clock clock, AtomicLong growthInFlight, LiveSettings live) {

  private static final String IN_MEMORY =
      "this cluster is in memory, so a restart would forget that. Give the nodes data directories"
          + " (--data), or a user file (memdi.access.file): memdi user add NAME --file users.conf";

  private static final String ADVICE = "look at the users before you try again";

  CompletionStage<Verdict> change(ChangeUser command) {
    return attempt(catalog -> change(command, catalog));
  }

  /** Whether a restart would forget a new password, or what keeps anonymous clients out. */
  private boolean isForgotten(String name, UserRules before, UserRules after) {
    Settings settings = live.get();
    boolean limitsDefault =
        name.equals(UserRules.DEFAULT) && !after.rules().equals(UserRules.initial(name).rules());
    return !settings.cluster().keyspaces().areOnDisk()
        && !settings.access().usersInMemory()
        && (limitsDefault || after.addsSecretTo(before));
  }

  private CompletionStage<Verdict> change(ChangeUser command, ClusterCatalog catalog) {
    String name = command.name();
    SortedMap<String, UserFeed.Stored> users = UserEntries.all(catalog);
    UserFeed.Stored before = users.get(name);
    if (before != null && command.expected() == ChangeUser.Expected.NEW) {
      return impossible("there is a user %s already".formatted(name));
    }
    if (before == null
        && command.expected() == ChangeUser.Expected.EXISTING
        && !name.equals(UserRules.DEFAULT)) {
      return unknown(name);
    }
    if (before == null && users.size() >= UserRules.MAX_USERS) {
      return impossible("the cluster has %d users: delete one first".formatted(users.size()));
    }
    List<String> rules;
    try { // the edges know the commands, and have checked their names
      UserRules present = before == null ? UserRules.initial(name) : UserRules.of(before.rules());
      UserRules changed = present.with(command.rules(), _ -> true);
      if (isForgotten(name, present, changed)) {
        return impossible(IN_MEMORY);
      }
      rules = changed.rules();
    } catch (IllegalArgumentException e) {
      return impossible(String.valueOf(e.getMessage()));
    }
    long growth =
        Math.max(
            0,
            UserRules.heapBytes(rules)
                - (before == null ? 0 : UserRules.heapBytes(before.rules())));
    long used = users.values().stream().mapToLong(it -> UserRules.heapBytes(it.rules())).sum();
    // memdi 0.3 may have stored more than the limit: these users may still shrink
    if (used + growthInFlight.addAndGet(growth) > UserRules.MAX_HEAP_BYTES && growth > 0) {
      growthInFlight.addAndGet(-growth);
      return impossible(UserRules.NO_ROOM);
    }
    String id = before == null ? clock.epochMillis() + "/" + catalog.age() : before.id();
    // a new password, or a script that repeats its old rules, must not end the warning
    boolean knowsCategories = before == null || ChangedCategories.restoring(before).isEmpty();
    var user = new UserFeed.Stored(id, rules, knowsCategories);
    Key key = UserEntries.keyOf(name);
    boolean isAsAtFirst =
        name.equals(UserRules.DEFAULT) && rules.equals(UserRules.initial(name).rules());
    return write(
            isAsAtFirst
                ? new Operation.Delete(key, catalog.unchanged(key))
                : catalog.setIfUnchanged(key, UserEntries.entry(user)),
            "user %s is %s".formatted(name, before == null ? "added" : "changed"),
            () -> change(command))
        .whenComplete((_, _) -> growthInFlight.addAndGet(-growth));
  }

  CompletionStage<Verdict> remove(String name) {
    if (name.equals(UserRules.DEFAULT)) {
      return impossible("The 'default' user cannot be removed");
    }
    Key key = UserEntries.keyOf(name);
    return attempt(catalog ->
        catalog.entries().containsKey(key)
            ? write(
                new Operation.Delete(key, catalog.unchanged(key)),
                "user %s is removed".formatted(name),
                () -> remove(name))
            : unknown(name));
  }

  private CompletionStage<Verdict> attempt(
      Function<ClusterCatalog, CompletionStage<Verdict>> command) {
    return client
        .read(UserEntries.USER)
        .handle((catalog, failure) ->
            failure == null
                ? command.apply(catalog)
                : impossible("the catalog can't be read: see memdi status"))
        .thenCompose(Function.identity());
  }

  private CompletionStage<Verdict> write(
      Operation.Write write, String done, Supplier<CompletionStage<Verdict>> again) {
    return client.write(
        write,
        result -> client.acceptWhenSpread(result, done),
        client.retrying(again, "other commands keep changing this user"),
        ADVICE);
  }

  private static CompletionStage<Verdict> unknown(String name) {
    return CatalogClient.answer(new Verdict.NotFound("the cluster has no user " + name));
  }
}
