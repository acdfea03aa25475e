package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Changes;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.store.history.Causes;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {
  @Test
  void tellsWhatChangedFromARevisionOn() {
    TestShard shard = new TestShard();
    shard.apply(set("a1", "1"));
    shard.apply(set("b", "2"));
    shard.apply(set("a2", "3"));
    shard.apply(Operation.Delete.of(TestShard.key("nothing")));
    Changes all = shard.state.changes(bytes("a"), 1, 1000, ChangeDetail.VALUES);
    assertThat(TestShard.texts(all)).containsExactly("a1=1@1", "a2=3@3");
    assertThat(all.from()).isEqualTo(1);
    assertThat(all.next()).isEqualTo(5);
    assertThat(all.gap()).isFalse();
    assertThat(shard.changes("a", 2)).containsExactly("a2=3@3");
    assertThat(shard.changes("a", 3)).containsExactly("a2=3@3");
    assertThat(shard.changes("a", 4)).isEmpty();
    assertThat(shard.state.changes(bytes(""), 5, 1000, ChangeDetail.VALUES).next()).isEqualTo(5);
    assertThat(shard.state.changes(bytes(""), 99, 1000, ChangeDetail.VALUES).next()).isEqualTo(99);
  }

  @Test
  void aPieceIsBoundedAndTheNextContinuesBehindIt() {
    TestShard shard = new TestShard();
    for (int i = 1; i <= 10; i++) {
      shard.apply(
          new Operation.SetMany(List.of(set("a", "" + i), set("b", "" + i), set("c", "" + i))));
    }
    List<String> seen = new ArrayList<>();
    int pieces = 0;
    for (long from = 1; from <= 10; ) {
      Changes piece = shard.state.changes(bytes(""), from, 100, ChangeDetail.VALUES);
      assertThat(piece.from()).isEqualTo(from);
      assertThat(piece.events()).hasSize(3); // that is too much, but one revision is whole
      seen.addAll(TestShard.texts(piece));
      from = piece.next();
      pieces++;
    }
    assertThat(pieces).isEqualTo(10);
    assertThat(seen).isEqualTo(shard.changes("", 1));
  }

  @Test
  void valuesThatAreNotSentTakeNoSpaceInAPiece() {
    TestShard shard = new TestShard();
    shard.apply(set("a", "x".repeat(500)));
    shard.apply(set("b", "x".repeat(500)));
    assertThat(shard.state.changes(bytes(""), 1, 150, ChangeDetail.NOTIFICATIONS).events())
        .hasSize(2);
  }

  @Test
  void flushHidesNoOtherLossAndIsAGapForCaches() {
    History history = new History(0, 1, StoreRules.SOUND);
    for (long revision = 1; revision <= 4; revision++) {
      if (revision == 2 || revision == 3) {
        history.flushes(revision);
      }
      history.add(StoredValue.removal(bytes("a"), revision), Causes.DELETE, false, false, revision);
      history.trim();
      assertThat(hasGap(history, 1, ChangeDetail.NOTIFICATIONS)).isTrue();
      assertThat(hasGap(history, 2, ChangeDetail.NOTIFICATIONS)).isEqualTo(revision == 4);
      assertThat(hasGap(history, 2, ChangeDetail.KEYS_AND_CREATIONS)).isEqualTo(revision >= 2);
    }
  }

  private static boolean hasGap(History history, long from, ChangeDetail detail) {
    return history.read(0, bytes(""), from, 4, 1000, null, detail).gap();
  }

  @Test
  void aPieceEndsBeforeARevisionThatDoesNotFit() {
    TestShard shard = new TestShard();
    shard.apply(set("a", "1"));
    shard.apply(new Operation.SetMany(List.of(set("b", "1"), set("c", "1"))));
    Changes first =
        shard.state.changes(bytes(""), 1, 150, ChangeDetail.VALUES); // b would, and c would not
    assertThat(TestShard.texts(first)).containsExactly("a=1@1");
    assertThat(first.next()).isEqualTo(2);
    assertThat(TestShard.texts(shard.state.changes(bytes(""), 2, 150, ChangeDetail.VALUES)))
        .containsExactly("b=1@2", "c=1@2");
  }

  @Test
  void historyUsesItsWholeSizeOnlyAfterTheFirstWatch() {
    TestShard shard = new TestShard(StoreRules.SOUND, 16 << 20);
    Operation.Set large = set("key", "v".repeat(500_000));

    for (int i = 0; i < 20; i++) {
      shard.apply(large);
    }
    assertThat(shard.state.changes(bytes("other"), 1, 1000, ChangeDetail.VALUES).from())
        .isEqualTo(13);

    for (int i = 0; i < 20; i++) {
      shard.apply(large);
    }
    assertThat(shard.state.changes(bytes("other"), 13, 1000, ChangeDetail.VALUES).gap()).isFalse();
  }

  @Test
  void historyIsBoundedAndReportsAGap() {
    TestShard shard = new TestShard(StoreRules.SOUND, 1000);
    for (int i = 1; i <= 100; i++) {
      shard.apply(set("key", "" + i));
    }
    Changes held = shard.state.changes(bytes(""), 1, 100_000, ChangeDetail.VALUES);
    assertThat(held.gap()).isTrue();
    assertThat(held.events()).hasSizeBetween(10, 15);
    assertThat(held.from()).isEqualTo(101 - held.events().size());
    assertThat(held.events().getFirst().revision().index()).isEqualTo(held.from());
    assertThat(held.next()).isEqualTo(101);
    assertThat(shard.state.changes(bytes(""), held.from(), 100_000, ChangeDetail.VALUES).gap())
        .isFalse();
  }

  @Test
  void aSmallerLimitDropsTheOldestChangesAtOnce() {
    TestShard shard = new TestShard(StoreRules.SOUND, 1_000_000);
    for (int i = 1; i <= 100; i++) {
      shard.apply(set("key", "" + i));
    }
    assertThat(shard.state.changes(bytes(""), 1, 100_000, ChangeDetail.VALUES).gap()).isFalse();

    shard.state.limitHistory(1000);

    assertThat(shard.state.changes(bytes(""), 1, 100_000, ChangeDetail.VALUES).events())
        .hasSizeBetween(10, 15);
    assertThat(shard.state.changes(bytes(""), 95, 100_000, ChangeDetail.VALUES).gap())
        .as("a watch that is nearly up to date resumes")
        .isFalse();
  }

  @Test
  void aRevisionLeavesWhole() {
    TestShard shard = new TestShard(StoreRules.SOUND, 150);
    shard.apply(new Operation.SetMany(List.of(set("a", "1"), set("b", "1"))));
    shard.apply(set("c", "1"));
    assertThat(shard.changes("", 1)).containsExactly("c=1@2");
    Changes held = shard.state.changes(bytes(""), 1, 1000, ChangeDetail.VALUES);
    assertThat(held.from()).isEqualTo(2);
    assertThat(held.gap()).isTrue();
  }

  @Test
  void withNoMemoryAtAllEverythingIsAGap() {
    TestShard shard = new TestShard(StoreRules.SOUND, 0);
    shard.apply(set("a", "1"));
    Changes held = shard.state.changes(bytes(""), 1, 1000, ChangeDetail.VALUES);
    assertThat(held).isEqualTo(new Changes(TestShard.SHARD, 2, 2, true, List.of()));
  }

  @Test
  void historyRestartsWithASnapshot() {
    TestShard shard = new TestShard();
    shard.apply(set("a", "1"));
    shard.apply(set("a", "2"));
    TestShard copy = shard.copy(StoreRules.SOUND);
    Changes held = copy.state.changes(bytes(""), 1, 1000, ChangeDetail.VALUES);
    assertThat(held).isEqualTo(new Changes(TestShard.SHARD, 3, 3, true, List.of()));
    copy.apply(set("a", "3"));
    assertThat(copy.changes("", 3)).containsExactly("a=3@3");
  }
}
