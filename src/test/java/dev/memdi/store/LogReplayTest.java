package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.node.parts.SystemClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Real stores on real threads, that get long logs. */
class LogReplayTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int ENTRIES = 5000;

  private final PublishedTable table = new PublishedTable();
  private final TestProbe<Answers> edge = KIT.createTestProbe();
  private long reads;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void laterCommandsFindTheWholeLogApplied() {
    ActorRef<Store.Command> store = store(StoreRules.SOUND);

    store.tell(new Store.Apply(log(1)));
    store.tell(read());
    store.tell(new Store.Apply(log(ENTRIES + 1)));
    store.tell(read());
    store.tell(new Store.Apply(List.of(entry(2 * ENTRIES + 1))));
    store.tell(read());

    assertThat(List.of(value(), value(), value()))
        .containsExactly("" + ENTRIES, "" + 2 * ENTRIES, "" + (2 * ENTRIES + 1));
  }

  @Test
  void longLogIsReplayedAlsoAfterAShortOne() throws Exception {
    Paused rules = new Paused();
    ActorRef<Store.Command> store = store(rules);

    store.tell(new Store.Apply(List.of(CommittedEntry.empty(1, 0))));
    store.tell(new Store.Apply(log(2)));

    assertThat(rules.thread.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).contains("long-run");
    assertThat(table.isReplayingFrom(2)).isTrue();
    assertThat(table.isReplayingFrom(1)).isFalse();
    rules.proceed.complete(true);
    store.tell(read());
    assertThat(value()).isEqualTo("" + (ENTRIES + 1));
    assertThat(table.isReplayingFrom(2)).isFalse();
  }

  @Test
  void readsWaitForLongRuns() throws Exception {
    Paused bent =
        new Paused() {
          @Override
          public boolean readsWaitForLongRuns() {
            return false;
          }
        };
    ActorRef<Store.Command> store = store(bent);
    store.tell(new Store.Apply(log(1)));
    bent.thread.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

    store.tell(read());

    assertThat(value()).as("a stale value").isEqualTo("1");
    bent.proceed.complete(true);
  }

  /** Rules that stop the store after its first write, until the test lets it continue. */
  private static class Paused implements StoreRules {
    final CompletableFuture<String> thread = new CompletableFuture<>();
    final CompletableFuture<Boolean> proceed = new CompletableFuture<>();

    @Override
    public boolean keepsRefusals() {
      thread.complete(Thread.currentThread().getName());
      return proceed.join();
    }
  }

  @Test
  void storeFailsIfAnEntryIsUnreadable() {
    ActorRef<Store.Command> store = store(StoreRules.SOUND);
    List<CommittedEntry> log = log(1);
    log.add(CommittedEntry.of(ENTRIES + 1, 0, List.of(new Burst(1, Bytes.utf8("rubbish")))));

    store.tell(new Store.Apply(log));

    KIT.createTestProbe().expectTerminated(store, PATIENCE);
  }

  private ActorRef<Store.Command> store(StoreRules rules) {
    return KIT.spawn(
        Store.create(
            TestShard.SHARD,
            new SystemClock(),
            rules,
            StoreBounds.DEFAULT.withLoopWork(100),
            Optional.empty(),
            _ -> {},
            new DirectDelivery(),
            Optional.empty(),
            table,
            IndexHosts.unused(new SystemClock()),
            new StoreListener() {}));
  }

  private static List<CommittedEntry> log(int first) {
    List<CommittedEntry> log = new ArrayList<>();
    for (int index = first; index < first + ENTRIES; index++) {
      log.add(entry(index));
    }
    return log;
  }

  private static CommittedEntry entry(int index) {
    Burst burst = TestShard.burst(TestShard.EDGE, index, index, set("a", "" + index));
    return CommittedEntry.of(index, 0, List.of(burst));
  }

  private Store.Read read() {
    var get = new NumberedRead(++reads, new Operation.Get(key("a")));
    return new Store.Read(edge.getRef(), List.of(get), 0, 0);
  }

  private String value() {
    Outcome outcome = edge.receiveMessage(PATIENCE).answers().getFirst().outcome();
    return ((Result.Found) ((Outcome.Done) outcome).result()).value().utf8();
  }
}
