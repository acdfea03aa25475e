package dev.memdi.routing.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.codec.Allowance;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.PlainRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PacedRouterTest {
  @Test
  void largeReadsThatWaitForMemoryAreBounded() {
    ClientMemory memory = new ClientMemory(100_000, Runnable::run);
    memory.open(_ -> {}).hold(memory.limit(), 0);
    Router withLargeAnswers =
        new PlainRouter() {
          @Override
          public void submit(Request request, Consumer<Outcome> whenDone) {
            whenDone.accept(new Outcome.Refused(Allowance.refusal(1 << 20, 1 << 10)));
          }
        };
    PacedRouter router = new PacedRouter(withLargeAnswers, memory, Runnable::run);
    Operation get = new Operation.Get(new Key(Bytes.wrap(new byte[60_000])));
    Request read = new Request(get, Ack.QUORUM, Consistency.LOCAL, Duration.ofSeconds(1));
    List<Outcome> outcomes = new ArrayList<>();

    for (int i = 0; i < 3; i++) {
      router.submit(new Submission(read, outcomes::add));
    }

    assertThat(memory.waitingReads()).isEqualTo(2);
    assertThat(outcomes).containsExactly(new Outcome.Refused(ClientMemory.FULL));
  }
}
