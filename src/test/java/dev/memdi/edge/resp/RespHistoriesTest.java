package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.linearizability.CheckerRules;
import dev.memdi.linearizability.ClientHistory;
import dev.memdi.linearizability.Linearizability;
import dev.memdi.linearizability.Verdict;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What clients of the Redis protocol see of pipelines and transactions is linearizable. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@SharesClusters
class RespHistoriesTest {
  private static final int PROGRESS = 400;
  private static final int SHARDS = 4;

  @Test
  void pipelinesAndTransactionsAreLinearizableThoughLeadersDie() throws Exception {
    Random random = new Random(TestProfile.firstSeed());
    try (RespNode nodes = RespNode.start(3);
        RecordedClients clients = new RecordedClients(() -> any(nodes, random))) {
      for (int batch = 0; batch < TestProfile.size(2, 3); batch++) {
        clients.awaitProgress(PROGRESS);
        int leader = nodes.cluster().leaderOf(Key.utf8("k" + batch));
        nodes.kill(leader);
        clients.awaitProgress(PROGRESS);
        nodes.restart(leader);
      }
      clients.awaitProgress(PROGRESS);
      assertThat(judge(clients.history()).orFail().required()).isGreaterThan(PROGRESS);
    }
  }

  private static int any(RespNode nodes, Random random) {
    while (true) {
      int node = random.nextInt(nodes.cluster().size());
      if (nodes.serves(node)) {
        return nodes.port(node);
      }
    }
  }

  private static Verdict judge(ClientHistory history) {
    CheckerRules rules =
        CheckerRules.STRICT
            .withoutRevisions()
            .withShards(key -> HashSlot.shardOf(HashSlot.of(key), SHARDS));
    return Linearizability.check(history, rules);
  }

  @Test
  void checkerDetectsANonAtomicTransaction() throws Exception {
    assertThat(judgeWith(RespHistoriesTest::takenApart)).isInstanceOf(Verdict.Violation.class);
  }

  @Test
  void checkerDetectsAnIgnoredWatch() throws Exception {
    assertThat(judgeWith(RespHistoriesTest::unchecked)).isInstanceOf(Verdict.Violation.class);
  }

  @Test
  void checkerAcceptsTheSameRunWithoutABug() throws Exception {
    assertThat(judgeWith(right -> right)).isInstanceOf(Verdict.Ok.class);
  }

  /** What clients see of an edge that does its writes by such a router. */
  private static Verdict judgeWith(UnaryOperator<Router> bug) throws Exception {
    Memdi node = SharedClusters.oneNode().node(0);
    Routers routers = new Routers(List.of(bug.apply(node.routers().byDefault())));
    int port = RespNode.serve(node, "memdi.requests.timeout = 1m", routers, FixedAccess.OPEN);
    try (RecordedClients clients = new RecordedClients(() -> port)) {
      clients.awaitProgress(4 * PROGRESS);
      return judge(clients.history());
    }
  }

  /** One that does each step by itself. */
  private static Router takenApart(Router right) {
    return instead(
        right,
        (request, whenDone) -> {
          if (request.operation() instanceof Operation.Steps(var checks, var steps)
              && steps.size() > 1) {
            next(right, request, checks, steps, new ArrayList<>(), whenDone);
          } else {
            right.submit(request, whenDone);
          }
        });
  }

  private static void next(
      Router right,
      Request request,
      List<Operation.Check> checks,
      List<Step> steps,
      List<Result> results,
      Consumer<Outcome> whenDone) {
    right.submit(
        with(request, new Operation.Steps(checks, List.of(steps.get(results.size())))),
        outcome -> {
          if (!(outcome instanceof Outcome.Done done)) {
            whenDone.accept(outcome);
            return;
          }
          results.addAll(((Result.Many) done.result()).results());
          if (results.size() == steps.size()) {
            whenDone.accept(new Outcome.Done(new Result.Many(results), done.assurance()));
          } else {
            next(right, request, List.of(), steps, results, whenDone);
          }
        });
  }

  /** One that does not look whether watched keys have changed. */
  private static Router unchecked(Router right) {
    return instead(
        right,
        (request, whenDone) ->
            right.submit(
                request.operation() instanceof Operation.Steps(var _, var steps)
                    ? with(request, new Operation.Steps(List.of(), steps))
                    : request,
                whenDone));
  }

  private static Request with(Request request, Operation operation) {
    return new Request(operation, request.ack(), request.consistency(), request.timeout());
  }

  private interface Submitting {
    void submit(Request request, Consumer<Outcome> whenDone);
  }

  private static Router instead(Router right, Submitting submitting) {
    return new PinnedRouter() {
      @Override
      protected Router delegate() {
        return right;
      }

      @Override
      public void submit(Submission submission) {
        submitting.submit(submission.request(), submission.whenDone());
      }
    };
  }
}
