package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Origin;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The connections of {@code POST /resp}. They have their own thread, which a test may pause. */
@Tag("cluster")
@SharesClusters
class LocalConnectionsTest {
  /** A direct read sees a table without keys, as it was before any write. */
  private final class EmptyTable extends PinnedRouter {
    private final Router router;

    EmptyTable(Router router) {
      this.router = router;
    }

    @Override
    protected Router delegate() {
      return router;
    }

    @Override
    public void submit(Submission submission) {
      submitter.complete(ThreadExecutorMap.currentExecutor());
      var _ = maySubmit.thenRun(() -> router.submit(submission));
    }

    @Override
    public Glance glance(int shard, Consistency consistency) {
      return _ -> {
        duringRead.getAndSet(() -> {}).run();
        return new Outcome.Done(new Result.Missing(), new Assurance.Linearizable());
      };
    }
  }

  private final Memdi node = SharedClusters.oneNode().node(0);
  private final AtomicReference<Runnable> duringRead = new AtomicReference<>(() -> {});
  private final CompletableFuture<EventExecutor> submitter = new CompletableFuture<>();
  private volatile CompletableFuture<Void> maySubmit = CompletableFuture.completedFuture(null);
  private final RespEdge edge = RespNode.edgeOf(node, "", node.routers().with(EmptyTable::new));
  private final RedisGateway.Server local = edge.acceptLocally(node.system());
  private final int port = edge.listen(node.system()).toCompletableFuture().join().getPort();
  private final RawRespClient other = new RawRespClient(port);
  private final AtomicReference<String> replies = new AtomicReference<>("");
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  @AfterEach
  void close() {
    other.close();
  }

  private RedisGateway.Connection connect(String requests) {
    return local.connect(
        FixedAccess.OPEN.anonymous(new Origin("http", "192.0.2.7")),
        "default",
        0,
        Bytes.utf8(requests),
        bytes -> !replies.accumulateAndGet(Bytes.wrap(bytes).utf8(), String::concat).isEmpty(),
        () -> closed.complete(null));
  }

  private String repliesTo(String requests) {
    var _ = connect(requests + "QUIT\r\n");
    closed.orTimeout(60, TimeUnit.SECONDS).join();
    return replies.get();
  }

  @Test
  void clientHasTheAddressOfItsHttpRequest() {
    assertThat(repliesTo("CLIENT INFO\r\n")).contains(" addr=192.0.2.7:0 ");
  }

  @Test
  void furtherServerDoesNotTakeOverTheJavaApi() {
    RedisGateway gateway = RedisGateway.of(node.system());
    RedisGateway.Server ofTheNode = gateway.server().orElseThrow();

    var _ = RespNode.edgeOf(node, "");

    assertThat(gateway.server()).containsSame(ofTheNode);
  }

  @Test
  void waitingCommandEndsWithItsConnection() {
    RedisGateway.Connection connection = connect("BLPOP list 0\r\n");
    Await.value("a wait", () -> other.call("INFO"), info -> info.contains("blocked_clients:1"));
    connection.close();
    Await.value("its end", () -> other.call("INFO"), info -> info.contains("connected_clients:1"));
  }

  /** A flush is a system call. */
  @Test
  void repliesOfAPipelinedTransactionGoOutInOneFlush() {
    maySubmit = new CompletableFuture<>();
    var _ = connect("MULTI\r\nSET {t}a 1\r\nDEL {t}a\r\nEXEC\r\nQUIT\r\n");
    EventExecutor loop = submitter.orTimeout(60, TimeUnit.SECONDS).join();
    for (int turn = 0; turn < 3; turn++) { // that of EXEC, of a flush, and of the client's read
      var _ = loop.submit(() -> {}).syncUninterruptibly();
    }
    String beforeExecIsAnswered = replies.get();

    maySubmit.complete(null);
    closed.orTimeout(60, TimeUnit.SECONDS).join();

    assertThat(beforeExecIsAnswered).isEmpty();
    assertThat(replies.get()).startsWith("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:1\r\n");
  }

  /** The reply fills the output, so QUIT runs during its flush. */
  @Test
  void largeReplyBeforeQuitCausesNoError() {
    Logger logger = (Logger) LoggerFactory.getLogger(LocalConnections.class);
    ListAppender<ILoggingEvent> errors = new ListAppender<>();
    errors.start();
    logger.addAppender(errors);
    try {
      assertThat(repliesTo("EVAL \"return string.rep('x', 1e5)\" 0\r\n")).endsWith("x\r\n+OK\r\n");
      var _ = loop().submit(() -> {}).syncUninterruptibly();
      assertThat(errors.list).isEmpty();
    } finally {
      logger.detachAppender(errors);
    }
  }

  @Test
  void threadOutlivesATaskThatFails() {
    EventExecutor loop = loop();
    loop.execute(() -> {
      throw new IllegalStateException("a planted fault");
    });
    var _ = loop.submit(() -> {}).syncUninterruptibly();

    assertThat(loop.isShuttingDown()).isFalse();
  }

  private EventExecutor loop() {
    CompletableFuture<EventExecutor> found = new CompletableFuture<>();
    duringRead.set(() -> found.complete(ThreadExecutorMap.currentExecutor()));
    var _ = connect("GET a\r\nQUIT\r\n");
    return found.orTimeout(60, TimeUnit.SECONDS).join();
  }

  /** All reads of a batch see the table as it was at the first one. */
  @Test
  void trackedKeyThatChangesBetweenTwoReadsOfABatchIsInvalidated() {
    other.call("HELLO", "3");
    assertThat(other.call("CLIENT", "TRACKING", "ON", "BCAST")).isEqualTo("+OK");
    duringRead.set(() -> {
      other.call("SET", "{t}b", "new");
      assertThat(other.read()).isEqualTo("[invalidate, [{t}b]]");
    });

    assertThat(repliesTo("HELLO 3\r\nCLIENT TRACKING ON\r\nGET {t}a\r\nGET {t}b\r\n"))
        .contains("_\r\n_\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$4\r\n{t}b\r\n");
  }
}
