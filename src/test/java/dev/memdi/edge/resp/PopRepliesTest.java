package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.command.Popped;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import dev.memdi.routing.command.CommandSubmission;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import io.netty.channel.epoll.Epoll;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that go away between a pop and its reply. */
@Timeout(value = 150, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class PopRepliesTest {
  private static final String KEY = "pops:q";

  private static HeldPops router;
  private static int port;
  private static int redelivering;
  private static RawRespClient other;

  /** Holds the outcome of each write with a pop until the test runs it. */
  private static final class HeldPops extends PinnedRouter {
    final BlockingQueue<Runnable> outcomes = new LinkedBlockingQueue<>();
    final List<String> reports = new CopyOnWriteArrayList<>();
    final Memdi node = SharedClusters.oneNode().node(0);

    @Override
    protected Router delegate() {
      return node.routers().byDefault();
    }

    private Consumer<Outcome> held(Request request, Consumer<Outcome> whenDone) {
      return Popped.stepsOf(request.operation()).stream().anyMatch(Popped::isPop)
          ? outcome -> outcomes.add(() -> whenDone.accept(outcome))
          : whenDone;
    }

    @Override
    public void submit(Submission submission) {
      super.submit(submission.onOutcome(held(submission.request(), submission.whenDone())));
    }

    @Override
    public void block(BlockingCall call) {
      call.observe(whenDone -> held(call.request(), whenDone));
      super.block(call);
    }

    @Override
    public void report(List<Popped> pops, Delivery delivery) {
      pops.forEach(
          it -> reports.add(delivery + (it.ticket() == Popped.NO_TICKET ? "" : " ticket")));
      super.report(pops, delivery);
    }
  }

  @BeforeAll
  static void serve() {
    router = new HeldPops();
    port = serve("memdi.cluster.redeliver = off");
    redelivering = serve("");
    other = new RawRespClient(port);
  }

  private static int serve(String settings) {
    return RespNode.serve(
        router.node, settings, router.node.routers().with(_ -> router), FixedAccess.OPEN);
  }

  @AfterAll
  static void close() {
    other.call("DEL", KEY);
    other.close();
  }

  @BeforeEach
  void fill() {
    router.reports.clear();
    other.call("DEL", KEY);
    other.call("RPUSH", KEY, "a", "b", "c", "d");
  }

  private static String contents() {
    return other.call("LRANGE", KEY, "0", "-1");
  }

  /** The node can't tell these clients from those that have closed only their output. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "LPOP pops:q",
        "BRPOP pops:1 pops:2 pops:3 pops:q 0",
        "LMPOP 4 pops:1 pops:2 pops:3 pops:q LEFT COUNT 3",
        "LPOP pops:q\r\nRPOP pops:q\r\nLPOP pops:q 2"
      })
  @Tag("long")
  void elementsOfAClosedClientGoBackInOrder(String pops) throws InterruptedException {
    String before = contents();
    Runnable outcome;
    try (RawRespClient client = new RawRespClient(port)) {
      client.write(pops + "\r\n");
      outcome = router.outcomes.take();
      assertThat(contents()).isNotEqualTo(before);
    }

    outcome.run();

    Await.value("the list", PopRepliesTest::contents, before::equals);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT TRACKING OFF", "CLIENT TRACKING ON NOLOOP"})
  void elementOfAKilledClientGoesBack(String tracking) throws InterruptedException {
    String before = contents();
    try (RawRespClient client = new RawRespClient(redelivering)) {
      assertThat(client.call(tracking.split(" "))).contains("OK");
      String id = client.call("CLIENT", "ID").replaceAll("\\D", "");
      client.send("RPOP", KEY);
      Runnable outcome = router.outcomes.take();
      try (RawRespClient killer = new RawRespClient(redelivering)) {
        killer.call("CLIENT", "KILL", "ID", id);
      }
      outcome.run();
    }

    Await.value("the list", PopRepliesTest::contents, before::equals);
    assertThat(router.reports).containsExactly("FAILED ticket");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void returnedElementsKeepTheDeadlineThatNoClientSees(boolean redelivers) throws Exception {
    other.call("EXPIRE", KEY, "1000");
    String deadline = other.call("PEXPIRETIME", KEY);
    try (RawRespClient client = new RawRespClient(redelivers ? redelivering : port)) {
      String id = client.call("CLIENT", "ID").replaceAll("\\D", "");
      client.send("BLPOP", "pops:1", "pops:2", KEY, "0");
      router.outcomes.take().run();
      assertThat(client.read()).isEqualTo("[pops:q, a]");
      client.send("RPOP", KEY, "3");
      Runnable outcome = router.outcomes.take();
      try (RawRespClient killer = new RawRespClient(redelivers ? redelivering : port)) {
        killer.call("CLIENT", "KILL", "ID", id);
      }
      outcome.run();
    }

    Await.value("the list", PopRepliesTest::contents, "[b, c, d]"::equals);
    assertThat(other.call("PEXPIRETIME", KEY)).isEqualTo(deadline);
  }

  @Test
  void halfClosedClientKeepsItsElement() throws InterruptedException {
    try (RawRespClient client = new RawRespClient(redelivering)) {
      client.send("LPOP", KEY);
      client.sendNoMore();
      router.outcomes.take().run();
      assertThat(client.read()).contains("a");
    }

    assertOneDelivery();
  }

  @Test
  void popHasATicketUnlessItIsInATransaction() throws InterruptedException {
    try (RawRespClient client = new RawRespClient(redelivering)) {
      assertThat(client.call("CONFIG", "GET", "redeliver")).contains("yes");
      client.send("BLPOP", KEY, "0");
      router.outcomes.take().run();
      assertThat(client.read()).contains("a");
      client.call("MULTI");
      client.call("LPOP", KEY);
      client.send("EXEC");
      router.outcomes.take().run();
      assertThat(client.read()).contains("b");
      client.call("PING");
    }

    assertOneDelivery();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3_000, 9_000})
  void eachPopOfAPipelineIsConfirmedOnce(int length) throws InterruptedException {
    String element = "x".repeat(length);
    other.call("LPUSH", KEY, element, element, element, element);
    try (RawRespClient client = new RawRespClient(redelivering)) {
      client.write("LPOP pops:q\r\nLLEN pops:q\r\nRPOP pops:q\r\nPING\r\n".repeat(3));
      router.outcomes.take().run();
      for (int i = 0; i < 3; i++) {
        for (String reply : List.of(element, "" + (7 - 2 * i), "" + "dcb".charAt(i), "PONG")) {
          assertThat(client.read()).endsWith(reply);
        }
      }
      Await.value("the reports", () -> router.reports.size(), count -> count >= 6);
    }
    assertThat(router.reports).hasSize(6).allMatch(it -> it.matches("RECEIVED.* ticket"));
  }

  private static void assertOneDelivery() {
    Await.that("a report", () -> !router.reports.isEmpty());
    assertThat(router.reports).singleElement().isEqualTo("RECEIVED ticket");
  }

  @Test
  @Tag("long")
  void ticketStaysOpenWhileTheReplyIsStuckInTheSocket() throws Exception {
    assumeTrue(Epoll.isAvailable(), "only epoll tells what is acknowledged");
    other.call("LPUSH", KEY, "x".repeat(20_000));
    String before = contents();
    try (Socket deaf = new Socket()) {
      deaf.setReceiveBufferSize(1024);
      deaf.connect(new InetSocketAddress("127.0.0.1", redelivering));
      deaf.getOutputStream().write(("LPOP " + KEY + "\r\n").getBytes(StandardCharsets.UTF_8));
      router.outcomes.take().run();
      other.call("XREAD", "BLOCK", "1200", "STREAMS", "pops:none", "$"); // TCP's own timers
      deaf.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.UTF_8)); // proves nothing
      other.call("XREAD", "BLOCK", "100", "STREAMS", "pops:none", "$");
      assertThat(router.reports).isEmpty();
    }

    Await.value("the list", PopRepliesTest::contents, before::equals);
  }

  @Test
  void callerGetsThePlainReplyAndConfirmsIt() throws InterruptedException {
    other.call("EXPIRE", KEY, "1000");
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    CompletableFuture<Boolean> received = new CompletableFuture<>();
    popFor(new CommandSubmission.Recipient(true, () -> false, Pacing.ORDERED, received), answer);

    router.outcomes.take().run();

    assertThat(((Outcome.Done) answer.join()).result())
        .isEqualTo(new Result.Replied(ReplyValue.text("d")));
    assertThat(router.reports).containsExactly("SENT ticket");
    received.complete(true);
    assertThat(router.reports).containsExactly("SENT ticket", "RECEIVED ticket");
  }

  private static void popFor(
      CommandSubmission.Recipient recipient, CompletableFuture<Outcome> answer) {
    var _ =
        CommandSubmission.submit(
            router,
            /* database= */ 0,
            List.of(Bytes.utf8("RPOP"), Bytes.utf8(KEY)),
            1,
            ThreadLocalRandom.current().nextLong(),
            pop -> new Request(pop, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMinutes(1)),
            1,
            recipient,
            answer::complete);
  }

  /** HTTP and gRPC go this way. */
  @Test
  void elementOfACallerThatIsGoneGoesBack() throws InterruptedException {
    String before = contents();
    AtomicBoolean gone = new AtomicBoolean();
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    popFor(new CommandSubmission.Recipient(true, gone::get, Pacing.ORDERED), answer);
    Runnable outcome = router.outcomes.take();

    gone.set(true);
    outcome.run();

    assertThat(answer.join()).isEqualTo(new Outcome.Refused(BlockingCall.CANCELLED));
    Await.value("the list", PopRepliesTest::contents, before::equals);
  }
}
