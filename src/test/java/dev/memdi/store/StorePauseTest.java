package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Operation;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A store with an engine has got three entries, and its delta is full after the first. */
class StorePauseTest {
  private static final String LARGE = "x".repeat(2000);

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimEngine engine = new SimEngine(random);
  private final ReplicaStores stores =
      new ReplicaStores("sim", engine, "r3", random::nextLong, FlushRules.SOUND);
  private final TestStore store = store();
  private int asked;

  @BeforeEach
  void pause() {
    store.publishedTable.limitDelta(() -> 1000, () -> asked++);
    store.tell(
        new Store.Apply(
            List.of(
                store.entry(0, set("a", LARGE)),
                store.entry(0, set("b", LARGE)),
                store.entry(0, set("a", "3")))));
  }

  @Test
  void answersAppliedEntriesAndKeepsLaterCommandsInOrder() {
    TestInbox<ShardSnapshot> exporter = TestInbox.create();
    store.read(9, new Operation.Get(key("a")), 0);
    store.tell(new Store.Capture(exporter.getRef(), true));
    store.apply(0, set("a", "4"));
    assertThat(store.answers()).containsExactly("1 Written");

    flush();
    assertThat(store.answers()).containsExactly("2 Written");
    assertThat(store.publishedTable.isReplayingFrom(3)).isTrue();

    flush();
    assertThat(store.answers()).containsExactly("3 Written", "9 3", "4 Written");
    assertThat(exporter.receiveMessage().index()).isEqualTo(3);
    assertThat(store.publishedTable.isReplayingFrom(3)).isFalse();
  }

  @Test
  void asksForAFlushUntilThePauseEnds() {
    assertThat(asked).isOne();
    store.pass(2000);
    assertThat(asked).isEqualTo(3);

    flush();
    flush();
    asked = 0;
    store.pass(2000);

    assertThat(asked).isZero();
  }

  @Test
  void releasesSnapshotsAtOnce() {
    store.tell(new Store.Release(capture(store)));

    assertThat(engine.openViews()).isZero();
  }

  @Test
  void snapshotOfTheLeaderEndsThePause() {
    TestStore leader = store();
    for (int i = 1; i <= 5; i++) {
      leader.apply(0, set("a", "" + i));
    }
    store.read(9, new Operation.Get(key("a")), 0);

    store.tell(new Store.Install(capture(leader)));

    assertThat(store.answers()).containsExactly("1 Written", "9 5");
  }

  @Test
  void failsAtOnceAfterDamage() {
    var damage = EngineException.damage("wrong checksum", null);

    assertThatThrownBy(() -> store.tell(new Store.Damaged(damage))).isSameAs(damage);
  }

  private void flush() {
    Delta delta = capture(store).delta().orElseThrow();
    delta.flush();
    store.tell(new Store.Flushed(delta, () -> {}));
  }

  private static ShardSnapshot capture(TestStore of) {
    return of.<ShardSnapshot>ask(replyTo -> new Store.Capture(replyTo, false));
  }

  private TestStore store() {
    return new TestStore(StoreRules.SOUND, StoreBounds.DEFAULT, Optional.of(stores));
  }
}
