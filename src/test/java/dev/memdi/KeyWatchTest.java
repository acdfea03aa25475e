package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Revision;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.client.protocol.ChangesQuestion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A watch of two shards whose answers the test gives. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KeyWatchTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private record Asked(
      Thread thread,
      ChangesQuestion question,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued,
      Consumer<Refusal> whenRefused) {
    void answer(long next, String... keys) {
      List<Changes.Event> events =
          Stream.of(keys)
              .map(key ->
                  new Changes.Event(
                      Key.utf8(key), new Revision(next - 1), Optional.empty(), List.of()))
              .toList();
      whenDone.accept(new Changes(question.shard(), question.from(), next, false, events));
    }
  }

  private static final class Shards extends NoOtherReads {
    private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();

    @Override
    public Request withDefaults(Operation operation) {
      return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, PATIENCE);
    }

    @Override
    public void submit(Request request, Consumer<Outcome> whenDone) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int shards() {
      return 2;
    }

    @Override
    public void ask(
        ChangesQuestion question,
        Consumer<Changes> whenDone,
        Consumer<Continuation> whenContinued,
        Consumer<Refusal> whenRefused) {
      asked.add(new Asked(Thread.currentThread(), question, whenDone, whenContinued, whenRefused));
    }
  }

  private final Shards shards = new Shards();
  private final SynchronousQueue<String> reported = new SynchronousQueue<>();

  private void report(Changes.Event event) {
    try {
      reported.put(event.key().toString());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private Watch begin(Consumer<Changes.Event> change) throws Exception {
    var watch = new KeyValues(shards).watch(Bytes.EMPTY, change, gap -> {}).toCompletableFuture();
    shards.asked.take().answer(1);
    assertThat(watch).isNotDone();
    shards.asked.take().answer(1);
    return watch.get();
  }

  @Test
  void slowCallbackHoldsOnePageOfEachShard() throws Exception {
    try (Watch watch = begin(this::report)) {
      Asked first = shards.asked.take();
      Asked second = shards.asked.take();
      first.answer(3, "a", "b");
      second.answer(5, "c");
      assertThat(reported.take()).isEqualTo("a");
      assertThat(shards.asked).as("not before all of the page is reported").isEmpty();
      assertThat(reported.take()).isEqualTo("b");
      assertThat(reported.take()).isEqualTo("c");
      assertThat(shards.asked.take().question().from()).isEqualTo(3);
      assertThat(shards.asked.take().question().from()).isEqualTo(5);
      assertThat(watch.ended().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void closedWatchReportsNothingMore() throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Watch> itself = new CompletableFuture<>();
    Watch watch =
        begin(event -> {
          seen.add(event.key().toString());
          itself.join().close();
        });
    itself.complete(watch);
    shards.asked.take().answer(3, "a", "b");
    shards.asked.take().answer(3, "c");
    watch.ended().toCompletableFuture().get();
    assertThat(seen).containsExactly("a");
  }

  @Test
  void watchEndsWithWhatItsCallbackThrows() throws Exception {
    IllegalStateException failure = new IllegalStateException("the test wants it");
    Watch watch =
        begin(event -> {
          Thread.currentThread().setUncaughtExceptionHandler((thread, told) -> {});
          throw failure;
        });
    shards.asked.take().answer(3, "a");
    assertThatThrownBy(() -> watch.ended().toCompletableFuture().get()).hasCause(failure);
  }

  @Test
  void watchEndsWhenItIsRefused() throws Exception {
    Watch watch = begin(this::report);
    shards.asked.take().whenRefused().accept(Refusal.Invalid.denied("the test wants it"));
    assertThatThrownBy(() -> watch.ended().toCompletableFuture().get())
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(RefusedException.class);
  }

  /** It might be taken for one of the watch, and would end it without a word. */
  @Test
  void refusalInACallbackIsToldLikeAnyOtherFailure() throws Exception {
    RefusedException failure = new RefusedException(new Refusal.Unavailable("the test wants it"));
    CompletableFuture<Throwable> told = new CompletableFuture<>();
    Watch watch =
        begin(event -> {
          Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> told.complete(e));
          throw failure;
        });
    shards.asked.take().answer(3, "a");
    assertThat(told.get()).isSameAs(failure);
    assertThatThrownBy(() -> watch.ended().toCompletableFuture().get()).hasCause(failure);
  }

  /** All nodes were away for longer, say, or a callback was slow. */
  @Test
  void unknownKeyspaceEndsTheWatchOnlyIfThatLasts() throws Exception {
    AtomicLong now = new AtomicLong();
    Refusal unknown = Refusal.Invalid.noKeyspace("k");
    var begun =
        Watch.begin(shards, Bytes.EMPTY, PATIENCE, now::get, this::report, gap -> {})
            .toCompletableFuture();
    shards.asked.take().answer(1);
    shards.asked.take().answer(1);
    Watch watch = begun.get();
    Asked first = shards.asked.take();
    shards.asked.take();
    now.addAndGet(Duration.ofSeconds(30).toNanos());
    first.whenRefused().accept(unknown);
    Asked again = shards.asked.take();
    assertThat(watch.ended().toCompletableFuture()).isNotDone();
    now.addAndGet(Duration.ofSeconds(30).toNanos());
    again.whenRefused().accept(unknown);
    assertThatThrownBy(() -> watch.ended().toCompletableFuture().get())
        .hasCauseInstanceOf(RefusedException.class);
  }

  /** A node that has just started may not know it yet. */
  @Test
  void unknownKeyspaceIsAskedForAgain() throws Exception {
    try (Watch watch = begin(this::report)) {
      shards.asked.take().whenRefused().accept(Refusal.Invalid.noKeyspace("k"));
      shards.asked.take();
      shards.asked.take().answer(3, "a");
      assertThat(reported.take()).isEqualTo("a");
      assertThat(watch.ended().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void watchThatCannotBeginSaysSo() {
    KeyValues store = new KeyValues(shards).within(Duration.ofMillis(1));
    assertThatThrownBy(() -> store.texts().watch("", change -> {}, gap -> {}))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("has not begun");
  }

  @Test
  void watchWaitsForItsBeginInTheTimeThatItIsGiven() throws Exception {
    AtomicLong now = new AtomicLong();
    var begun =
        Watch.begin(shards, Bytes.EMPTY, PATIENCE, now::get, this::report, gap -> {})
            .toCompletableFuture();
    Asked first = shards.asked.take();
    shards.asked.take();
    now.addAndGet(PATIENCE.toNanos());
    first.answer(1);
    assertThatThrownBy(begun::get).hasMessageContaining("has not begun");
  }

  @Test
  void watchThatNobodyWaitsForIsClosed() throws Exception {
    Texts store = new KeyValues(shards).texts();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> store.watch("", change -> {}, gap -> {}))
        .isInstanceOf(UnknownOutcomeException.class);
    assertThat(Thread.interrupted()).isTrue();
    shards.asked.take().answer(1);
    Asked last = shards.asked.take();
    last.answer(1);
    last.thread().join();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void watchStartsAgainWithGapsInAClusterWithOtherShards(int count) throws Exception {
    BlockingQueue<Changes.Gap> gaps = new LinkedBlockingQueue<>();
    var begun = new KeyValues(shards).watch(Bytes.EMPTY, this::report, gaps::add);
    shards.asked.take().answer(1);
    shards.asked.take().answer(1);
    try (Watch _ = begun.toCompletableFuture().get()) {
      Asked first = shards.asked.take();
      Asked second = shards.asked.take();

      first.whenContinued().accept(Continuation.atPresent(new ShardGeneration(0, count)));
      second.whenRefused().accept(Refusal.Invalid.otherKeyspace("k", count));

      for (int shard = 0; shard < count; shard++) {
        Asked present = shards.asked.take();
        assertThat(present.question())
            .isEqualTo(new ChangesQuestion(shard, shard, Bytes.EMPTY, 0, count));
        assertThat(gaps).as("a reload before the position is known would miss writes").isEmpty();
        present.answer(50);
        assertThat(gaps.take()).isEqualTo(new Changes.Gap(shard, 0, 50));
      }
      for (int shard = 0; shard < count; shard++) {
        shards.asked.take().answer(51, "in " + shard);
        assertThat(reported.take()).isEqualTo("in " + shard);
      }
      assertThat(gaps).isEmpty();
    }
  }

  @Test
  void watchContinuesInTheNextGenerationAfterAllShardsHaveEnded() throws Exception {
    try (Watch _ = begin(this::report)) {
      shards.asked.take().answer(Continuation.END);
      shards.asked.take().answer(Continuation.END, "old");
      assertThat(reported.take()).isEqualTo("old");

      Asked last = shards.asked.take();
      assertThat(last.question())
          .isEqualTo(new ChangesQuestion(1, 1, Bytes.EMPTY, Continuation.END, 2));
      last.whenContinued()
          .accept(new Continuation(new ShardGeneration(1030, 2), List.of(70L, 80L)));

      assertThat(shards.asked.take().question())
          .isEqualTo(new ChangesQuestion(0, 1030, Bytes.EMPTY, 70, 2));
      assertThat(shards.asked.take().question().from()).isEqualTo(80);
    }
  }

  @Test
  void watchOfANearCacheClosesWhileItIsStuckInRetiredShards() throws Exception {
    Watch watch = begin(this::report);
    shards.asked.take();
    shards.asked.take();

    watch.closeIfOutdated();
    Asked probe = shards.asked.take();
    assertThat(probe.question().from()).isZero();
    assertThat(watch.hasEnded()).isFalse();
    probe.whenContinued().accept(Continuation.atPresent(new ShardGeneration(1030, 2)));

    watch.ended().toCompletableFuture().get();
  }
}
