package dev.memdi.edge.resp.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Changes;
import dev.memdi.routing.PlainRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class KeyspaceWatchTest {
  private final List<Consumer<Changes>> polls = new ArrayList<>();
  private final PlainRouter router =
      new PlainRouter() {
        @Override
        public void changedKeys(int shard, long from, Consumer<Changes> whenDone) {
          polls.add(whenDone);
        }
      };

  /**
   * A node's listener for settings may turn the notifications on before {@code CONFIG SET} does.
   */
  @Test
  void secondCallerAlsoWaitsUntilTheShardsAreWatched() {
    var events = new KeyspaceEvents(router, new Subscriptions());
    EventClasses all = EventClasses.parse("KEA").orElseThrow();
    List<String> released = new ArrayList<>();

    events.configure(all, () -> released.add("listener"));
    events.configure(all, () -> released.add("command"));
    assertThat(released).isEmpty();

    polls.getFirst().accept(new Changes(0, 0, 1, false, List.of()));
    assertThat(released).containsExactlyInAnyOrder("listener", "command");
  }
}
