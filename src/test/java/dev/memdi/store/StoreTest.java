package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Quota;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.LoggedCommand.Expire;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.store.capacity.KeyspaceUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class StoreTest {
  private static final Operation.Read GET_A = new Operation.Get(key("a"));
  private static final Operation.Read GET_B = new Operation.Get(key("b"));

  private final TestStore store = new TestStore();

  @Test
  void answersEachRequesterOnceForAllThatIsAppliedTogether() {
    TestInbox<Answers> other = TestInbox.create("other");
    Burst a = TestShard.burst(1, 1, 1, set("a", "1"), set("b", "1"));
    Burst b = TestShard.burst(2, 1, 8, set("a", "2"));
    Burst c = TestShard.burst(1, 1, 3, set("a", "3"));
    CommittedEntry first =
        store.entry(0, List.of(a, b), List.of(store.edge.getRef(), other.getRef()));
    CommittedEntry second = store.entry(0, List.of(c), List.of(store.edge.getRef()));
    store.tell(new Store.Apply(List.of(first, second)));

    Assurance quorum = new Assurance.Acknowledged(Ack.QUORUM);
    store.edge.expectMessage(
        new Answers(
            TestShard.SHARD,
            List.of(
                new Answers.Answer(1, written(1, true, quorum)),
                new Answers.Answer(2, written(2, true, quorum)),
                new Answers.Answer(3, written(4, false, quorum)))));
    assertThat(store.edge.hasMessages()).isFalse();
    other.expectMessage(
        new Answers(TestShard.SHARD, List.of(new Answers.Answer(8, written(3, false, quorum)))));
    assertThat(store.heard).containsExactly("applied 1 to 4");
  }

  @Test
  void readGetsNoAnswerWhileItsDeliveryIgnoresIt() {
    AnswerDelivery delivery =
        new AnswerDelivery() {
          @Override
          public <T> void deliver(ActorRef<T> to, T message, int sizeEstimate) {
            to.tell(message);
          }

          @Override
          public boolean ignores(ActorRef<?> requester, long sequence, long allowance) {
            return allowance > 1 << 20;
          }
        };
    TestStore leader =
        new TestStore(
                StoreRules.SOUND,
                StoreBounds.DEFAULT,
                Optional.empty(),
                KeyspaceUse.unlimited(),
                delivery)
            .lead(0);

    leader.read(Allowance.with(1, 2 << 20), GET_A, 0);
    assertThat(leader.answers()).isEmpty();
    leader.read(Allowance.with(1, 1 << 20), GET_A, 0);
    assertThat(leader.answers()).hasSize(1);
  }

  @Test
  void leaderSendsNoHugeAnswerThatAFollowerGivesToo() {
    String huge = "x".repeat(600_000);
    store.apply(0, set("a", huge));
    Step look = new Step.Look(key("a"));
    Burst small = TestShard.burst(2, 1, 1, set("b", "1"));
    Burst large =
        TestShard.burst(2, 1, 2, new Operation.Steps(List.of(), Collections.nCopies(6, look)));
    var _ = store.answers();

    for (long answeredTwice : new long[] {0b11, 0}) {
      var edge = store.edge.getRef();
      CommittedEntry plain = store.entry(0, List.of(small, large), List.of(edge, edge));
      var entry =
          new CommittedEntry(
              plain.firstIndex(), 0, plain.bursts(), plain.requesters(), 0, answeredTwice);
      store.tell(new Store.Apply(List.of(entry)));

      assertThat(store.answers())
          .hasSize(answeredTwice == 0 ? 2 : 1)
          .first()
          .isEqualTo("1 Written");
    }
  }

  /** The edge had memory for one at a time, and a follower that catches up gets all at once. */
  @Test
  void followerHandsOverHugeAnswersBeforeItBuildsMore() {
    List<List<Long>> messages = new ArrayList<>();
    Consumer<Answers> edge =
        it -> messages.add(it.answers().stream().map(Answers.Answer::sequence).toList());
    TestStore follower = new TestStore(new Store.LocalSession(2, edge, _ -> {}));
    Operation.Write large =
        new Operation.Steps(List.of(), Collections.nCopies(6, new Step.Look(key("a"))));
    List<Operation.Write> writes =
        List.of(set("a", "x".repeat(600_000)), large, large, set("b", "1"), set("b", "2"));
    List<CommittedEntry> entries = new ArrayList<>();
    for (int i = 1; i <= writes.size(); i++) {
      Burst burst = TestShard.burst(2, i, i, writes.get(i - 1));
      entries.add(new CommittedEntry(i, 0, List.of(burst), List.of()));
    }

    follower.tell(new Store.Apply(entries));

    assertThat(messages).containsExactly(List.of(1L, 2L), List.of(3L), List.of(4L, 5L));
    assertThat(follower.heard).containsExactly("applied 1 to 5");
  }

  /** On another event loop, the requester's next write may follow its answer at once. */
  @Test
  void quotaCountsAWriteBeforeItsAnswerGoesOut() {
    KeyspaceUse use = new KeyspaceUse(TestShard.SHARD, 1, new Quota(0, 1, 0));
    List<Boolean> fullAtAnswers = new ArrayList<>();
    AnswerDelivery delivery =
        new AnswerDelivery() {
          @Override
          public <T> void deliver(ActorRef<T> to, T message, int sizeEstimate) {
            fullAtAnswers.add(use.isFull());
          }
        };
    TestStore limited =
        new TestStore(StoreRules.SOUND, StoreBounds.DEFAULT, Optional.empty(), use, delivery);

    limited.apply(0, set("a", "1"));
    limited.apply(0, Operation.Delete.of(key("a")));

    assertThat(fullAtAnswers).containsExactly(true, false);
  }

  @Test
  void onAFollowerNobodyWaits() {
    Burst a = TestShard.burst(1, 1, 1, set("a", "1"));
    store.tell(
        new Store.Apply(
            List.of(
                CommittedEntry.of(1, 0, List.of(a)),
                CommittedEntry.empty(2, 0),
                new CommittedEntry(3, 0, List.of(a), List.of(Optional.empty())))));
    assertThat(store.publishedTable.appliedIndex()).isEqualTo(3);
  }

  @Test
  void skipsWhatItHasAndFailsOnAGap() {
    CommittedEntry one = CommittedEntry.empty(1, 0);
    store.tell(new Store.Apply(List.of(one)));
    store.tell(new Store.Apply(List.of(one)));
    assertThat(store.heard).containsExactly("applied 1 to 1");
    assertThatThrownBy(() -> store.tell(new Store.Apply(List.of(CommittedEntry.empty(3, 0)))))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void linearizableReadsAreAnsweredInOneMessage() {
    store.lead(0).apply(0, set("a", "1"));
    store.answers();
    List<NumberedRead> reads = List.of(new NumberedRead(7, GET_A), new NumberedRead(8, GET_B));
    store.tell(new Store.Read(store.edge.getRef(), reads, 0, 0));
    Assurance linearizable = new Assurance.Linearizable();
    Result found = new Result.Found(bytes("1"), new Revision(1), Optional.empty());
    store.edge.expectMessage(
        new Answers(
            TestShard.SHARD,
            List.of(
                new Answers.Answer(7, new Outcome.Done(found, linearizable)),
                new Answers.Answer(8, new Outcome.Done(new Result.Missing(), linearizable)))));
  }

  @Test
  void manyLargeAnswersAreSeveralMessages() {
    int half = StoreBounds.DEFAULT.pieceBytes() / 2;
    store.lead(0).apply(0, Operation.Set.of(key("a"), Bytes.wrap(new byte[half])));
    store.answers();
    List<NumberedRead> reads =
        List.of(
            new NumberedRead(1, GET_A),
            new NumberedRead(2, GET_B),
            new NumberedRead(3, GET_A),
            new NumberedRead(4, GET_A));
    store.tell(new Store.Read(store.edge.getRef(), reads, 0, 0));
    assertThat(store.edge.getAllReceived())
        .extracting(answers -> answers.answers().stream().map(Answers.Answer::sequence).toList())
        .containsExactly(List.of(1L, 2L), List.of(3L), List.of(4L));
  }

  @Test
  void aPageEndsEarlyAndManyValuesAreRefusedWhereTheyAreTooMuchForOneAnswer() {
    TestStore narrow =
        new TestStore(StoreRules.SOUND, StoreBounds.DEFAULT.withAnswerLimit(() -> 100));
    narrow.lead(0);
    for (String key : List.of("a", "b", "c")) {
      narrow.apply(0, set(key, "x".repeat(40)));
    }
    narrow.answers();
    narrow.read(1, new Operation.Scan(bytes(""), Optional.empty(), 10), 0);
    Outcome.Done page = (Outcome.Done) narrow.edge.receiveMessage().answers().getFirst().outcome();
    assertThat(((Result.Page) page.result()).entries()).hasSize(1);
    assertThat(((Result.Page) page.result()).more()).isTrue();

    narrow.read(2, new Operation.GetMany(List.of(key("a"), key("b"))), 0);
    narrow.readLocal(3, new Operation.GetMany(List.of(key("a"), key("b"))), 0, Duration.ZERO);
    narrow.read(4, new Operation.GetMany(List.of(key("a"))), 0);
    assertThat(narrow.answers()).containsExactly("2 TooLarge", "3 TooLarge", "4 Many");
  }

  @Test
  void readsWaitForStamp() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean readsWaitForStamp() {
            return false;
          }
        };
    TestStore hasty = new TestStore(bent, StoreBounds.DEFAULT);
    for (TestStore one : List.of(store, hasty)) {
      one.lead(1000).apply(1000, set("a", "1", 50));
      one.apply(1000, set("b", "2"));
      one.answers();
      List<NumberedRead> reads = List.of(new NumberedRead(8, GET_A), new NumberedRead(9, GET_B));
      one.tell(new Store.Read(one.edge.getRef(), reads, 1050, 0));
    }
    assertThat(store.answers()).containsExactly("9 2");
    assertThat(store.proposed).containsExactly(new Expire(1050));
    assertThat(store.keys()).isEqualTo(2);

    store.commitProposals(1050);
    assertThat(store.answers()).containsExactly("8 Missing");
    assertThat(store.keys()).isEqualTo(1);

    // Absent before the log says so: a leader with a slower clock would bring it back.
    assertThat(hasty.answers()).containsExactly("8 Missing", "9 2");
  }

  @Test
  void readsWaitForOneProposalTogether() {
    store.lead(1000).apply(1000, set("a", "1", 50));
    store.apply(1000, set("b", "1", 50));
    store.answers();
    store.read(1, GET_A, 1050);
    store.read(2, GET_B, 1050);
    store.read(3, new Operation.Count(bytes("")), 1050);
    assertThat(store.proposed).containsExactly(new Expire(1050));
    store.pass(40);
    store.read(4, new Operation.Get(key("c")), 1050); // one that need not wait
    assertThat(store.proposed).hasSize(1);
    store.commitProposals(1050);
    assertThat(store.answers()).containsExactly("4 Missing", "1 Missing", "2 Missing", "3 Counted");
  }

  @Test
  void aReadThatIsLaterThanWhatIsProposedProposesMore() {
    store.lead(1000).apply(1000, set("a", "1", 50));
    store.apply(1000, set("b", "1", 60));
    store.answers();
    store.read(1, GET_A, 1050);
    store.read(2, GET_B, 1060);
    assertThat(store.proposed).containsExactly(new Expire(1050), new Expire(1060));
    store.commitProposals(1060);
    assertThat(store.answers()).containsExactly("1 Missing", "2 Missing");
  }

  @Test
  void proposalsInFlightAreFewAndThoseThatAreLostAreRetried() {
    store.lead(1000).apply(1000, set("a", "1", 50));
    store.answers();
    for (int i = 0; i < 10; i++) {
      store.read(i, GET_A, 1050 + i);
    }
    assertThat(store.proposed).hasSize(4);
    store.pass(1100);
    assertThat(store.proposed).hasSize(5).last().isEqualTo(new Expire(2000));
    assertThat(store.answers()).isEmpty();
    store.commitProposals(2100);
    assertThat(store.answers()).hasSize(10).first().isEqualTo("0 Missing");
  }

  @Test
  void aWriteThatComesFirstEndsTheWaitToo() {
    store.lead(1000).apply(1000, set("a", "1", 50));
    store.answers();
    store.read(5, GET_A, 1050);
    store.apply(1051, set("a", "2"));
    assertThat(store.answers()).containsExactly("2 Written", "5 2");
  }

  @Test
  void dropsReadsWithLeadership() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean dropsReadsWithLeadership() {
            return false;
          }
        };
    TestStore clinging = new TestStore(bent, StoreBounds.DEFAULT);
    for (TestStore one : List.of(store, clinging)) {
      one.lead(1000).apply(1000, set("a", "1", 50));
      one.answers();
      one.read(5, GET_A, 1050);
      one.tell(new Store.Follow());
      one.commitProposals(1050);
    }
    assertThat(store.answers()).isEmpty();
    assertThat(clinging.answers()).containsExactly("5 Missing");
    assertThat(store.timers()).isZero();
  }

  @Test
  void pollsSeeEarlierChanges() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean pollsSeeEarlierChanges() {
            return false;
          }
        };
    TestStore blind = new TestStore(bent, StoreBounds.DEFAULT);
    for (TestStore one : List.of(store, blind)) {
      one.apply(1000, set("a", "1", 50));
      one.tell(new Store.AwaitKeys(Map.of(Key.utf8("a"), 1L), one.watcher.getRef()));
    }
    assertThat(store.watcher.getAllReceived()).hasSize(1);
    assertThat(blind.watcher.getAllReceived()).isEmpty();
  }

  @Test
  void aReadThatWouldWaitIsDroppedWhereNobodyLeads() {
    store.apply(1000, set("a", "1", 50));
    store.answers();
    store.read(5, GET_A, 1050);
    assertThat(store.answers()).isEmpty();
    assertThat(store.proposed).isEmpty();
  }

  @Test
  void storeThatStartsDuringALoanKeepsTheUsualResultsAfterIt() {
    long[] memory = {8 << 20};
    TestStore late =
        new TestStore(StoreRules.SOUND, StoreBounds.DEFAULT.withCommandMemory(() -> memory[0]));
    memory[0] = 1 << 30;
    late.apply(0, new Operation.Append(key("k"), Bytes.wrap(new byte[5 << 20])));
    for (long edge : List.of(2L, 3L, 2L)) {
      Burst append = TestShard.burst(edge, 1, 1, new Operation.Append(key("k"), Bytes.EMPTY));
      late.tell(
          new Store.Apply(List.of(late.entry(0, List.of(append), List.of(late.edge.getRef())))));
    }

    assertThat(late.answers()).hasSize(4).doesNotContain("1 unknown");
  }

  @Test
  void tooManyWaitingReadsAreRefused() {
    StoreBounds one =
        new StoreBounds(0, 1, 1, 1, () -> 1, () -> 1, 1, Duration.ofSeconds(1), 1, 20_000);
    TestStore narrow = new TestStore(StoreRules.SOUND, one);
    narrow.lead(1000).apply(1000, set("a", "1", 50));
    narrow.answers();
    narrow.read(1, GET_A, 1050);
    narrow.read(2, GET_A, 1050);
    assertThat(narrow.answers()).containsExactly("2 Busy");
  }

  @Test
  void localReadsAreAnsweredAsThingsStandWithTheirStaleness() {
    store.apply(1000, set("a", "1", 50));
    store.answers();
    store.readLocal(1, GET_A, 1049, Duration.ofMillis(20));
    Assurance stale = new Assurance.Stale(Duration.ofMillis(20));
    Result found = new Result.Found(bytes("1"), new Revision(1), Optional.of(Duration.ofMillis(1)));
    store.edge.expectMessage(
        new Answers(
            TestShard.SHARD, List.of(new Answers.Answer(1, new Outcome.Done(found, stale)))));
    store.readLocal(2, GET_A, 1050, Duration.ofMillis(20));
    assertThat(store.answers()).containsExactly("2 Missing");
    assertThat(store.proposed).isEmpty();
  }

  @Test
  void shardTime() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public long shardTime(long clockMillis, long offsetMillis) {
            return clockMillis;
          }
        };
    TestStore forgetful = new TestStore(bent, StoreBounds.DEFAULT);
    for (TestStore one : List.of(store, forgetful)) {
      one.lead(1000).apply(1000, set("a", "1", 50));
      one.pass(50);
    }
    assertThat(store.proposed).containsExactly(new Expire(1050));
    assertThat(forgetful.proposed).isEmpty();
  }

  @Test
  void theLeaderRemovesWhatIsDueWithoutBeingAsked() {
    store.lead(1000).apply(1000, set("a", "1", 500));
    store.apply(1000, set("b", "1", 50));
    store.pass(49);
    assertThat(store.proposed).isEmpty();
    store.pass(1);
    assertThat(store.proposed).containsExactly(new Expire(1050));
    store.pass(100);
    assertThat(store.proposed).hasSize(1); // it is on its way
    store.commitProposals(1150);
    store.pass(350);
    assertThat(store.proposed).containsExactly(new Expire(1050), new Expire(1500));
    store.commitProposals(1500);
    assertThat(store.keys()).isZero();
    assertThat(store.timers()).isZero();
  }

  @Test
  void keysDueAtTheStartOfLeadershipAreRemovedSoon() {
    store.apply(1000, set("a", "1", 50));
    store.pass(10_000);
    assertThat(store.proposed).isEmpty();
    store.lead(2000).pass(10);
    assertThat(store.proposed).containsExactly(new Expire(2010));
  }

  @Test
  void timerRemovesExpiredKeysTenTimesASecond() {
    store.lead(1000);
    for (int i = 0; i < 150; i++) {
      store.apply(1000, set("key " + i, "1", 100 + i));
    }
    for (int i = 1; i <= 300; i++) {
      store.pass(1);
      store.commitProposals(1000 + i);
    }
    assertThat(store.proposed)
        .containsExactly(new Expire(1100), new Expire(1200), new Expire(1300));
    assertThat(store.keys()).isZero();
  }

  @Test
  void readOfAnExpiredKeyDoesNotWaitForTheInterval() {
    store.lead(1000).apply(1000, set("b", "1", 50));
    store.apply(1000, set("a", "1", 51));
    store.pass(51);
    store.commitProposals(1050);
    store.answers();
    store.read(8, GET_A, 1051);
    assertThat(store.proposed).containsExactly(new Expire(1050), new Expire(1051));
    store.commitProposals(1051);
    assertThat(store.answers()).containsExactly("8 Missing");
  }

  @Test
  void backlogOfExpiredKeysDoesNotWaitForTheInterval() {
    store.lead(1000);
    for (int i = 0; i <= WriteExecutor.MAX_EXPIRED_AT_ONCE; i++) {
      store.apply(1000, set("key " + i, "1", 50));
    }
    store.pass(50);
    store.commitProposals(1050);
    store.pass(10);
    assertThat(store.proposed).containsExactly(new Expire(1050), new Expire(1060));
  }

  @Test
  void nextExpiryRemovesTheRemainingKeys() {
    store.lead(1000);
    for (int i = 0; i < 10_000; i++) {
      store.apply(1000, set("key " + i, "1", 50));
    }
    store.pass(50);
    for (int i = 0; i < 3; i++) {
      assertThat(store.keys()).isPositive();
      store.commitProposals(1050 + 10 * i);
      store.pass(10);
    }
    assertThat(store.keys()).isZero();
  }

  @Test
  void aDeadlineInAFarFutureIsNoTroubleForTheScheduler() {
    store.lead(1000).apply(1000, set("a", "1", Long.MAX_VALUE / 2));
    store.pass(10_000_000);
    assertThat(store.timers()).isEqualTo(1);
    assertThat(store.proposed).isEmpty();
  }

  @Test
  void snapshotGoesFromStoreToStore() {
    store.apply(1000, set("a", "1", 50));
    store.apply(1000, set("b", "2"));
    ShardSnapshot snapshot = store.<ShardSnapshot>ask(replyTo -> new Store.Capture(replyTo, true));
    assertThat(snapshot.index()).isEqualTo(2);
    store.apply(1000, set("b", "3"));

    TestStore other = new TestStore();
    other.watch("", 1);
    other.lead(1040).tell(new Store.Install(TestShard.travelled(snapshot)));
    other.tell(new Store.Install(snapshot));
    assertThat(other.heard).containsExactly("installed 2");
    other.readLocal(1, GET_B, 1000, Duration.ZERO);
    assertThat(other.answers()).containsExactly("1 2");
    assertThat(other.watcher.receiveMessage().gap()).isTrue();
    other.pass(10);
    assertThat(other.proposed).containsExactly(new Expire(1050));
  }

  private static Outcome written(long revision, boolean created, Assurance assurance) {
    return new Outcome.Done(new Result.Written(new Revision(revision), created), assurance);
  }
}
