package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutboxTest {
  private static final int ROUNDS = TestProfile.count(50, 300);
  private static final int CALLERS = 4;
  private static final int CALLS = 50;

  private final Outbox outbox = new Outbox();

  private static PendingCall call(Duration timeout) {
    Request request =
        new Request(
            new Operation.Get(Key.utf8("k")), Ack.QUORUM, Consistency.LINEARIZABLE, timeout);
    return new PendingRequest(
        "default", ClientRequest.ANY, request, Optional.empty(), outcome -> {}, 0);
  }

  private static PendingCall call() {
    return call(Duration.ofSeconds(5));
  }

  private static FutureTask<Void> start(Thread.Builder kind, Outbox outbox, Queue<PendingCall> to) {
    FutureTask<Void> work =
        new FutureTask<>(() -> {
          for (int i = 0; i < CALLS; i++) {
            PendingCall call = call();
            if (!outbox.add(call)) {
              to.add(call);
            }
          }
          return null;
        });
    kind.start(work);
    return work;
  }

  /** Takes calls, and gets an answer to every second one. */
  private static Void serve(Outbox outbox, Queue<PendingCall> answered)
      throws InterruptedException {
    for (Outbox.Work work = outbox.take(); work != null; work = outbox.take()) {
      for (Outbox.Numbered each : work.calls()) {
        if (each.sequence() % 2 == 0 && outbox.answered(each.sequence()) != null) {
          answered.add(each.call());
        }
      }
    }
    return null;
  }

  @Test
  void eachCallHasOneEndWheneverTheConnectionCloses() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Outbox closing = new Outbox();
      Queue<PendingCall> ended = new ConcurrentLinkedQueue<>();
      FutureTask<Void> server = new FutureTask<>(() -> serve(closing, ended));
      Thread.ofPlatform().start(server);
      List<FutureTask<Void>> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        callers.add(start(i % 2 == 0 ? Thread.ofPlatform() : Thread.ofVirtual(), closing, ended));
      }
      callers.get(round % CALLERS).get();
      assertThat(closing.close()).isTrue();
      ended.addAll(closing.withdraw(true));
      for (FutureTask<Void> caller : callers) {
        caller.get();
      }
      server.get();
      assertThat(ended).hasSize(CALLERS * CALLS).doesNotHaveDuplicates();
      assertThat(closing.hasCalls()).isFalse();
    }
  }

  @Test
  void callWithoutItsOwnTimeoutWaitsWhileItsNodeResponds() {
    Duration timeout = Duration.ofSeconds(5);
    Request request =
        new Request(new Operation.Get(Key.utf8("k")), Ack.QUORUM, Consistency.LOCAL, timeout);
    long late = timeout.multipliedBy(2).toNanos();

    for (boolean own : List.of(true, false)) {
      Request asked = request.with(Request.Patience.unless(own));
      var call = new PendingRequest("default", 0, asked, Optional.empty(), _ -> {}, 0);
      call.nodeResponds(late);

      assertThat(call.isExpired(late)).isEqualTo(own);
      assertThat(call.isExpired(3 * late)).isTrue();
      assertThat(((ClientRequest) call.message(1, late)).request().patience())
          .isEqualTo(Request.Patience.unless(own));
    }
  }

  @Test
  void callThatWaitsForTooLongIsNotSent() throws Exception {
    PendingCall patient = call();
    outbox.add(call(Duration.ofMillis(1)));
    outbox.add(patient);
    outbox.expire(Duration.ofSeconds(3).toNanos(), "n", true);
    Outbox.Work work = outbox.take();
    assertThat(work).isNotNull();
    assertThat(work.calls()).extracting(Outbox.Numbered::call).containsExactly(patient);
  }
}
