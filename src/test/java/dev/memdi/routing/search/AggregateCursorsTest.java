package dev.memdi.routing.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.search.AggregateCursor.Stored;
import dev.memdi.search.aggregate.AggregatePlan;
import dev.memdi.search.aggregate.Aggregation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AggregateCursorsTest {
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final long MAX_BYTES = 4_000;

  private final Reservation memory = Accounts.ample().reserve(Use.STATE);
  private long now = Long.MAX_VALUE - 1;
  private final AggregateCursors cursors =
      AggregateCursors.of(
          Peers.none(),
          new Clock() {
            @Override
            public long nanos() {
              return now;
            }

            @Override
            public long epochMillis() {
              return 0;
            }
          },
          memory);

  private static AggregateCursor of(AggregateCursor.Rest rest) {
    return new AggregateCursor("default/ada", 7, new AggregatePlan.Paging(2, IDLE), 5, rest);
  }

  private static Stored rows(int from, int to, boolean isLast) {
    return new Stored(
        IntStream.range(from, to)
            .mapToObj(i -> List.of(ReplyValue.text("n"), ReplyValue.text("" + i)))
            .toList(),
        isLast);
  }

  private Optional<AggregateCursor.Rest> take(long id, int count) {
    return cursors.take(id, "default/ada", 7, count).join().map(AggregateCursor::rest);
  }

  @Test
  void pagesHaveEachRowOnceAndFreeTheirMemory() {
    cursors.open(1, of(rows(0, 6, true)), MAX_BYTES);
    long atFirst = memory.bytes();

    assertThat(take(1, 0)).contains(rows(0, 2, false));
    assertThat(memory.bytes()).isBetween(1L, atFirst - 1);
    assertThat(take(1, 3)).contains(rows(2, 5, false));
    assertThat(take(1, 0)).contains(rows(5, 6, true));
    assertThat(take(1, 0)).isEmpty();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void cursorExpiresUnlessItIsRead() {
    cursors.open(1, of(rows(0, 6, true)), MAX_BYTES);
    cursors.open(2, of(rows(0, 6, true)), MAX_BYTES);
    now += IDLE.toNanos() - 1;
    assertThat(take(1, 1)).isPresent();

    now += 1;
    assertThat(take(2, 1)).isEmpty();
    assertThat(take(1, 1)).isPresent();
    now += IDLE.toNanos();
    cursors.expire();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void cursorsShareABudget() {
    cursors.open(1, of(rows(0, 15, true)), MAX_BYTES);
    assertThatThrownBy(() -> cursors.open(2, of(rows(0, 15, true)), MAX_BYTES))
        .hasMessageContaining("FT.CURSOR DEL");

    assertThat(take(1, AggregateCursors.DELETE)).isPresent();
    cursors.open(2, of(rows(0, 15, true)), MAX_BYTES);
    assertThat(take(2, 1)).contains(rows(0, 1, false));
  }

  @Test
  void anotherUserOrIndexNeitherReadsNorDeletesIt() {
    cursors.open(1, of(rows(0, 1, true)), MAX_BYTES);

    assertThat(cursors.take(1, "default/bob", 7, AggregateCursors.DELETE).join()).isEmpty();
    assertThat(cursors.take(1, "default/ada", 8, 0).join()).isEmpty();
    assertThat(take(1, 0)).isPresent();
  }

  @Test
  void encodingKeepsBothKinds() {
    var bookmark = new Aggregation.Bookmark(Key.utf8("k"), List.of(0L, 3L));
    for (var rest :
        List.of(
            rows(0, 2, false), new AggregateCursor.Unread(List.of(Bytes.utf8("*")), bookmark))) {
      assertThat(AggregateCursor.decode(of(rest).encode())).isEqualTo(of(rest));
    }
  }
}
