package dev.memdi.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.Departures;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator removes node b. */
class RemovalStarterTest {
  private static final NodeId B = new NodeId("b", 1);
  private static final ClusterView THERE =
      new ClusterView(List.of(ViewNodes.of(B, "b:1", true, false)));

  private static final CatalogEntry DRAINING =
      NodeEntries.leaving(NodeEntries.joined(CatalogEntry.EMPTY, B, 0), 0);

  private final ActorTestKit kit =
      ActorTestKit.create(ManualTime.config().withFallback(ConfigFactory.load()));
  private final ManualTime time = ManualTime.get(kit.system());
  private final TestProbe<String> removed = kit.createTestProbe(String.class);
  private String partition = "seats=a\n";
  private final AtomicLong millis = new AtomicLong();
  private final AtomicInteger reads = new AtomicInteger();
  private volatile long clockIsAheadBy; // of that of the node that wrote the catalog
  private final ActorRef<RemovalStarter.Command> starter =
      kit.spawn(
          RemovalStarter.create(new SetClock(), TestCatalogs.carts(1), removed.getRef()::tell));

  private final class SetClock implements Clock {
    @Override
    public long nanos() {
      long now = 1_000_000 * millis.get();
      reads.incrementAndGet();
      return now;
    }

    @Override
    public long epochMillis() {
      return clockIsAheadBy + millis.get();
    }
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private void tell(CatalogEntry entry, ClusterView view, boolean leads) {
    TreeMap<Key, CatalogEntry> entries = new TreeMap<>();
    entries.put(ClusterCatalog.keyOfNode("b"), entry);
    entries.put(
        ClusterCatalog.keyOfNode("a"),
        NodeEntries.joined(CatalogEntry.EMPTY, new NodeId("a", 1), 0));
    entries.put(PartitionEntries.keyOf("carts", 3), CatalogEntry.parse(Bytes.utf8(partition)));
    starter.tell(new RemovalStarter.ViewChanged(view));
    starter.tell(new RemovalStarter.CatalogChanged(TestCatalogs.of(2, entries)));
    starter.tell(new RemovalStarter.LeaderChanged(leads));
  }

  private void leave() {
    tell(
        NodeEntries.left(NodeEntries.drained(DRAINING), Departures.Departure.DOWN, 0),
        ClusterView.EMPTY,
        true);
    removed.awaitAssert(() -> assertThat(reads).hasPositiveValue()); // it knows since when
  }

  private void pass(Duration duration) {
    millis.addAndGet(duration.toMillis());
    time.timePasses(duration);
  }

  @Test
  void aNodeGoesOnceNothingMoreCanMoveAway() {
    tell(DRAINING, THERE, true);
    removed.expectNoMessage();

    tell(NodeEntries.drained(DRAINING), THERE, true);
    removed.expectMessage("b");

    pass(RemovalStarter.PAUSE);
    removed.expectMessage("b"); // all others may have forgotten it
  }

  @Test
  void aNodeHandsOverItsPartitionsFirst() {
    partition = "seats=a,b\n";
    tell(NodeEntries.drained(DRAINING), THERE, true);
    removed.expectNoMessage();

    partition = "seats=a\n";
    tell(NodeEntries.drained(DRAINING), THERE, true);
    removed.awaitAssert(() -> {
      pass(RemovalStarter.PAUSE);
      return removed.expectMessage(Duration.ofMillis(100), "b");
    });
  }

  @Test
  void onlyTheNodeWithTheLatestCatalogLetsOthersGo() {
    tell(NodeEntries.drained(DRAINING), THERE, false);
    removed.expectNoMessage();
  }

  @Test
  void aNodeThatOnlyDrainsStays() {
    tell(NodeEntries.drained(NodeEntries.draining(CatalogEntry.EMPTY, 0)), THERE, true);
    removed.expectNoMessage();
  }

  /** It would come back as a node that nobody removes. */
  @ParameterizedTest
  @ValueSource(longs = {0, 3_600_000, -3_600_000})
  @Tag("long")
  void aNodeThatRestartsIsAwaited(long ahead) {
    clockIsAheadBy = ahead;
    leave();
    pass(Duration.ofSeconds(119));
    removed.expectNoMessage();

    tell(NodeEntries.joined(NodeEntries.drained(DRAINING), new NodeId("b", 2), 0), THERE, true);
    pass(RemovalStarter.PAUSE);
    removed.expectMessage("b");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3_600_000, -3_600_000})
  void aNodeThatDoesNotReturnIsRemovedWithoutIt(long ahead) {
    partition = "seats=b\n";
    clockIsAheadBy = ahead;
    leave();
    pass(Duration.ofSeconds(122));
    removed.expectMessage("b");
  }
}
