package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import io.netty.channel.epoll.Epoll;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections that are reset at a chosen moment of a pipeline. */
@Timeout(value = 150, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class ResetConnectionsTest {
  private static final String INCR = "INCR reset:count\r\n";
  private static final String ENDS_BATCH = "CLIENT READ linearizable\r\n";
  private static final int MANY = 1000;

  /** Gets the submission of the next write in place of the router. */
  private static final AtomicReference<Consumer<Runnable>> NEXT =
      new AtomicReference<>(Runnable::run);

  private static Memdi node;
  private static Routers routers;
  private static int port;

  private final CompletableFuture<Runnable> held = new CompletableFuture<>();
  private final ChildAccount requests = MemoryAccount.of(node.system()).child(Use.REQUESTS);
  private RawRespClient observer;
  private RawRespClient client;
  private String id;

  @BeforeAll
  static void serve() {
    node = SharedClusters.oneNode().node(0);
    Router router =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return node.routers().byDefault();
          }

          @Override
          public void submit(Submission submission) {
            NEXT.getAndSet(Runnable::run).accept(() -> super.submit(submission));
          }

          /** Like a router whose first attempt is slow, it drops a call that has been ended. */
          @Override
          public void block(BlockingCall call) {
            Runnable attempt =
                () -> {
                  if (call.hasExpired(0)) {
                    call.expire();
                  } else {
                    super.block(call);
                  }
                };
            NEXT.getAndSet(Runnable::run).accept(attempt);
          }
        };
    String settings = "memdi.node.resp.in-flight-bytes = 4KiB"; // the rest waits unparsed
    routers = node.routers().with(_ -> router);
    port = RespNode.serve(node, settings, routers, FixedAccess.OPEN);
  }

  @BeforeEach
  void connect() {
    observer = new RawRespClient(port);
    observer.call("SET", "reset:count", "0");
    client = new RawRespClient(port);
    id = client.call("CLIENT", "ID").substring(1);
  }

  @AfterEach
  void close() {
    client.close();
    observer.call("DEL", "reset:count", "{reset}:to");
    observer.close();
  }

  private String listed() {
    return observer.call("CLIENT", "LIST", "ID", id);
  }

  private String countAtTheEnd() {
    Await.value("the client", this::listed, String::isEmpty);
    Await.that("its memory is free", () -> requests.used() == 0);
    return observer.call("GET", "reset:count");
  }

  /** Returns the first write. All other commands wait in the node, whose socket is closed. */
  private Runnable resetBehind(String first) {
    assumeTrue(Epoll.isAvailable(), "only epoll reports a reset while the node does not read");
    NEXT.set(held::complete);
    client.write(first + ENDS_BATCH + INCR.repeat(MANY));
    Runnable write = held.join();
    client.leave(true);
    Await.that("the node has read all", () -> requests.used() >= (long) MANY * INCR.length());
    return write;
  }

  @Test
  void inputThatIsNotParsedRunsAndCountsUntilThen() {
    resetBehind(INCR).run();

    assertThat(countAtTheEnd()).isEqualTo(String.valueOf(1 + MANY));
  }

  @Test
  void blockingCommandThatFindsAnElementDoesNotEndThePipeline() {
    observer.call("RPUSH", "reset:from", "job");

    resetBehind("BLMOVE reset:from {reset}:to LEFT RIGHT 0\r\n").run();

    assertThat(countAtTheEnd()).isEqualTo(String.valueOf(MANY));
    assertThat(observer.call("LPOP", "{reset}:to")).isEqualTo("job");
  }

  @Test
  void commandThatWouldBlockEndsThePipeline() {
    resetBehind("BLMOVE {reset}:from {reset}:to LEFT RIGHT 0\r\n").run();

    assertThat(countAtTheEnd()).isEqualTo("0");
  }

  @Test
  void clientKillEndsThePipeline() {
    Runnable write = resetBehind(INCR);

    assertThat(observer.call("CLIENT", "KILL", "ID", id)).isEqualTo(":1");
    write.run();

    assertThat(countAtTheEnd()).isEqualTo("1");
  }

  @Test
  void evictionForMemoryEndsThePipeline() {
    Runnable write = resetBehind(INCR);

    Accounts.closeLargest(MemoryAccount.of(node.system()));
    Await.value("the client", this::listed, String::isEmpty);
    write.run();

    assertThat(countAtTheEnd()).isEqualTo("1");
  }

  @Test
  void serverThatStopsFirstRunsThePipeline() {
    var config = ConfigFactory.parseString("pekko.actor.provider = local");
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "stopping", config.withFallback(ConfigFactory.load()));
    try (var leaving =
        new RawRespClient(RespNode.serve(system, node, "", routers, FixedAccess.OPEN))) {
      NEXT.set(held::complete);
      leaving.write((INCR + ENDS_BATCH).repeat(100));
      Runnable write = held.join();
      leaving.leave(true);
      system.terminate();
      write.run();
    }

    system.getWhenTerminated().toCompletableFuture().join();

    assertThat(observer.call("GET", "reset:count")).isEqualTo("100");
  }

  /** The connection's thread stands still between a reply and its flush. */
  @Test
  void inputThatIsInTheSocketWhenAReplyFailsRuns() {
    CompletableFuture<Void> reset = new CompletableFuture<>();
    NEXT.set(write -> {
      held.complete(write);
      reset.join();
    });
    client.write("PING\r\n" + INCR);
    Runnable write = held.join();
    client.write(INCR.repeat(MANY));
    client.leave(true);
    reset.complete(null);
    write.run();

    assertThat(countAtTheEnd()).isEqualTo(String.valueOf(1 + MANY));
  }
}
