package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ChangeDetail;
import java.util.List;
import org.junit.jupiter.api.Test;

class SkippedIndicesTest {
  private final TestShard shard = new TestShard();

  @Test
  void onlyPositionAmongSkippedIndicesGetsGap() {
    shard.apply(set("a", "old"));
    shard.skipTo(100);
    shard.apply(set("a", "new"));

    assertThat(TestShard.texts(changes(1))).containsExactly("a=old@1", "a=new@101");
    for (long position = 1; position <= 102; position++) {
      boolean skipped = position > 2 && position <= 100;
      assertThat(changes(position).gap()).as("at %d", position).isEqualTo(skipped);
      assertThat(changes(position).from()).isEqualTo(skipped ? 101 : position);
    }
  }

  @Test
  void forgottenSkipTakesTheChangesBeforeItAlong() {
    shard.apply(set("a", "old"));
    shard.skipTo(100);
    shard.apply(set("a", "new"));
    for (int term = 2; term <= History.MAX_SKIPS + 1; term++) {
      shard.skipTo(term * 100L);
    }
    assertThat(changes(1).gap()).isTrue();
    assertThat(changes(50).gap()).isTrue();
    assertThat(TestShard.texts(changes(1))).containsExactly("a=new@101");
    assertThat(changes(101).gap()).isFalse();
  }

  @Test
  void presentIsNotReportedBeforeTheFirstEntry() {
    TestStore store = new TestStore();
    store.watch("a", 0);
    assertThat(store.watcher.hasMessages()).isFalse();
    store.tell(new Store.Apply(List.of(CommittedEntry.skip(1, 100, 0))));
    assertThat(store.watcher.receiveMessage().next()).isEqualTo(101);
  }

  @Test
  void collectionsStayApartWhenTheirRevisionsEndInTheSameBits() {
    add("early");
    shard.skipTo(1L << 44);
    add("late");

    for (String name : List.of("early", "late")) {
      var size = new Operation.Elements(key(name), CollectionType.HASH, new ElementQuery.Size());
      assertThat(shard.state.read(size, 0)).isEqualTo(new Result.Counted(1));
    }
  }

  private void add(String name) {
    var put = new ElementEdit.Put(List.of(new Element(bytes(name), bytes("1"))), true);
    shard.apply(
        new Operation.Steps(
            List.of(), List.of(new Step.Alter(key(name), CollectionType.HASH, put))));
  }

  private Changes changes(long from) {
    return shard.state.changes(Bytes.EMPTY, from, 1000, ChangeDetail.VALUES);
  }
}
