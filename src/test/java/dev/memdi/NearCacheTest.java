package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test decides when the watch reports a change. */
class NearCacheTest {
  private record Poll(Consumer<Changes> answer, Consumer<Refusal> refuse) {}

  /** All keys have one value. Its defaults are the weakest. */
  private static final class Keyspace extends NoOtherReads {
    final BlockingQueue<Poll> polls = new LinkedBlockingQueue<>();
    Bytes value = Bytes.utf8("old");
    long revision = 1;
    int reads;
    Runnable beforeAnswer = () -> {};
    boolean hasLeaders = true;

    @Override
    public Request withDefaults(Operation operation) {
      return new Request(operation, Ack.LEADER, Consistency.LOCAL, Duration.ofMinutes(1));
    }

    @Override
    public void submit(Request request, Consumer<Outcome> whenDone) {
      Result result = new Result.Page(List.of(), false);
      if (request.operation() instanceof Operation.Set set) {
        assertThat(request.ack()).isEqualTo(Ack.QUORUM);
        change(set.value());
      } else if (request.operation() instanceof Operation.Get) {
        assertThat(request.consistency()).isEqualTo(Consistency.LINEARIZABLE);
        reads++;
        result = new Result.Found(value, new Revision(revision), Optional.empty());
        Runnable once = beforeAnswer;
        beforeAnswer = () -> {};
        once.run();
      }
      whenDone.accept(new Outcome.Done(result, new Assurance.Linearizable()));
    }

    @Override
    public void ask(
        ChangesQuestion question,
        Consumer<Changes> answer,
        Consumer<Continuation> whenContinued,
        Consumer<Refusal> refuse) {
      if (!hasLeaders) {
        refuse.accept(Refusal.Invalid.needsLeader("a watch"));
      } else if (question.from() == 0) {
        answer.accept(new Changes(0, 2, 2, false, List.of()));
      } else {
        polls.add(new Poll(answer, refuse));
      }
    }

    void change(Bytes to) {
      value = to;
      revision++;
    }

    Poll poll() {
      Await.that("a poll", () -> !polls.isEmpty());
      return polls.remove();
    }

    /** Returns when the watch has passed the last change on, or a gap in its place. */
    void report(boolean gap) {
      var event =
          new Changes.Event(Key.utf8("p:a"), new Revision(revision), Optional.of(value), List.of());
      poll()
          .answer()
          .accept(new Changes(0, revision, revision + 1, gap, gap ? List.of() : List.of(event)));
      Await.that("the next poll", () -> !polls.isEmpty());
    }
  }

  private static final Bytes NEW = Bytes.utf8("new");

  private final Keyspace keyspace = new Keyspace();
  private final AtomicLong nanos = new AtomicLong();
  private final NearCache<String> cache =
      new NearCache<>(new KeyValues(keyspace), "p:", Codec.TEXT, 2, nanos::get);

  @AfterEach
  void close() {
    cache.close();
  }

  @Test
  void keyIsReadOnceUntilItChanges() {
    assertThat(List.of(cache.get("a"), cache.get("a"))).containsOnly("old");
    keyspace.change(NEW);
    keyspace.report(false);
    assertThat(List.of(cache.get("a"), cache.get("a"))).containsOnly("new");
    assertThat(keyspace.reads).isEqualTo(2);
  }

  @Test
  void refusalWithAdviceStillTellsALackOfLeaders() {
    Keyspace leaderless = new Keyspace();
    leaderless.hasLeaders = false;

    assertThatThrownBy(
            () -> new NearCache<>(new KeyValues(leaderless), "p:", Codec.TEXT, 2, nanos::get))
        .hasMessageStartingWith("a near cache needs")
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(((Refusal.Invalid) e.refusal()).isLackOfLeaders()).isTrue());
  }

  @Test
  void changeDuringAReadKeepsItsValueOut() {
    keyspace.beforeAnswer =
        () -> {
          keyspace.change(NEW);
          keyspace.report(false);
        };
    assertThat(List.of(cache.get("a"), cache.get("a"))).containsExactly("old", "new");
  }

  @Test
  void ownWriteIsSeenBeforeTheWatchReportsIt() {
    keyspace.beforeAnswer = () -> cache.set("a", "set");
    assertThat(List.of(cache.get("a"), cache.get("a"))).containsExactly("old", "set");
    assertThat(cache.put("a", "put")).isEqualTo("set");
    assertThat(cache.get("a")).isEqualTo("put");
    int reads = keyspace.reads;
    keyspace.report(false);
    assertThat(cache.get("a")).isEqualTo("put");
    assertThat(keyspace.reads).isEqualTo(reads);
  }

  @Test
  void gapEmptiesTheCache() {
    assertThat(cache.get("a")).isEqualTo("old");
    keyspace.change(NEW);
    keyspace.report(true);
    assertThat(cache.get("a")).isEqualTo("new");
  }

  @Test
  void valuesAreNotUsedAfterTheLastCheckHasExpired() {
    assertThat(cache.get("a")).isEqualTo("old");
    keyspace.change(NEW);
    nanos.addAndGet(Duration.ofSeconds(4).toNanos());
    assertThat(cache.get("a")).isEqualTo("new");
  }

  @Test
  void valuesAreNotUsedAfterTheWatchHasEnded() {
    assertThat(cache.get("a")).isEqualTo("old");
    keyspace.change(NEW);
    keyspace.poll().refuse().accept(new Refusal.Invalid("no right"));
    Await.value("the new value", () -> cache.get("a"), "new"::equals);
  }

  @Test
  void leastRecentlyUsedKeyMakesRoom() {
    assertThat(Stream.of("a", "b", "a", "c", "a").map(cache::get)).containsOnly("old");
    assertThat(keyspace.reads).isEqualTo(3);
    assertThat(cache.get("b")).isEqualTo("old");
    assertThat(keyspace.reads).isEqualTo(4);
  }

  @Test
  void valueThatTheCodecRefusesIsReportedWithItsKey() {
    keyspace.change(Bytes.wrap(new byte[] {-1}));
    assertThatThrownBy(() -> cache.get("a"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("p:a");
    cache.set("a", "mended");
    assertThat(cache.get("a")).isEqualTo("mended");
  }
}
