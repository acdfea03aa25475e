package dev.memdi.catalog;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.routing.Router;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this node's cached catalog to a file. A restarted node then knows the cluster's settings
 * at once, and reads only the changes that it missed. Blocks on the disk.
 *
 * <p>Revisions are comparable only within one incarnation of the catalog's shard. So each
 * incarnation gets an ID in the entry {@code cluster}, and a catalog without an ID is not written.
 */
public final class CatalogFileWriter extends TimedActor<CatalogFileWriter.Command> {
  public sealed interface Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  /** Runs {@code next} when the earlier changes of settings and users are in the file. */
  public record Afterwards(Runnable next) implements Command {}

  private record Due() implements Command {}

  private record Named(Outcome outcome) implements Command {}

  /** Between two writes of the file. */
  static final Duration PAUSE = Duration.ofSeconds(1);

  /** A node that restarts uses these entries before it reaches the catalog. */
  private static final List<String> URGENT = List.of(SettingEntries.SETTING, UserEntries.USER);

  private static final Logger LOG = LoggerFactory.getLogger(CatalogFileWriter.class);

  private final CatalogFile file;
  private final Router router;
  private final NodeId self;
  private ClusterCatalog latest = ClusterCatalog.NONE;
  private boolean isNaming;
  private boolean hasFailed;

  private CatalogFileWriter(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      CatalogFile file,
      Router router,
      NodeId self) {
    super(context, timers);
    this.file = file;
    this.router = router;
    this.self = self;
  }

  /**
   * @param router of the catalog's keyspace
   */
  public static Behavior<Command> create(CatalogFile file, Router router, NodeId self) {
    return TimedActor.setup(
        (context, timers) -> new CatalogFileWriter(context, timers, file, router, self));
  }

  /** Reads the cached catalog. A damaged file is ignored, because the cluster has the catalog. */
  public static Optional<ClusterCatalog> read(CatalogFile file) {
    try {
      Bytes content = file.read();
      return content.isEmpty() ? Optional.empty() : Optional.of(CatalogCodec.decode(content));
    } catch (IOException e) {
      LOG.warn("ignoring this node's cached catalog: {}", e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case CatalogChanged(ClusterCatalog catalog) -> {
        boolean isUrgent = URGENT.stream().anyMatch(prefix -> differs(catalog, prefix));
        latest = catalog;
        if (isUrgent && latest.entries().containsKey(ClusterCatalog.CLUSTER)) {
          write();
        } else {
          soon();
        }
      }
      case Afterwards(Runnable next) -> next.run();
      case Named _ -> {
        isNaming = false;
        soon();
      }
      case Due _ -> {
        if (latest.entries().containsKey(ClusterCatalog.CLUSTER)) {
          write();
        } else if (!isNaming) {
          name();
        }
      }
    }
    return this;
  }

  private boolean differs(ClusterCatalog catalog, String prefix) {
    return !catalog.startingWith(prefix).equals(latest.startingWith(prefix));
  }

  private void soon() {
    scheduleOnce(new Due(), PAUSE);
  }

  /** Several nodes may try. The first one wins. */
  private void name() {
    isNaming = true;
    CatalogEntry entry =
        CatalogEntry.EMPTY.with(
            "id", self.name() + "/" + Long.toHexString(self.incarnation())); // unique
    router.submit(
        ClusterCatalog.request(ClusterCatalog.setIfAbsent(ClusterCatalog.CLUSTER, entry)),
        outcome -> tellSelf(new Named(outcome)));
  }

  private void write() {
    try {
      file.write(CatalogCodec.encode(latest));
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.warn("can't write the cached catalog: {}", e.getMessage());
      }
      hasFailed = true; // the next change tries again
    }
  }
}
