package dev.memdi.routing.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.routing.PlainRouter;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A command is a letter and its shard: s for a set, i for an increment, g for a get, f for OBJECT
 * FREQ.
 */
class PipelineRoundsTest {
  private static final Outcome SILENT = new Outcome.Refused(new Refusal.Unavailable("silent"));
  private static final Outcome UNKNOWN = new Outcome.Unknown("no answer");

  private final PipelineOrder order = new PipelineOrder();
  private final Shards shards = new Shards();
  private final List<String> sent = new ArrayList<>();
  private final List<Ack> acks = new ArrayList<>();
  private Ack ack = Ack.QUORUM;
  private boolean needsRevisions;
  private int failing = -1; // a shard
  private Outcome failure = SILENT;

  private final class Shards extends PlainRouter {
    @Override
    public int shards() {
      return 4;
    }

    @Override
    public int shardOf(Key key) {
      return key.bytes().at(1) - '0';
    }

    @Override
    public void submit(Submission submission) {
      Request request = submission.request();
      if (submission.shard() != Submission.ANY_SHARD) {
        answer("", submission.shard() == failing, request, submission.whenDone());
        return;
      }
      boolean blind = submission.control() instanceof ControlRequest.BlindSets;
      boolean reads = request.operation() instanceof Operation.Read;
      List<Key> keys = request.operation().keys();
      answer(
          reads ? "reads " : blind ? "blind " : "exec ",
          (!reads && failing == 0) || keys.stream().anyMatch(key -> shardOf(key) == failing),
          request,
          submission.whenDone());
    }

    private void answer(String kind, boolean fails, Request request, Consumer<Outcome> whenDone) {
      List<String> keys =
          request.operation().keys().stream().map(key -> key.bytes().utf8()).toList();
      if (!keys.isEmpty()) {
        sent.add(kind + String.join(" ", keys));
        acks.add(request.ack());
      }
      Result all = new Result.Many(Collections.nCopies(keys.size(), new Result.Missing()));
      whenDone.accept(fails ? failure : new Outcome.Done(all, new Assurance.Linearizable()));
    }
  }

  /** Returns + for each command that is done, - if it is refused, and ? if that is unknown. */
  private String run(String commands) {
    sent.clear();
    var options =
        new CommandBatch.Options(
            ack,
            Consistency.LINEARIZABLE,
            _ -> false,
            Duration.ofSeconds(1),
            () -> false,
            needsRevisions);
    CommandBatch batch = order.batch(shards, options);
    String[] names = commands.split(" ");
    for (String name : names) {
      Key key = Key.utf8(name);
      batch.add(
          List.of(
              switch (name.charAt(0)) {
                case 's' -> new Step.Make(Operation.Set.of(key, Bytes.EMPTY));
                case 'i' -> new Step.Make(new Operation.Increment(key, 1));
                case 'f' ->
                    CommandSteps.step(
                        List.of(Bytes.utf8("object"), Bytes.utf8("freq"), key.bytes()),
                        0,
                        0,
                        0,
                        ClusterView.Node.LATEST);
                default -> new Step.Look(key);
              }));
    }
    List<String> ends = new ArrayList<>();
    BatchExecution execution = batch.inParts();
    execution.start(() -> ends.add(execution.isPaused() ? "pause" : "end"));
    assertThat(ends).containsExactly("end");
    return IntStream.range(0, names.length)
        .mapToObj(command ->
            switch (batch.answers(command).outcome(0)) {
              case Outcome.Done _ -> "+";
              case Outcome.Refused _ -> "-";
              case Outcome.Unknown _ -> "?";
            })
        .collect(Collectors.joining());
  }

  @Test
  void shortPipelineGoesShardByShardWithAdjacentReadsTogether() {
    assertThat(run("g1 s1 g1 s2 g3 g0 g3 i1")).isEqualTo("++++++++");
    assertThat(sent).containsExactly("g1 s1 g1", "s2", "reads g3 g0 g3", "i1");
  }

  @Test
  void longPipelineIsOneRequestWithoutTheReadsAroundIt() {
    assertThat(run("g0 s1 s2 g1 s3 i1 g2")).isEqualTo("+++++++");
    assertThat(sent).containsExactly("g0", "exec s1 s2 g1 s3 i1", "g2");
  }

  @Test
  void useOfAKeyIsReadAloneSinceNoWriteCanReportIt() {
    run("s1 f1 g2 s2 s3 s1 s2 f2");
    assertThat(sent).containsExactly("s1", "f1", "exec g2 s2 s3 s1 s2", "f2");
  }

  @Test
  void plainSetsAreBlind() {
    run("s1 s2 s3 s1");
    assertThat(sent).containsExactly("blind s1 s2 s3 s1");
  }

  @Test
  void clientThatNeedsRevisionsGoesShardByShard() {
    needsRevisions = true;
    run("s1 s2 s3 s1");
    assertThat(sent).containsExactly("s1", "s2", "s3", "s1");
  }

  @Test
  void onlyTheLastRoundIsAcknowledgedByTheLeaderAlone() {
    ack = Ack.LEADER;
    run("s1 s2");
    assertThat(acks).containsExactly(Ack.QUORUM, Ack.LEADER);
  }

  @Test
  void scriptOfAnUnorderedBatchWaitsForTheCommitOfEarlierSets() {
    var options =
        new CommandBatch.Options(
            Ack.LEADER, Consistency.LINEARIZABLE, _ -> false, Duration.ofSeconds(1));
    CommandBatch batch = new CommandBatch(shards, options);
    Key key = Key.utf8("s1");
    batch.add(List.of(new Step.Make(Operation.Set.of(key, Bytes.EMPTY))));
    batch.addForCoordinator(List.of(new Step.Script(List.of(), List.of(key), 0, 0, 0)));

    batch.submit(() -> {});

    assertThat(acks).containsExactly(Ack.QUORUM, Ack.LEADER);
  }

  @Test
  void silentShardFailsOnlyItsOwnCommandsAndCostsOneTimeout() {
    failing = 2;
    assertThat(run("s1 s2 s3 g2 s2 s1")).isEqualTo("+-+--+");
    assertThat(sent).containsExactly("exec s1 s2 s3 g2 s2 s1", "s1", "s3", "s1");
    assertThat(run("g1 g2 g3")).isEqualTo("+-+");
  }

  @Test
  void connectionAvoidsAFailedCoordinatorUntilItAnswers() {
    failing = 0;
    assertThat(run("s1 s2 s3 s1")).isEqualTo("++++");
    assertThat(run("s1 s2 s3 s1")).isEqualTo("++++");
    assertThat(sent).containsExactly("s1", "s2", "s3", "s1");
    failing = -1;
    run("s1 s2 s3 s1");
    assertThat(sent).containsExactly("blind s1 s2 s3 s1");
  }

  @Test
  void nothingOvertakesAWriteWithAnUnknownOutcome() {
    failing = 2;
    failure = UNKNOWN;
    assertThat(run("s1 s2 g2 s3 g1")).isEqualTo("+?---");
    assertThat(sent).containsExactly("s1", "s2 g2");
  }

  @Test
  void readSurvivesTheRefusalOfAWriteInItsShard() {
    failing = 1;
    failure = new Outcome.Refused(Refusal.Busy.RATE);
    run("s1 g1");
    assertThat(sent).containsExactly("s1 g1", "s1", "g1");
  }
}
