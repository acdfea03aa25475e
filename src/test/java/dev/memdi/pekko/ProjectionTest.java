package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.pekko.MemdiProjection.WritingHandler;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.ActorHandler;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.ProjectionManagement;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Projections under Pekko's own behavior and management. Each test has a tag of its own. */
@Tag("cluster")
class ProjectionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final CompletionStage<Done> DONE = CompletableFuture.completedStage(Done.done());

  private static ActorSystem<Void> system;
  private static ActorTestKit actors;
  private static KeyspaceConnection store;

  private final TestProbe<String> probe = actors.createTestProbe();

  /** Splits an event at each plus sign. */
  public static final class Parts implements ReadEventAdapter {
    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.create((Object[]) event.toString().split("\\+"));
    }
  }

  @BeforeAll
  static void start() {
    system =
        Applications.start(
            Applications.OWN_NODE
                + """
                memdi-cluster-journal {
                  event-adapters.parts = "dev.memdi.pekko.ProjectionTest$Parts"
                  event-adapter-bindings."java.lang.String" = parts
                }
                pekko.projection {
                  restart-backoff { min-backoff = 20ms, max-backoff = 100ms }
                  at-least-once.save-offset-after-duration = 20ms
                }
                """);
    actors = ActorTestKit.create(system);
    store = KeyspaceConnection.of(system, "memdi-projection");
    await(store.store());
  }

  @AfterAll
  static void stop() {
    Applications.stop(system);
  }

  private SourceProvider<Offset, EventEnvelope<String>> events(String tag, int count) {
    return events(tag, IntStream.rangeClosed(1, count).mapToObj(i -> tag + i).toList());
  }

  private SourceProvider<Offset, EventEnvelope<String>> events(String tag, List<String> words) {
    actors.spawn(Notebook.create(tag)).tell(new Notebook.Write(words, probe.getRef()));
    probe.receiveMessage(TIMEOUT);
    return EventSourcedProvider.eventsByTag(system, MemdiReadJournal.ID, tag);
  }

  private static List<String> list(String key) {
    return StoreCommands.items(await(store.call("LRANGE", key, 0, -1))).stream()
        .map(item -> StoreCommands.bytes(item).utf8())
        .toList();
  }

  private static void awaitOffset(ProjectionId id, long offset) {
    Await.value(
        "the offset",
        () -> await(ProjectionManagement.get(system).<Offset>getOffset(id)),
        Optional.of(Offset.sequence(offset))::equals);
  }

  @Test
  void twoInstancesWithAFailingHandlerWriteEachEventOnce() {
    ProjectionId id = ProjectionId.of("twice", "a");
    AtomicInteger calls = new AtomicInteger();
    var projection =
        MemdiProjection.exactlyOnce(
            id,
            events("a", 20),
            (envelope, writes) -> {
              writes.add("RPUSH", "a", envelope.event());
              if (calls.incrementAndGet() % 7 == 0) {
                throw new IllegalStateException("now and then");
              }
              return DONE;
            },
            system);
    actors.spawn(ProjectionBehavior.create(projection));
    actors.spawn(ProjectionBehavior.create(projection));

    awaitOffset(id, 20);

    assertThat(list("a")).isEqualTo(IntStream.rangeClosed(1, 20).mapToObj(i -> "a" + i).toList());
  }

  @Test
  void restartBetweenThePartsOfAnEventContinuesWithTheNextPart() {
    Set<String> failed = ConcurrentHashMap.newKeySet();
    var projection =
        MemdiProjection.exactlyOnce(
            ProjectionId.of("parts", "g"),
            events("g", List.of("g1+2+3", "g4", "g5+6", "g7")),
            (envelope, writes) -> {
              if (failed.add(envelope.event())) {
                throw new IllegalStateException("once for each part");
              }
              writes.add("RPUSH", "g", envelope.event());
              return DONE;
            },
            system);
    actors.spawn(ProjectionBehavior.create(projection));

    awaitOffset(projection.projectionId(), 4);

    assertThat(list("g")).containsExactly("g1", "2", "3", "g4", "g5", "6", "g7");
  }

  @Test
  void failureBetweenThePartsOfAnEventLosesNoneForAnyHandler() {
    CompletableFuture<Done> second = new CompletableFuture<>();
    Handler<EventEnvelope<String>> handler =
        Handler.fromFunction(envelope -> {
          probe.getRef().tell(envelope.event());
          return envelope.event().equals("2") && !second.isDone() ? second : DONE;
        });
    ProjectionId id = ProjectionId.of("parts", "h");
    var projection =
        MemdiProjection.atLeastOnce(id, events("h", List.of("h1+2+3")), () -> handler, system);
    actors.spawn(ProjectionBehavior.create(projection));
    assertThat(probe.receiveSeveralMessages(2, TIMEOUT)).containsExactly("h1", "2");
    awaitOffset(id, 1);

    second.completeExceptionally(new IllegalStateException("in the middle"));

    assertThat(probe.receiveSeveralMessages(2, TIMEOUT)).containsExactly("2", "3");
  }

  @Test
  void restartAfterATrimUpToTheOffsetContinues() {
    ProjectionId id = ProjectionId.of("trimmed", "i");
    var projection = MemdiProjection.exactlyOnce(id, events("i", 2), (_, _) -> DONE, system);
    actors.spawn(ProjectionBehavior.create(projection));
    awaitOffset(id, 2);
    await(ProjectionManagement.get(system).pause(id));

    await(store.call("XTRIM", store.keys.tag("i"), "MAXLEN", 0));
    events("i", 1);
    await(ProjectionManagement.get(system).resume(id));

    awaitOffset(id, 3);
  }

  @Test
  void managementSetsClearsAndPausesForAnActorHandler() {
    ProjectionId id = ProjectionId.of("managed", "b");
    var forward =
        Behaviors.<String>receiveMessage(event -> {
          probe.getRef().tell(event);
          return Behaviors.same();
        });
    var projection =
        MemdiProjection.atLeastOnce(
            id,
            events("b", 2),
            () ->
                new ActorHandler<EventEnvelope<String>, String>(forward) {
                  @Override
                  public CompletionStage<Done> process(
                      ActorRef<String> actor, EventEnvelope<String> envelope) {
                    actor.tell(envelope.event());
                    return DONE;
                  }
                },
            system);
    var running = actors.spawn(ProjectionBehavior.create(projection));
    ProjectionManagement management = ProjectionManagement.get(system);
    assertThat(probe.receiveSeveralMessages(2, TIMEOUT)).containsExactly("b1", "b2");
    awaitOffset(id, 2);

    await(management.updateOffset(id, Offset.sequence(1)));
    probe.expectMessage(TIMEOUT, "b2");
    await(management.pause(id));
    await(management.clearOffset(id));
    assertThat(await(management.isPaused(id))).isTrue();
    assertThat(await(management.getOffset(id))).isEmpty();
    await(management.resume(id));
    assertThat(probe.receiveSeveralMessages(2, TIMEOUT)).containsExactly("b1", "b2");

    running.tell(ProjectionBehavior.stopMessage());
    probe.expectTerminated(running, TIMEOUT);
  }

  @Test
  void projectionPausesWhenItsEventsAreGone() {
    ProjectionId id = ProjectionId.of("flushed", "e");
    var projection = MemdiProjection.exactlyOnce(id, events("e", 2), (_, _) -> DONE, system);
    actors.spawn(ProjectionBehavior.create(projection));
    awaitOffset(id, 2);

    await(store.call("DEL", store.keys.tag("e"), store.keys.events("e")));
    events("e", 3);

    Await.that("the pause", () -> await(ProjectionManagement.get(system).isPaused(id)));
    awaitOffset(id, 2);
  }

  @Test
  void rebuildAfterATrimFailsUntilItsOffsetIsSet() {
    ProjectionId id = ProjectionId.of("rebuilt", "j");
    Bytes hash = store.keys.projection("rebuilt", "j");
    WritingHandler<EventEnvelope<String>> push =
        (envelope, writes) -> {
          writes.add("RPUSH", "j", envelope.event());
          return DONE;
        };
    var projection = MemdiProjection.exactlyOnce(id, events("j", 3), push, system);
    ProjectionManagement management = ProjectionManagement.get(system);
    actors.spawn(ProjectionBehavior.create(projection));
    awaitOffset(id, 3);
    assertThat(await(store.call("HGET", hash, "position"))).isEqualTo(ReplyValue.text("3"));
    await(store.call("XTRIM", store.keys.tag("j"), "MINID", "0-3"));
    await(store.call("DEL", "j"));

    try (LogLines log = new LogLines("org.apache.pekko.stream")) {
      await(management.clearOffset(id));
      Await.that(
          "the failure",
          () -> log.lines().stream().anyMatch(line -> line.contains("continue from offset 2")));
    }
    assertThat(await(store.call("HGET", hash, "position"))).isEqualTo(ReplyValue.text(""));
    assertThat(list("j")).isEmpty();

    await(management.updateOffset(id, Offset.sequence(2)));
    awaitOffset(id, 3);
    assertThat(list("j")).containsExactly("j3");
  }

  /** Requests and replies get lost or come late. The planted bug drops the offset's condition. */
  @ParameterizedTest(name = "with a bug: {0}")
  @ValueSource(booleans = {false, true})
  void eachEnvelopeIsWrittenOnceUnderFaults(boolean hasBug) {
    Random random = new Random(1);
    List<List<Bytes>> late = new ArrayList<>();
    StoreCommands faulty =
        command -> {
          List<Bytes> sent = new ArrayList<>(command);
          sent.set(
              1,
              Bytes.utf8(
                  sent.get(1).utf8().replace("~= ARGV[1]", hasBug ? "== nil" : "~= ARGV[1]")));
          late.add(sent);
          while (!late.isEmpty() && random.nextInt(3) > 0) {
            await(
                store
                    .run(late.remove(random.nextInt(late.size())))
                    .exceptionally(_ -> ReplyValue.NULL));
          }
          return CompletableFuture.completedStage(ReplyValue.NULL);
        };
    Bytes key = Bytes.utf8("offset " + hasBug);

    for (int next = 1; next <= 20; ) {
      OffsetStore.State stored = await(new OffsetStore(store, key).read());
      next = Integer.parseInt("0" + stored.offset().utf8()) + 1;
      var progress = new OffsetStore.Progress(Bytes.utf8("" + next), "", "");
      var write = List.of(StoreCommands.words("RPUSH", "d" + hasBug, next));
      await(new OffsetStore(faulty, key).advance(stored, progress, write));
    }

    List<String> written = list("d" + hasBug);
    var once = IntStream.rangeClosed(1, written.size()).mapToObj(Integer::toString).toList();
    assertThat(written.equals(once)).as("each envelope is written once").isEqualTo(!hasBug);
  }

  @ParameterizedTest
  @CsvSource({
    "fail, 1, failed",
    "skip, 1, skipped",
    "retry-and-fail, 3, failed",
    "retry-and-skip, 3, skipped"
  })
  void recoveryStrategyOfTheSettingsApplies(String strategy, int attempts, String result) {
    var config =
        ConfigFactory.parseString("retries = 2, retry-delay = 1ms, strategy = " + strategy);
    AtomicInteger calls = new AtomicInteger();

    CompletionStage<String> run =
        HandlerRecovery.of(config, Runnable::run)
            .run(
                () -> CompletableFuture.failedStage(new Exception("" + calls.incrementAndGet())),
                "skipped",
                () -> false,
                () -> "a projection",
                (_, _) -> {});

    assertThat(await(run.exceptionally(_ -> "failed"))).isEqualTo(result);
    assertThat(calls).hasValue(attempts);
  }
}
