package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.MachineClock;
import dev.memdi.access.ChangedCategories;
import dev.memdi.access.UserRules;
import dev.memdi.api.Operation;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.UserFeed;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which changes of users the catalog takes. */
class UserChangesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final List<String> MANY_PATTERNS =
      IntStream.range(0, 1000).mapToObj("~%055d*"::formatted).toList();

  /** The number of users with these patterns that fit into the limit. */
  private static final int FITTING =
      (int) (UserRules.MAX_HEAP_BYTES / UserRules.heapBytes(MANY_PATTERNS));

  private final OneShardRouter router = new OneShardRouter();
  private final AtomicLong inFlight = new AtomicLong();
  private LiveSettings live = settings("memdi.access.users-in-memory = on");

  private static LiveSettings settings(String text) {
    return LiveSettings.of(ConfigFactory.parseString(text));
  }

  private Verdict change(String name, List<String> rules) {
    CatalogClient client = CatalogClients.of(router, CatalogClients.AHEAD, TIMEOUT);
    return new UserChanges(client, new MachineClock(), inFlight, live)
        .change(new ChangeUser(name, rules, ChangeUser.Expected.ANY))
        .toCompletableFuture()
        .join();
  }

  /** Writes users without any check, as memdi 0.3 did. */
  private void store(int users) {
    store(users, MANY_PATTERNS);
  }

  private void store(int users, List<String> patterns) {
    List<String> rules = new ArrayList<>(List.of("on"));
    rules.addAll(patterns);
    var entry = UserEntries.entry(new UserFeed.Stored("1", rules, true)).toBytes();
    for (int i = 0; i < users; i++) {
      var set = Operation.Set.of(UserEntries.keyOf("old" + i), entry);
      router.submit(Router.ownRequest(set, TIMEOUT), _ -> {});
    }
  }

  private List<String> restoring(String name) {
    var client = CatalogClients.of(router, CatalogClients.AHEAD, TIMEOUT);
    ClusterCatalog catalog = client.read(UserEntries.USER).toCompletableFuture().join();
    return ChangedCategories.restoring(UserEntries.all(catalog).get(name));
  }

  @Test
  void userOfAnEarlierReleaseIsNamedUntilItsRulesDecideEachChangedCommand() {
    var entry = CatalogEntry.EMPTY.with("id", "1").with("rules", "on\n~*\n+@read").toBytes();
    var set = Operation.Set.of(UserEntries.keyOf("old"), entry);
    router.submit(Router.ownRequest(set, TIMEOUT), _ -> {});

    change("new", List.of("on", "~*", "+@read"));
    change("old", List.of(">other", "+@read"));
    assertThat(restoring("new")).isEmpty();
    assertThat(restoring("old")).containsExactly("+ft._list", "+ft.info");

    change("old", List.of("+ft.info"));
    assertThat(restoring("old")).containsExactly("+ft._list");
    change("old", List.of("-ft._list"));
    assertThat(restoring("old")).isEmpty();
    change("old", List.of("+@write"));
    assertThat(restoring("old")).as("a rule for today's categories").isEmpty();
  }

  @Test
  void numberOfUsersIsBounded() {
    store(UserRules.MAX_USERS, List.of());

    assertThat(change("more", List.of("on")).toString()).contains("delete one first");
    assertThat(change("old0", List.of("off"))).isInstanceOf(Verdict.Accepted.class);
  }

  @Test
  void rulesBeyondTheLimitAreRefused() {
    assertThat(FITTING).isBetween(30, 60);
    store(FITTING - 1);

    assertThat(change("last", MANY_PATTERNS)).isInstanceOf(Verdict.Accepted.class);
    assertThat(change("more", MANY_PATTERNS))
        .isInstanceOfSatisfying(
            Verdict.Impossible.class,
            refusal -> assertThat(refusal.toString()).contains("32 MiB", "delete users"));
    assertThat(change("old0", List.of("resetkeys"))).isInstanceOf(Verdict.Accepted.class);
    assertThat(change("more", MANY_PATTERNS)).isInstanceOf(Verdict.Accepted.class);
    assertThat(inFlight).hasValue(0);
  }

  @Test
  void concurrentChangesDoNotShareTheLastRoom() {
    store(FITTING - 1);
    List<Verdict> other = new ArrayList<>();
    router.beforeNextWrite(() -> other.add(change("other", MANY_PATTERNS)));

    assertThat(change("last", MANY_PATTERNS)).isInstanceOf(Verdict.Accepted.class);
    assertThat(other).singleElement().isInstanceOf(Verdict.Impossible.class);
  }

  @Test
  void storedUsersOverTheLimitCanBeDisabledAndShrinkButNotGrow() {
    store(FITTING + 2);

    assertThat(change("old0", List.of("off", "-@all"))).isInstanceOf(Verdict.Accepted.class);
    assertThat(change("old1", List.of("resetkeys", "~a*"))).isInstanceOf(Verdict.Accepted.class);
    assertThat(change("old2", List.of("&news"))).isInstanceOf(Verdict.Impossible.class);
  }

  @Test
  void theMostUsersFitWithUsualRules() {
    List<String> rules =
        IntStream.range(0, 40).mapToObj("~tenant-1234:orders-%d:*"::formatted).toList();
    assertThat(UserRules.MAX_USERS * UserRules.heapBytes(rules))
        .isLessThan(UserRules.MAX_HEAP_BYTES);
  }

  @Test
  void clusterInMemoryRefusesWhatARestartWouldForgetAndOpen() {
    change("old", List.of("on", ">word"));
    live = settings("memdi.cluster.durability = memory");

    assertThat(
            List.of(
                change("default", List.of("resetpass", ">word")),
                change("default", List.of("off")),
                change("default", List.of("-@all")),
                change("new", List.of("on", ">word")),
                change("old", List.of(">second"))))
        .allSatisfy(verdict -> assertThat(verdict).asString().contains("in memory", "--file"));
    assertThat(List.of(change("old", List.of("off")), change("default", List.of("nopass"))))
        .hasOnlyElementsOfType(Verdict.Accepted.class);

    live = settings("memdi.cluster.durability = sync, memdi.node.data = data");
    assertThat(change("default", List.of(">word"))).isInstanceOf(Verdict.Accepted.class);
  }
}
