package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteNumber;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.Router;
import dev.memdi.sim.ReshardingRun.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Requests that are unfinished when their shards retire. */
class ForwardingSimulationTest {
  @AutoClose
  private final ReshardingRun run =
      new ReshardingRun(1, Scenario.threeNodes().ofShards(2).withoutClients());

  @Test
  void asynchronousWritesKeepTheirOrderAndRetriesTheirOutcomes() {
    List<Request> requests = new ArrayList<>();
    List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    run.reshard(3);
    run.runTo(Phase.READY);
    for (int afterSwitch = 0; afterSwitch < 30; ) {
      int sequence = requests.size() + 1;
      if (sequence == 10) {
        run.allowSwitch();
      }
      requests.add(
          TransactionClients.request(DataCommands.operation(step("RPUSH a x")))
              .with(new WriteNumber(Long.MIN_VALUE, sequence, 1)));
      outcomes.add(run.submit(run.anyNode(), requests.getLast()));
      run.runMillis(1);
      afterSwitch += run.anyNode().routers().byDefault().shards() == 3 ? 1 : 0;
    }
    Cluster.Life other = run.nodeOtherThan(run.anyNode());
    for (int i = 0; i < requests.size(); i++) {
      assertThat(run.result(outcomes.get(i)))
          .isEqualTo(new Result.Many(List.of(new Result.Replied(ReplyValue.integer(i + 1)))))
          .isEqualTo(run.result(run.submit(other, requests.get(i))));
    }
  }

  @Test
  void onlyUnreceivedPopsReturnToTheNewShards() {
    Cluster.Life node = run.anyNode();
    Router router = node.routers().byDefault();
    run.call("RPUSH a received early late");
    List<Popped> received = pop(node, 1);
    List<Popped> early = pop(node, 2);
    List<Popped> late = pop(node, 3);
    run.reshard(3);
    run.runTo(Phase.LOCKED);
    router.report(early, Delivery.FAILED);
    run.runTo(Phase.RECORDED);
    run.runMillis(6_000); // the old shard would return pops whose tickets were not renewed
    router.report(late, Delivery.FAILED);
    router.report(received, Delivery.RECEIVED);
    run.runTo(Phase.DROPPED);
    assertThat(run.call("LRANGE a 0 -1"))
        .isEqualTo(ReplyValue.array(List.of(ReplyValue.text("late"), ReplyValue.text("early"))));
  }

  private List<Popped> pop(Cluster.Life node, long ticket) {
    Step.Call step = Popped.withTicket(step("LPOP a"), ticket << 8);
    CompletableFuture<Outcome> outcome = run.submit(node, DataCommands.operation(step));
    run.result(outcome);
    return Popped.withTickets(List.of(step), outcome.resultNow());
  }

  private static Step.Call step(String command) {
    List<Bytes> words = Stream.of(command.split(" ")).map(Bytes::utf8).toList();
    return DataCommands.of(words).step(words, 0, 1, 1);
  }
}
