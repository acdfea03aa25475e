import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.api.ReplyValue;
import dev.memdi.pekko.MemdiProjection;
import dev.memdi.pekko.MemdiReadJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;

/**
 * The application of persistence.py. For each line "plain|tagged|delay SECONDS" it prints a figure:
 * the events per second of 100 entities, or the median milliseconds from a command to the reader
 * of its event's tag. For "write-only|projection SECONDS" it prints the events per second of one
 * projection, with that declaration or without, and those of the entities whose tag it reads.
 */
public final class Persist {
  private static final int ENTITIES = 100;
  private static final long PATIENCE = Duration.ofSeconds(20).toNanos();

  private record Write(String event, Runnable then) {}

  /** An event's first letter is its tag, unless that is "-". */
  private static final class Entity extends EventSourcedBehavior<Write, String, Integer> {
    Entity(int number) {
      super(
          PersistenceId.ofUniqueId("entity-" + number),
          SupervisorStrategy.restartWithBackoff(Duration.ofMillis(100), Duration.ofSeconds(1), 0));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<Write, String, Integer> commandHandler() {
      return (_, write) -> Effect().persist(write.event).thenRun(_ -> write.then.run());
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (count, _) -> count + 1;
    }

    @Override
    public Set<String> tagsFor(String event) {
      return event.startsWith("-") ? Set.of() : Set.of(event.substring(0, 1));
    }
  }

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bench");
  private final List<ActorRef<Write>> entities = new ArrayList<>();
  private final BlockingQueue<Long> delays = new LinkedBlockingQueue<>();
  private final Set<String> projectedTags = new HashSet<>();
  private boolean reading;
  private KeyValues store;

  void main() throws InterruptedException {
    for (int i = 0; i < ENTITIES; i++) {
      entities.add(system.systemActorOf(new Entity(i), "entity-" + i, Props.empty()));
    }
    for (Scanner in = new Scanner(System.in); in.hasNext(); ) {
      String what = in.next();
      long end = System.nanoTime() + Duration.ofSeconds(in.nextInt()).toNanos();
      System.out.println(
          switch (what) {
            case "delay" -> delay(end);
            case "write-only" -> projection("w", true, end);
            case "projection" -> projection("p", false, end);
            default -> rate(what.equals("tagged") ? "t" : "-", end);
          });
    }
    system.terminate();
  }

  /** Each entity has one event of 100 bytes in flight. One that fails misses the rest of the round. */
  private double rate(String tag, long end) throws InterruptedException {
    long begun = System.nanoTime();
    LongAdder count = new LongAdder();
    CountDownLatch done = new CountDownLatch(ENTITIES);
    entities.forEach(entity -> write(entity, tag + "x".repeat(99), end, count, done));
    if (!done.await(end + PATIENCE - begun, TimeUnit.NANOSECONDS)) {
      System.err.println(done.getCount() + " entities have failed in this round");
    }
    return count.sum() * 1e9 / (end - begun);
  }

  private void write(
      ActorRef<Write> entity, String event, long end, LongAdder count, CountDownLatch done) {
    Runnable next =
        () -> {
          if (System.nanoTime() - end < 0) {
            count.increment();
            write(entity, event, end, count, done);
          } else {
            done.countDown();
          }
        };
    entity.tell(new Write(event, next));
  }

  /** Only events that it commits within the round count. Then a write-only one may catch up. */
  private String projection(String tag, boolean isWriteOnly, long end) throws InterruptedException {
    if (projectedTags.add(tag)) {
      String url = system.settings().config().getString("memdi-adapters.url");
      store = store != null ? store : MemdiClient.connect(url).keyspace("default");
      var projection =
          MemdiProjection.exactlyOnce(
              ProjectionId.of("bench", tag),
              EventSourcedProvider.<String>eventsByTag(system, MemdiReadJournal.ID, tag),
              (envelope, writes) -> {
                writes.add("HINCRBY", "by-entity", envelope.persistenceId(), 1);
                writes.add("INCR", "projected:" + tag);
                return CompletableFuture.completedStage(Done.done());
              },
              system);
      var behavior =
          ProjectionBehavior.create(isWriteOnly ? projection.withWriteOnlyHandler() : projection);
      system.systemActorOf(behavior, "projection-" + tag, Props.empty());
    }
    long before = projected(tag);
    long nanos = end - System.nanoTime();
    var atEnd =
        CompletableFuture.supplyAsync(
            () -> projected(tag), CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS));
    double journal = rate(tag, end);
    double projection = (atEnd.join() - before) * 1e9 / nanos;
    var stored = (ReplyValue.Int) store.call("XLEN", "pekko:tag:" + tag).toCompletableFuture().join();
    while (isWriteOnly && projected(tag) < stored.value() && System.nanoTime() - end < PATIENCE) {
      Thread.sleep(50);
    }
    return projection + " " + journal;
  }

  private long projected(String tag) {
    return Long.parseLong(store.texts().get("projected:" + tag).orElse("0"));
  }

  /** The pauses are random, so that the events meet each phase of a reader that polls. */
  private double delay(long end) throws InterruptedException {
    if (!reading) {
      reading = true;
      PersistenceQuery.get(system)
          .getReadJournalFor(EventsByTagQuery.class, system.settings().config().getString("query"))
          .eventsByTag("d", Offset.noOffset())
          .map(envelope -> Long.parseLong(envelope.event().toString().substring(1)))
          .runForeach(sent -> delays.add(System.nanoTime() - sent), system);
    }
    delays.clear();
    int sent = 0;
    for (; System.nanoTime() - end < 0; sent++) {
      entities.getFirst().tell(new Write("d" + System.nanoTime(), () -> {}));
      Thread.sleep(ThreadLocalRandom.current().nextInt(20, 100));
    }
    List<Long> seen = new ArrayList<>();
    for (Long delay;
        seen.size() < sent && (delay = delays.poll(PATIENCE, TimeUnit.NANOSECONDS)) != null; ) {
      seen.add(delay);
    }
    if (seen.size() < sent) {
      System.err.println(sent - seen.size() + " events have not arrived in this round");
    }
    seen.sort(null);
    return (seen.size() > sent / 2 ? seen.get(sent / 2) : PATIENCE) / 1e6;
  }
}
