package dev.memdi.routing.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.peer.Peers;
import dev.memdi.edge.http.data.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LegacyWatchesTest {
  private final ManualClock clock = new ManualClock();
  private final Peers peers = Peers.none();
  private final LegacyWatches watches = LegacyWatches.serve(peers, clock);

  private List<String> found(long... handles) {
    List<String> tokens = new ArrayList<>();
    LongStream.of(handles)
        .forEach(handle -> watches.find(handle, token -> token.ifPresent(tokens::add)));
    return tokens;
  }

  @Test
  void watchCountsAsOpenUntilItStopsPolling() {
    List<Boolean> open = new ArrayList<>();
    watches.polled("a");
    LegacyWatches.areOpen(peers, "a", open::add);
    LegacyWatches.areOpen(peers, "b", open::add);
    clock.advance(Duration.ofMinutes(1));
    LegacyWatches.areOpen(peers, "a", open::add);

    assertThat(open).containsExactly(true, false, false);
  }

  @Test
  void handleIsKeptUntilTheClientUsesTheNextOne() {
    watches.save(1, 0, "a", () -> {});
    watches.save(2, 1, "b", () -> {});
    assertThat(found(1, 2)).containsExactly("a", "b");

    watches.save(3, 2, "c", () -> {});
    assertThat(found(1, 2, 3)).containsExactly("b", "c");
  }

  @Test
  void oldestTokensAreDroppedAtTheLimit() {
    LongStream.rangeClosed(1, 9)
        .forEach(handle -> watches.save(handle, 0, "1".repeat(1 << 20), () -> {}));

    assertThat(found(1)).isEmpty();
    assertThat(found(9)).hasSize(1);
  }
}
