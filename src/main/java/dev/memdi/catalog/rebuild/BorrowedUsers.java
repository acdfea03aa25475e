package dev.memdi.catalog.rebuild;

import dev.memdi.api.Bytes;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.config.UserFeed;
import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Takes the users from the newest cached catalog of the other nodes. A new node would otherwise
 * serve no client while the catalog has no leader.
 */
final class BorrowedUsers {
  private static final Duration LASTS = Duration.ofSeconds(1);

  /** Ends the round. No node sends an empty cache. */
  static final GenerationMessage.Answer OVER = new GenerationMessage.Cache(Bytes.EMPTY);

  private BorrowedUsers() {}

  static Behavior<GenerationMessage.Answer> create(
      CatalogStatusQuery.Context around, UserFeed feed) {
    return TimedActor.setup((context, timers) -> {
      timers.startSingleTimer(OVER, LASTS);
      around.ask(around.reached(), _ -> new GenerationMessage.ReadCache(context.getSelf()));
      return collecting(ClusterCatalog.NONE, feed);
    });
  }

  private static Behavior<GenerationMessage.Answer> collecting(
      ClusterCatalog newest, UserFeed feed) {
    return Behaviors.receiveMessage(answer -> {
      if (answer instanceof GenerationMessage.Cache(Bytes content) && !content.isEmpty()) {
        ClusterCatalog other = CatalogCodec.decode(content);
        return collecting(other.age() > newest.age() ? other : newest, feed);
      }
      if (newest.isKnown()) {
        feed.begin(UserEntries.all(newest));
      }
      return Behaviors.stopped();
    });
  }
}
