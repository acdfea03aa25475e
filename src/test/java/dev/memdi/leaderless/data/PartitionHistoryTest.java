package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartitionHistoryTest {
  private static final Key KEY = Key.utf8("k");
  private static final long LATER = 1_000;

  private final TestClock clock = new TestClock();
  private final PartitionHistory history = new PartitionHistory(1, () -> 1_000, clock);
  private final WatchedTable table =
      new WatchedTable(
          (keys, bytes, heap) -> {}, new PublishedKeys(), Optional.empty(), history, clock, false);
  private final List<Changes> answers = new ArrayList<>();
  private long count;

  private static final class TestClock implements Clock {
    private long nanos;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long epochMillis() {
      return Duration.ofNanos(nanos).toMillis();
    }
  }

  private PartitionHistory.Question question(String prefix, long from) {
    return new PartitionHistory.Question(Bytes.utf8(prefix), from, answers::add);
  }

  private long present() {
    history.ask(question("", 0));
    return answers.removeLast().next();
  }

  private void set(Key key, String value, long deadline) {
    Dot dot = new Dot(7, ++count);
    table.put(key, List.of(new Version(dot, count, deadline, Bytes.utf8(value))));
  }

  private void set(Key key, String value) {
    set(key, value, Version.NO_DEADLINE);
  }

  private static Changes.Event event(long revision, String value, Cause cause) {
    Optional<Bytes> present = value.isEmpty() ? Optional.empty() : Optional.of(Bytes.utf8(value));
    return new Changes.Event(KEY, new Revision(revision), present, List.of(cause));
  }

  @Test
  void whoAsksAgainFromWhereItWasMissesNothing() {
    long begin = present();
    set(KEY, "1");
    set(Key.utf8("other"), "x");
    set(KEY, "2");
    long from = begin;
    for (int i = 0; i < 2; i++) {
      assertThat(history.ask(question("k", from))).isTrue();
      from = answers.getLast().next();
    }
    assertThat(answers)
        .flatExtracting(Changes::events)
        .containsExactly(event(1, "1", Cause.SET), event(3, "2", Cause.SET));
    assertThat(answers).noneMatch(Changes::gap);

    PartitionHistory.Question waits = question("k", from);
    assertThat(history.ask(waits)).isFalse();
    table.put(KEY, List.of());
    assertThat(answers.getLast().events()).containsExactly(event(3, "", Cause.DELETE));
    history.dismiss(waits);
    assertThat(answers).hasSize(3);
  }

  @Test
  void newDeadlineAndExpiryAreChangesToo() {
    long begin = present();
    set(KEY, "1", LATER);
    clock.nanos = Duration.ofMillis(LATER).toNanos();
    table.put(KEY, List.of());
    history.ask(question("", begin));
    history.ask(question("", answers.getLast().next()));
    assertThat(answers.getLast().events()).containsExactly(event(1, "", Cause.EXPIRED));
  }

  @Test
  void whatWasDroppedIsAGap() {
    long begin = present();
    for (int i = 0; i < 100; i++) {
      set(KEY, "value " + i);
    }
    history.ask(question("", begin));
    assertThat(answers.getLast().gap()).isTrue();
    assertThat(answers.getLast().from()).isGreaterThan(begin);
    assertThat(answers.getLast().events()).hasSize(1);
  }

  @Test
  void positionOfAnotherNodeIsAGap() {
    set(KEY, "1");
    long there = new PartitionHistoryTest().present();
    PartitionHistory here = new PartitionHistory(2, () -> 1_000, clock);
    here.ask(question("", there));
    assertThat(answers.getLast().gap()).isTrue();
  }

  @Test
  void nothingIsKeptWhenNobodyHasAskedForLong() {
    long begin = present();
    clock.nanos += Duration.ofMinutes(3).toNanos();
    set(KEY, "1");
    assertThat(history.isKept()).isFalse();
    set(KEY, "2");
    history.ask(question("", begin));
    assertThat(answers.getLast().gap()).isTrue();
  }

  @Test
  void changesOfElementsAreNoGap() {
    history.ask(question("", present()));
    Key element = TableKeys.element(KEY, CollectionType.SET, Bytes.utf8("member"));
    set(element, "");
    table.removeElements(TableKeys.collection(element), (_, _) -> true);
    assertThat(table.get(element)).isEmpty();
    assertThat(answers).isEmpty();
    set(KEY, "value");
    assertThat(answers).hasSize(1);
  }
}
