package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.raft.AppliedReplicas;
import dev.memdi.raft.DirectReads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoubleReadTest {
  private static final Key OF_FIRST = Key.utf8("b");
  private static final Key OF_SECOND = Key.utf8("a");
  private static final List<Key> KEYS = List.of(OF_SECOND, OF_FIRST, OF_SECOND);
  private static final Outcome UNCHANGED = done(new Result.Counted(99));
  private static final Outcome CHANGED =
      new Outcome.Refused(new Refusal.ConditionFailed(OF_FIRST, new Revision(99)));

  private record Sent(int shard, Operation operation, Consumer<Outcome> whenDone) {}

  private record Stopped(long nanos, long epochMillis) implements Clock {}

  private final Queue<Sent> sent = new ArrayDeque<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final List<DirectReads> replicas =
      List.of(new DirectReads(new Stopped(0, 0)), new DirectReads(new Stopped(0, 0)));

  private final AtomicLongArray reported = new AtomicLongArray(2);

  private void start(Consistency consistency) {
    var read =
        new Operation.ReadEach(KEYS.stream().<Operation.Read>map(Operation.Get::new).toList());
    new DoubleRead(
            new ExecRouting(
                2, (shard, it) -> sent.add(new Sent(shard, it.operation(), it.whenDone()))),
            replicas,
            reported,
            new Submission(
                new Request(read, Ack.QUORUM, consistency, Duration.ofSeconds(1)), outcomes::add))
        .start();
  }

  private static Outcome done(Result result) {
    return new Outcome.Done(result, new Assurance.Linearizable());
  }

  private static Result found(Key key, long revision) {
    return new Result.Found(key.bytes(), new Revision(revision), Optional.empty());
  }

  private static Outcome allAt(long revision) {
    return done(new Result.Many(KEYS.stream().map(key -> found(key, revision)).toList()));
  }

  private void answerFirstRound(long revision) {
    for (int left = 2; left > 0; left--) {
      assertThat(sent).as("no second read before all first ones are done").hasSize(left);
      Sent one = sent.remove();
      List<Result> results = new ArrayList<>();
      for (Operation.Read read : ((Operation.ReadEach) one.operation).reads()) {
        results.add(
            read instanceof Operation.Get(Key key)
                ? found(key, revision)
                : new Result.Counted(revision + one.shard));
      }
      one.whenDone.accept(done(new Result.Many(results)));
    }
  }

  private void answerSecondRound(long revision, Outcome ofFirstShard) {
    for (Sent one : List.of(sent.remove(), sent.remove())) {
      assertThat(((Operation.UnchangedSince) one.operation).since().index())
          .isEqualTo(revision + one.shard);
      assertThat(outcomes).isEmpty();
      one.whenDone.accept(one.shard == 0 ? ofFirstShard : UNCHANGED);
    }
  }

  @Test
  void aChangeCausesAnotherTry() {
    start(Consistency.LINEARIZABLE);
    answerFirstRound(10);
    answerSecondRound(10, CHANGED);
    answerFirstRound(20);
    answerSecondRound(20, UNCHANGED);
    assertThat(outcomes).containsExactly(allAt(20));
    assertThat(sent).isEmpty();
  }

  @Test
  void doubtCountsAsAChangeAndTheCoordinatorEndsIt() {
    start(Consistency.LINEARIZABLE);
    for (long revision : List.of(10L, 20L)) {
      answerFirstRound(revision);
      answerSecondRound(revision, done(new Result.Counted(0)));
    }
    assertThat(sent.element().operation).isInstanceOf(Operation.Exec.class);
    sent.remove().whenDone.accept(allAt(30));
    assertThat(outcomes).containsExactly(allAt(30));
  }

  @Test
  void aShardThatDoesNotConfirmRefusesTheRead() {
    Outcome silent = new Outcome.Refused(new Refusal.Unavailable("no answer"));
    start(Consistency.LINEARIZABLE);
    answerFirstRound(10);
    answerSecondRound(10, silent);
    assertThat(outcomes).containsExactly(silent);
  }

  @ParameterizedTest
  @CsvSource({"10, 10, 0", "10, 11, 0", "9, 11, 2", "10, 9, 2", "10, 12, 2"})
  void valuesThatThisNodeHadAppliedNeedNoSecondRound(long first, long second, int asked) {
    AppliedReplicas.apply(replicas.get(0), first);
    AppliedReplicas.apply(replicas.get(1), second);
    start(Consistency.LINEARIZABLE);
    answerFirstRound(10);
    assertThat(sent).hasSize(asked);
    assertThat(outcomes).isEqualTo(asked == 0 ? List.of(allAt(10)) : List.of());
  }

  @Test
  void valuesThatAreAppliedDuringTheReadNeedASecondRound() {
    start(Consistency.LINEARIZABLE);
    replicas.forEach(replica -> AppliedReplicas.apply(replica, 10));
    answerFirstRound(10);
    assertThat(sent).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"11, 0", "10, 2"})
  void anAbsentKeyMayHaveBeenRemovedByAnyLaterEntry(long applied, int asked) {
    replicas.forEach(replica -> AppliedReplicas.apply(replica, applied));
    start(Consistency.LINEARIZABLE);
    for (Sent one : List.of(sent.remove(), sent.remove())) {
      int keys = ((Operation.ReadEach) one.operation).reads().size() - 1;
      List<Result> results = new ArrayList<>(Collections.nCopies(keys, new Result.Missing()));
      results.add(new Result.Counted(11));
      one.whenDone.accept(done(new Result.Many(results)));
    }
    assertThat(sent).hasSize(asked);
  }

  @ParameterizedTest
  @CsvSource({"10, 0", "11, 2", "5, 2"}) // unchanged, written since, and after an accepted loss
  void valuesThatAnEarlierReadCoversNeedNoSecondRoundWithoutAReplica(long revision, int asked) {
    start(Consistency.LINEARIZABLE);
    answerFirstRound(10);
    answerSecondRound(10, UNCHANGED);

    start(Consistency.LINEARIZABLE);
    answerFirstRound(revision);

    assertThat(sent).hasSize(asked);
    assertThat(outcomes).hasSize(asked == 0 ? 2 : 1);
  }

  @Test
  void aReadThatEndsDuringAnotherDoesNotCoverIt() {
    start(Consistency.LINEARIZABLE);
    List<Sent> slow = List.of(sent.remove(), sent.remove());
    start(Consistency.LINEARIZABLE);
    answerFirstRound(10);
    answerSecondRound(10, UNCHANGED);

    sent.addAll(slow);
    answerFirstRound(10);

    assertThat(sent).hasSize(2);
  }

  @Test
  void aLocalReadHasOneRound() {
    start(Consistency.LOCAL);
    answerFirstRound(10);
    assertThat(outcomes).containsExactly(allAt(10));
    assertThat(sent).isEmpty();
  }
}
