package dev.memdi.edge.resp.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Changes;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.routing.PlainRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class KeyspaceWatchTest {
  private final List<Consumer<Changes>> polls = new ArrayList<>();
  private int shards = 1;
  private final PlainRouter router =
      new PlainRouter() {
        @Override
        public Keyspace keyspace() {
          return Keyspaces.single(shards, Durability.MEMORY).byDefault();
        }

        @Override
        public void changedKeys(
            int shard, long from, ChangeDetail detail, Consumer<Changes> whenDone) {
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

  @Test
  void shardIsWatchedWhileAnotherOneIsSilent() {
    shards = 2;
    var events = new KeyspaceEvents(router, new Subscriptions());
    events.configure(EventClasses.parse("KEA").orElseThrow(), () -> {});
    Consumer<Changes> first = polls.getFirst();
    polls.clear();

    first.accept(new Changes(0, 0, 1, false, List.of()));

    assertThat(polls).hasSize(1);
  }
}
