package dev.memdi.catalog.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Revision;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.config.UserFeed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class BorrowedUsersTest {
  private final UserFeed feed = new UserFeed();

  private void round(ClusterCatalog... answers) {
    var around =
        new CatalogStatusQuery.Context(
            new NodeId("a", 1),
            ClusterView.EMPTY,
            3,
            new MachineClock(),
            Optional.empty(),
            _ -> TestInbox.<Generations.Command>create().getRef());
    var actor = BehaviorTestKit.create(BorrowedUsers.create(around, feed));
    for (ClusterCatalog answer : answers) {
      actor.run(new GenerationMessage.Cache(CatalogCodec.encode(answer)));
    }
    assertThat(feed.users()).isEmpty();
    actor.run(BorrowedUsers.OVER);
  }

  private static ClusterCatalog withUser(long epoch, String name) {
    var entry = UserEntries.entry(new UserFeed.Stored("1", List.of("on"), true));
    return new ClusterCatalog(
        epoch,
        new TreeMap<>(
            Map.of(UserEntries.keyOf(name), new ClusterCatalog.Stored(entry, Revision.NONE))));
  }

  @Test
  void onlyTheNewestKnownCatalogGivesTheUsers() {
    round(ClusterCatalog.NONE);
    assertThat(feed.users()).isEmpty();

    round(withUser(5, "old"), withUser(9, "new"), ClusterCatalog.NONE);

    assertThat(feed.users().orElseThrow()).containsOnlyKeys("new");
  }
}
