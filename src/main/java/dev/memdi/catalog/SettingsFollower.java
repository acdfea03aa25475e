package dev.memdi.catalog;

import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Applies the cluster's settings on this node. Where the node has a value of its own, it writes
 * that to the catalog, so that operators see it.
 */
public final class SettingsFollower extends TimedActor<SettingsFollower.Command> {
  public sealed interface Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  /** Runs {@code next} when the earlier changes are in force. */
  public record Afterwards(Runnable next) implements Command {}

  private record Answered(Outcome outcome) implements Command {}

  private record TryAgain() implements Command {}

  /** Between two writes, so that this node hears of the first before it decides on the second. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final LiveSettings settings;
  private final Consumer<LiveSettings> readers;
  private final Router router;
  private final NodeId node;
  private final Key own;
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private boolean isWriting;

  private SettingsFollower(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LiveSettings settings,
      Consumer<LiveSettings> readers,
      Router router,
      NodeId node) {
    super(context, timers);
    this.settings = settings;
    this.readers = readers;
    this.router = router;
    this.node = node;
    this.own = SettingEntries.keyOfNode(node.name());
    settings.users().listen(() -> tellSelf(new TryAgain()));
  }

  /**
   * @param readers are called after each change, on this actor's thread
   * @param router of the catalog's keyspace
   */
  public static Behavior<Command> create(
      LiveSettings settings, Consumer<LiveSettings> readers, Router router, NodeId node) {
    return TimedActor.setup((context, timers) ->
        new SettingsFollower(context, timers, settings, readers, router, node));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case CatalogChanged(ClusterCatalog changed) -> {
        catalog = changed;
        settings.users().setCatalogId(catalog.entry(ClusterCatalog.CLUSTER).field("id"));
        CreatedKeyspaces all = catalog.keyspaces();
        List<Keyspace> created =
            all.inOrder().stream()
                .map(CreatedKeyspace::keyspace)
                .flatMap(initial -> Stream.concat(Stream.of(initial), all.generationsOf(initial)))
                .distinct()
                .filter(keyspace -> !Keyspace.isInternal(keyspace.name()))
                .toList();
        for (String problem :
            settings.follow(SettingEntries.values(catalog), created, catalog.quotas())) {
          context.getLog().warn("this node can't use a setting of the cluster: {}", problem);
        }
        if (catalog.has(node)) {
          settings.caughtUp();
        }
        readers.accept(settings);
      }
      case Afterwards(Runnable next) -> next.run();
      case Answered _ -> {
        isWriting = false;
        timers.startSingleTimer(TryAgain.class, new TryAgain(), PAUSE);
      }
      case TryAgain _ -> {}
    }
    if (!isWriting && !timers.isTimerActive(TryAgain.class)) {
      tellOwn();
    }
    return this;
  }

  /** Writes which of the cluster's settings this node does not follow, if that has changed. */
  private void tellOwn() {
    SortedMap<String, String> differing = new TreeMap<>(settings.differing());
    differing.keySet().retainAll(SettingEntries.values(catalog).keySet());
    differing.putAll(SettingEntries.fieldsOf(settings.users().fileDigests()));
    if (catalog.isKnown() && !catalog.entry(own).fields().equals(differing)) {
      isWriting = true;
      router.submit(
          ClusterCatalog.request(
              differing.isEmpty()
                  ? Operation.Delete.of(own)
                  : Operation.Set.of(own, new CatalogEntry(differing).toBytes())),
          outcome -> tellSelf(new Answered(outcome)));
    }
  }
}
