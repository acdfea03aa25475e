package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.command.Popped;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.PacedCallback;
import dev.memdi.routing.Router;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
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
  private static final class HeldPops extends ForwardingRouter {
    final BlockingQueue<Runnable> outcomes = new LinkedBlockingQueue<>();
    final List<String> reports = new CopyOnWriteArrayList<>();
    final Memdi node = SharedClusters.oneNode().node(0);

    @Override
    protected Router delegate() {
      return node.routers().byDefault();
    }

    private Consumer<Outcome> held(Request request, Consumer<Outcome> whenDone) {
      return Popped.stepsOf(request.operation()).stream().anyMatch(Popped::isPop)
          ? PacedCallback.like(whenDone, outcome -> outcomes.add(() -> whenDone.accept(outcome)))
          : whenDone;
    }

    @Override
    public void submit(Request request, Consumer<Outcome> whenDone) {
      super.submit(request, held(request, whenDone));
    }

    @Override
    public void submit(int shard, Request request, Consumer<Outcome> whenDone) {
      super.submit(shard, request, held(request, whenDone));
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
    port = serve("");
    redelivering = serve("memdi.cluster.redeliver = on");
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

  @Test
  void elementOfAKilledClientGoesBack() throws InterruptedException {
    String before = contents();
    try (RawRespClient client = new RawRespClient(redelivering)) {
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

  @Test
  void halfClosedClientKeepsItsElement() throws InterruptedException {
    try (RawRespClient client = new RawRespClient(redelivering)) {
      client.send("LPOP", KEY);
      client.sendNoMore();
      router.outcomes.take().run();
      assertThat(client.read()).contains("a");
    }

    Await.value("the report", () -> router.reports, List.of("SENT ticket")::equals);
  }

  @Test
  void nextRequestConfirmsAPopButNotOneInATransaction() throws InterruptedException {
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

    assertThat(router.reports).containsExactly("SENT ticket", "RECEIVED ticket");
  }
}
