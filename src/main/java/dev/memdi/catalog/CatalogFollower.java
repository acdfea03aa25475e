package dev.memdi.catalog;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps this node's cached catalog current. It starts from a full scan or from the node's file, and
 * then polls for changes. If the history no longer has them, it scans again.
 */
public final class CatalogFollower extends TimedActor<CatalogFollower.Command> {
  sealed interface Command {}

  private record Arrived(Changes changes) implements Command {}

  private record PageRead(Outcome outcome) implements Command {}

  /** The entry that identifies the incarnation of the catalog's shard. */
  private record ClusterRead(Outcome outcome) implements Command {}

  private record TryAgain() implements Command {}

  static final Duration PAUSE = Duration.ofSeconds(1);

  private static final int PAGE = 1_000;

  private final Router router;
  private final Consumer<ClusterCatalog> readers;
  private Optional<ClusterCatalog> fromFile; // until it is known whether it is of this incarnation
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private boolean isComplete;
  private boolean hasAnswered; // the catalog's shard

  private CatalogFollower(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Router router,
      Optional<ClusterCatalog> fromFile,
      Consumer<ClusterCatalog> readers) {
    super(context, timers);
    this.router = router;
    this.fromFile = fromFile;
    this.readers = readers;
    ask();
  }

  /**
   * @param router of the catalog's keyspace
   * @param fromFile the cached catalog of the node's last run
   * @param readers receives the catalog after each change, on this actor's thread
   */
  public static Behavior<?> create(
      Router router, Optional<ClusterCatalog> fromFile, Consumer<ClusterCatalog> readers) {
    return TimedActor.<Command>setup(
        (context, timers) -> new CatalogFollower(context, timers, router, fromFile, readers));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Arrived(Changes changes) -> arrived(changes);
      case PageRead(Outcome.Done(Result.Page page, var _)) -> pageRead(page);
      case PageRead failed -> restart();
      case ClusterRead(Outcome.Done(Result present, var _)) -> resume(present);
      case ClusterRead failed -> timers.startSingleTimer(TryAgain.class, new TryAgain(), PAUSE);
      case TryAgain again -> ask();
    }
    return this;
  }

  /**
   * Asks for the changes since the cached catalog, or for the current revision if there is none.
   * The first request is a read, since a read waits for the shard's leader and needs no polling.
   */
  private void ask() {
    if (!hasAnswered) {
      submit(new Operation.Get(ClusterCatalog.CLUSTER), ClusterRead::new);
    } else {
      router.changes(0, Bytes.EMPTY, catalog.epoch(), changes -> tellSelf(new Arrived(changes)));
    }
  }

  private void submit(Operation read, Function<Outcome, Command> answer) {
    router.submit(ClusterCatalog.request(read), outcome -> tellSelf(answer.apply(outcome)));
  }

  /** Resumes from the node's file, if that is of this incarnation of the shard. */
  private void resume(Result present) {
    ClusterCatalog cached = fromFile.orElse(ClusterCatalog.NONE);
    fromFile = Optional.empty();
    hasAnswered = true;
    ClusterCatalog.Stored cluster = cached.entries().get(ClusterCatalog.CLUSTER);
    if (cluster != null
        && present instanceof Result.Found found
        && found.revision().equals(cluster.revision())
        && CatalogEntry.parse(found.value()).equals(cluster.entry())) {
      catalog = cached;
      isComplete = true;
      readers.accept(catalog);
    }
    ask();
  }

  private void restart() {
    catalog = ClusterCatalog.NONE;
    isComplete = false;
    timers.startSingleTimer(TryAgain.class, new TryAgain(), PAUSE);
  }

  private void arrived(Changes changes) {
    if (changes.gap() || changes.next() == 0) {
      restart();
    } else if (!isComplete) {
      catalog = new ClusterCatalog(changes.next(), catalog.entries());
      readPage(Optional.empty());
    } else {
      if (changes.next() > catalog.epoch()) {
        catalog = catalog.after(changes);
      }
      if (!changes.events().isEmpty()) {
        readers.accept(catalog);
      }
      ask();
    }
  }

  private void readPage(Optional<Key> after) {
    submit(new Operation.Scan(Bytes.EMPTY, after, PAGE), PageRead::new);
  }

  /**
   * The page may be newer than the cached catalog. Then the following changes repeat its entries.
   */
  private void pageRead(Result.Page page) {
    List<Changes.Event> events =
        page.entries().stream()
            .map(entry ->
                new Changes.Event(
                    entry.key(), entry.revision(), Optional.of(entry.value()), List.of()))
            .toList();
    catalog = catalog.after(new Changes(0, 0, catalog.epoch(), false, events));
    if (page.more() && !events.isEmpty()) {
      readPage(Optional.of(events.getLast().key()));
    } else {
      isComplete = true;
      readers.accept(catalog);
      ask();
    }
  }
}
