package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.cli.admin.ReshardCommand;
import dev.memdi.pekko.MemdiSources;
import dev.memdi.testing.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** An application that embeds memdi may block all threads of the JVM's common pool. */
@Tag("cluster")
@Tag("long")
@Isolated("other tests need the pool")
class BlockedCommonPoolTest {
  private static final int THREADS = ForkJoinPool.getCommonPoolParallelism();

  private final Semaphore end = new Semaphore(0);

  @BeforeEach
  void blockThePool() {
    for (int i = 0; i < THREADS; i++) {
      ForkJoinPool.commonPool().execute(end::acquireUninterruptibly);
    }
    Await.that("a blocked pool", () -> end.getQueueLength() == THREADS);
  }

  @AfterEach
  void releaseThePool() {
    end.release(THREADS);
  }

  @Test
  void commandsThatPollStillEnd() throws Exception {
    try (var memdi = new ServedCluster(3, "")) {
      var resharded = memdi.run(new ReshardCommand(), "default", "--shards", 2, "--wait");
      assertThat(resharded.code()).as(resharded.err()).isZero();
      assertThat(memdi.resp.call("CONFIG", "SET", "maxmemory", "20mb")).isEqualTo("+OK");
      assertThat(memdi.resp.call("SET", "k", "v")).isEqualTo("+OK");
      assertThat(memdi.resp.call("WAIT", "3", "100")).isIn(":1", ":2");
    }
  }

  @Test
  @Timeout(30)
  void largeUploadsReachAWatch() throws Exception {
    try (var memdi = new ServedCluster(1, "");
        var http = HttpClient.newHttpClient()) {
      var watch =
          MemdiSources.watch(memdi.kit.keyValues(0), Bytes.utf8("k"))
              .take(2)
              .toMat(Sink.seq(), Keep.both())
              .run(memdi.kit.node(0).system());
      watch.first().toCompletableFuture().get();
      HttpRequest upload =
          HttpRequest.newBuilder(URI.create(memdi.urls.getFirst() + "/kv/k"))
              .PUT(BodyPublishers.ofByteArray(new byte[500_000]))
              .build();
      for (int i = 0; i < 2; i++) {
        assertThat(http.send(upload, BodyHandlers.discarding()).statusCode()).isBetween(200, 204);
      }
      assertThat(watch.second().toCompletableFuture().get()).hasSize(2);
    }
  }
}
