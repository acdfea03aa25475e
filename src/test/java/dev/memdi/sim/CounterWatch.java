package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.routing.watch.ChangeFeed;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A watch of counters that only grow by 1. It must get each value once and in order, unless it has
 * reported a gap.
 */
final class CounterWatch {
  static final String PREFIX = "counter";
  static final String CHECK = "EachChangeOnce";

  private final World world;
  private final Cluster cluster;
  private final Map<Key, Long> values = new TreeMap<>();
  private final Map<Key, Integer> gapsBeforeValue = new TreeMap<>();
  private @Nullable ChangeFeed feed;
  private String token = "";
  private int gaps;

  CounterWatch(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  /** Continues at that node, from the last token. */
  void connect(Cluster.Life life) {
    feed =
        ChangeFeed.of(
                life.routers().byDefault(),
                Bytes.utf8(PREFIX),
                token,
                cluster.bug().storeRules().resharding())
            .orElseThrow(() -> new AssertionError("a token is rejected: " + token));
    poll(feed);
  }

  void disconnect() {
    feed = null;
  }

  boolean hasToken() {
    return !token.isEmpty();
  }

  /** Whether the watch has that value, or has reported a gap that may contain it. */
  boolean hasReached(Key key, long value) {
    return values.getOrDefault(key, 0L) == value || isAfterGap(key);
  }

  private boolean isAfterGap(Key key) {
    return gapsBeforeValue.getOrDefault(key, 0) < gaps;
  }

  private void poll(ChangeFeed polled) {
    polled.ask(page ->
        world.schedule(
            Duration.ZERO,
            () -> {
              if (feed == polled) {
                polled.arrived(page);
                while (polled.hasNext()) {
                  take(polled.next());
                }
                token = polled.newToken().orElse(token);
                poll(polled);
              }
            }));
  }

  private void take(ChangeFeed.Item item) {
    switch (item) {
      case ChangeFeed.Changed changed -> {
        changed.events().forEach(this::check);
        token = changed.token();
      }
      case ChangeFeed.Missed missed -> {
        cluster.responses().report("a watch has the gap " + missed.gap());
        gaps++;
        token = missed.token();
      }
    }
  }

  private void check(Changes.Event event) {
    long value = Long.parseLong(event.value().orElseThrow().utf8());
    long next = values.getOrDefault(event.key(), 0L) + 1;
    assertThat(value)
        .as("%s: %s after the token %s", CHECK, event, token)
        .isBetween(next, isAfterGap(event.key()) ? Long.MAX_VALUE : next);
    values.put(event.key(), value);
    gapsBeforeValue.put(event.key(), gaps);
  }
}
