package shop;

import dev.memdi.Memdi;
import dev.memdi.RefusedException;
import dev.memdi.Texts;
import dev.memdi.UnknownOutcomeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Joins the application's cluster through a key that its members renew. With Pekko's seed nodes, a
 * first seed that restarts slowly would form a second cluster.
 */
final class Bootstrap {
  private static final String KEY = "shop:member";
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private Bootstrap() {}

  /** Completes when this node is a member. */
  static CompletionStage<Void> join(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    Texts store = Memdi.get(system).keyValues().texts();
    system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            INTERVAL,
            () -> joinOrRenew(cluster, store),
            system.dispatchers().lookup(DispatcherSelector.blocking()));
    CompletableFuture<Void> up = new CompletableFuture<>();
    cluster.registerOnMemberUp(() -> up.complete(null));
    return up;
  }

  private static void joinOrRenew(Cluster cluster, Texts store) {
    String self = cluster.selfAddress().toString();
    try {
      if (!cluster.selfMember().status().equals(MemberStatus.removed())) {
        store.set(KEY, self, TTL);
      } else if (store.setIfAbsent(KEY, self, TTL)) {
        cluster.join(cluster.selfAddress());
      } else {
        store
            .get(KEY)
            .filter(member -> !member.equals(self)) // else it is from before this node's restart
            .ifPresent(member -> cluster.join(AddressFromURIString.parse(member)));
      }
    } catch (RefusedException | UnknownOutcomeException e) {
      // memdi has no leader at the moment: the next interval tries again
    }
  }
}
