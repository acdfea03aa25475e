package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order in which the commands of a pipeline take effect. */
@Tag("cluster")
@SharesClusters
class PipelineOrderTest {
  private static final String OFF = "memdi.node.resp.ordered-writes = off";

  private final Memdi node = SharedClusters.oneNode().node(0);
  private final Router router = node.routers().byDefault();
  private final BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
  private final String job = "order:job";
  private final String queue =
      IntStream.range(0, 100)
          .mapToObj(number -> "order:queue" + number)
          .filter(key -> router.shardOf(Key.utf8(key)) != router.shardOf(Key.utf8(job)))
          .findFirst()
          .orElseThrow();

  @BeforeEach
  void removeKeys() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(client.call("DEL", job, queue, "{order}a", "{order}b")).startsWith(":");
    }
  }

  @Test
  void pushWaitsForTheHashInAnotherShard() throws Exception {
    assertThat(sentTogether(OFF, "HSET " + job + " f v", "LPUSH " + queue + " job")).isFalse();
  }

  @Test
  void otherWritesTravelTogether() throws Exception {
    assertThat(sentTogether(OFF, "LPUSH " + queue + " job", "HSET " + job + " f v")).isTrue();
  }

  @Test
  void pushesTravelTogether() throws Exception {
    assertThat(sentTogether(OFF, "LPUSH " + job + " a", "LPUSH " + queue + " b")).isTrue();
  }

  @Test
  void allWritesWaitByDefault() throws Exception {
    assertThat(sentTogether("", "INCR " + job, "INCR " + queue)).isFalse();
  }

  /** Others would act on the second write, so the first must be there when the second is sent. */
  @ParameterizedTest
  @CsvSource({
    "SET %s 1, DEL %s", // a counter and its lock
    "SET %s 1, SET %s 1", // data and a flag
    "HSET %s a 1, SADD %s 1" // a hash and its index
  })
  void secondWriteIsSentAfterTheFirstTookEffect(String first, String second) {
    List<Boolean> firstExisted = new CopyOnWriteArrayList<>();
    Router slowForTheFirst =
        new PinnedRouter() {
          private volatile boolean done;

          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public void submit(Submission submission) {
            if (submission.shard() == Submission.ANY_SHARD) {
              super.submit(submission);
              return;
            }
            if (submission.shard() != router.shardOf(Key.utf8(job))) {
              firstExisted.add(done);
            }
            super.submit(
                submission.onOutcome(outcome -> {
                  done = true;
                  submission.complete(outcome);
                }));
          }
        };
    try (RawRespClient client = connect(slowForTheFirst)) {
      var _ = client.pipeline(List.of(words(first.formatted(job)), words(second.formatted(queue))));
      assertThat(client.call("EXISTS", job)).isEqualTo(":1");
    }
    assertThat(firstExisted).containsExactly(true);
  }

  @Test
  void readUsesNoOlderViewThanTheReadBeforeIt() {
    AtomicInteger moment = new AtomicInteger();
    Router numbering =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public Glance glance(int shard, Consistency consistency) {
            Bytes now = Bytes.utf8("" + moment.incrementAndGet());
            var found = new Result.Found(now, new Revision(1), Optional.empty());
            return _ -> new Outcome.Done(found, new Assurance.Linearizable());
          }
        };
    try (RawRespClient client = connect(numbering)) {
      client.write("GET %s\r\nGET %s\r\nGET %1$s\r\n".formatted(job, queue));
      assertThat(List.of(client.read(), client.read(), client.read()))
          .containsExactly("1", "2", "3");
    }
  }

  @Test
  void readOfSeveralKeysOfOneShardNeedsNoSubmission() {
    var found = new Result.Found(Bytes.utf8("direct"), new Revision(1), Optional.empty());
    Result both = new Result.Many(List.of(new Result.Missing(), found));
    Router direct =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public Glance glance(int shard, Consistency consistency) {
            return _ -> new Outcome.Done(both, new Assurance.Linearizable());
          }
        };
    try (RawRespClient client = connect(direct)) {
      assertThat(client.call("MGET", "{t}a", "{t}b")).isEqualTo("[nil, direct]");
      assertThat(client.call("READONLY")).isEqualTo("+OK");
      assertThat(client.call("MGET", job, queue)).as("two shards").isEqualTo("[nil, nil]");
    }
  }

  @Test
  void writeWaitsForTheMessageBeforeIt() {
    try (RawRespClient listener = RespNode.sharedOne().raw(0);
        RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(listener.call("SUBSCRIBE", "order")).contains("subscribe");
      client.write(
          "SET %s 1\r\nPUBLISH order 1\r\nEVAL \"redis.call('publish','order',2)\" 0\r\n"
              .formatted(job));
      assertThat(List.of(listener.read(), listener.read()))
          .containsExactly("[message, order, 1]", "[message, order, 2]");
    }
  }

  @Test
  void longPipelineOfSetsReplacesCollectionsAndTtls() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(client.call("HSET", job, "f", "v")).isEqualTo(":1");
      assertThat(client.call("SET", queue, "v", "EX", "100")).isEqualTo("+OK");

      var replies =
          client.pipeline(
              IntStream.range(0, 6)
                  .mapToObj(i -> List.of("SET", i % 2 == 0 ? job : queue, "" + i))
                  .toList());

      assertThat(replies).allMatch(reply -> reply.text().equals("OK"));
      assertThat(client.call("MGET", job, queue)).isEqualTo("[4, 5]");
      assertThat(client.call("TTL", queue)).isEqualTo(":-1");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 1ms, 1", "true, 1m, 99", "false, 1ms, 99"})
  void dividedPipelineEndsAfterItsTimeoutOnlyIfItsClientWasKilled(
      boolean killed, String timeout, int executed) throws Exception {
    CompletableFuture<Void> gone = new CompletableFuture<>();
    AtomicInteger singles = new AtomicInteger();
    Router dividing =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public void submit(Submission submission) {
            if (!(submission.operation() instanceof Operation.Write write)) {
              super.submit(submission);
            } else if (write instanceof Operation.Steps all && all.steps().size() > 1) {
              submission.refuse(new Refusal.TooLarge("the batch", 2, 1));
            } else {
              singles.incrementAndGet();
              var _ = gone.thenRun(() -> router.submit(submission.within(Duration.ofMinutes(1))));
            }
          }
        };
    String settings = "memdi.requests.timeout = " + timeout;
    int port = RespNode.serve(node, settings, new Routers(List.of(dividing)), FixedAccess.OPEN);
    try (RawRespClient client = new RawRespClient(port);
        RawRespClient observer = new RawRespClient(port)) {
      client.write("INCR %s\r\n".formatted(job).repeat(99));
      Await.success("the first command", () -> assertThat(singles).hasValue(1));
      AtomicInteger own = new AtomicInteger(killed ? 1 : 0);
      if (killed) {
        assertThat(observer.call("CLIENT", "KILL", "TYPE", "normal")).isEqualTo(":1");
      } else {
        client.leave(true);
      }
      gone.complete(null);

      Await.success(
          "the end of the pipeline",
          () ->
              assertThat(observer.call("INFO", "stats"))
                  .contains("total_commands_processed:" + (99 + own.getAndIncrement())));
    }
    assertThat(singles).hasValue(executed);
  }

  private RawRespClient connect(Router other) {
    return new RawRespClient(
        RespNode.serve(node, "", new Routers(List.of(other)), FixedAccess.OPEN));
  }

  private static List<String> words(String command) {
    return List.of(command.split(" "));
  }

  /** The answer to PING is flushed after its batch was submitted. */
  private boolean sentTogether(String settings, String first, String second) throws Exception {
    Router holding =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public void submit(Submission submission) {
            if (submission.shard() == Submission.ANY_SHARD) {
              super.submit(submission);
            } else {
              held.add(() -> router.submit(submission));
            }
          }
        };
    int port = RespNode.serve(node, settings, new Routers(List.of(holding)), FixedAccess.OPEN);
    try (RawRespClient client = new RawRespClient(port)) {
      client.write("PING\r\n" + first + "\r\n" + second + "\r\n");
      assertThat(client.read()).isEqualTo("+PONG");
      boolean together = held.size() == 2;
      held.take().run();
      held.take().run();
      assertThat(List.of(client.read(), client.read())).containsOnly(":1");
      return together;
    }
  }

  @Test
  void readingCommandsSeeTheWritesBeforeThem() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(client.call("RPUSH", "{order}b", "x")).isEqualTo(":1");
      List<String> pipeline =
          List.of(
              "RPUSH {order}a 1 2",
              "LLEN {order}b",
              "GET {order}b",
              "LRANGE {order}b 0 -1",
              "LRANGE {order}a 0 -1",
              "MULTI",
              "LMOVE {order}a {order}b LEFT LEFT",
              "LINDEX {order}a x",
              "LRANGE {order}b 0 -1",
              "EXEC",
              "LMOVE " + job + " " + queue + " LEFT UP");
      client.write(String.join("\r\n", pipeline) + "\r\n");
      assertThat(pipeline.stream().map(_ -> client.read().replaceAll("(-[A-Z]+) [^,]*", "$1")))
          .containsExactly(
              ":2",
              ":1",
              "-WRONGTYPE",
              "[x]",
              "[1, 2]",
              "+OK",
              "+QUEUED",
              "+QUEUED",
              "+QUEUED",
              "[1, -ERR, [1, x]]",
              "-ERR");
    }
  }

  @Test
  void watchSeesChangesOfAListButNoReads() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      assertThat(client.call("RPUSH", queue, "a")).isEqualTo(":1");
      assertThat(execAfter(client, "LPOP", queue, "0")).isEqualTo("[:1]");
      assertThat(execAfter(client, "LSET", queue, "0", "b")).doesNotStartWith("[");
    }
  }

  private String execAfter(RawRespClient client, String... between) {
    assertThat(client.call("WATCH", queue)).isEqualTo("+OK");
    assertThat(client.call(between)).doesNotStartWith("-");
    assertThat(client.call("MULTI")).isEqualTo("+OK");
    assertThat(client.call("LLEN", queue)).isEqualTo("+QUEUED");
    return client.call("EXEC");
  }
}
