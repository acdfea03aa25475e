package dev.memdi.edge.grpc.data;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.change;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.get;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.set;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.edge.http.InMemoryRouter;
import dev.memdi.grpc.v1.BatchRequest;
import dev.memdi.grpc.v1.DeleteRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.WatchResponse;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class WatchResponsesTest extends GrpcEdgeFixture {
  private final EndlessChanges endless = new EndlessChanges();
  private volatile List<Router> created = List.of();

  /** The keyspace {@code cache}. Its first shard always has one more change of 256 KiB. */
  private static final class EndlessChanges extends PinnedRouter {
    private static final Bytes VALUE = Bytes.wrap(new byte[256 << 10]);

    private final Router router = InMemoryRouter.cache();
    final AtomicInteger asked = new AtomicInteger();
    volatile long oldest;

    @Override
    protected Router delegate() {
      return router;
    }

    @Override
    public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
      if (shard == 0) {
        asked.incrementAndGet();
        long at = Math.max(from, oldest);
        Changes.Event event =
            new Changes.Event(Key.utf8("c"), new Revision(at), Optional.of(VALUE), List.of());
        whenDone.accept(new Changes(shard, at, at + 1, at != from, List.of(event)));
      }
    }
  }

  @Override
  public LiveSettings settings() {
    return LiveSettings.of(ConfigFactory.parseString("memdi.node.grpc.port = 0"));
  }

  @Override
  public Routers routers() {
    return new Routers(List.of(router)).and(() -> created);
  }

  @BeforeEach
  void createCache() {
    created = List.of(endless);
    endless.asked.set(0);
    endless.oldest = 1;
  }

  private KeyValueGrpc.KeyValueBlockingStub stub() {
    return KeyValueGrpc.newBlockingStub(channel());
  }

  private WatchReader watch(String prefix, String token) {
    return new WatchReader(channel(), "", prefix, token);
  }

  @Test
  void aWatchBeginsAfterItsFirstResponseAndResumesAfterItsToken() throws Exception {
    router.set("a0", "before");
    String token;
    try (WatchReader watch = watch("a", "")) {
      assertThat(watch.token()).isEqualTo("1.2.1");
      router.set("b", "another prefix");
      router.set("a1", "");
      WatchResponse first = watch.next();
      assertThat(first.getEvents(0).getKey()).isEqualTo(copyFromUtf8("a1"));
      assertThat(first.getEvents(0).hasValue()).isTrue();
      token = first.getResumeToken();
    }
    stub().delete(DeleteRequest.newBuilder().setKey(copyFromUtf8("a0")).build());
    try (WatchReader watch = watch("a", token)) {
      assertThat(watch.token()).isEqualTo(token);
      assertThat(watch.next().getEventsList())
          .containsExactly(
              WatchResponse.Event.newBuilder().setKey(copyFromUtf8("a0")).setRevision(3).build());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "1.1", "1.0.1"})
  void aBadTokenIsRejected(String token) throws Exception {
    assertThat(watch("", token).end()).isEqualTo(Status.Code.INVALID_ARGUMENT);
  }

  @Test
  void aRevisionComesInFragmentsOnlyIfItIsTooLargeForAClient() throws Exception {
    for (String value : List.of("small", "x".repeat(1 << 20))) {
      BatchRequest.Builder batch = BatchRequest.newBuilder();
      for (int i = 0; i < 5; i++) {
        batch.addChanges(change().setSet(set("a" + i, value)));
      }
      stub().batch(batch.build());
    }
    try (WatchReader watch = watch("", "start")) {
      assertThat(List.of(watch.next(), watch.next(), watch.next()))
          .extracting(r -> r.getEventsCount() + " " + r.getFragment() + " " + r.getResumeToken())
          .containsExactly("5 false 1.2.1", "3 true 1.2.1", "2 false 1.3.1");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 5000})
  @Tag("long")
  void aReaderThatNeverReadsTakesBoundedMemory(long oldestAfterwards) throws Exception {
    try (WatchReader watch = new WatchReader(channel(), "cache", "", "start")) {
      watch.token();
      // Each call passes the event loop of the watch, which could take another page meanwhile.
      for (int i = 0; i < 150; i++) {
        stub().get(get("a").build());
      }
      int asked = endless.asked.get();
      assertThat(asked).as("pages; the client's window is at most 8 MiB").isBetween(1, 40);

      endless.oldest = oldestAfterwards;
      long expected = 1;
      int gaps = 0;
      for (int i = 0; i < asked + 45; i++) {
        WatchResponse response = watch.next();
        if (response.hasGap()) {
          assertThat(response.getGap().getShard()).isEqualTo(InMemoryRouter.SHARDS);
          assertThat(response.getGap().getFrom()).isEqualTo(expected);
          expected = response.getGap().getTo();
          assertThat(expected).isEqualTo(oldestAfterwards);
          gaps++;
        } else {
          assertThat(response.getEvents(0).getRevision()).isEqualTo(expected++);
        }
      }
      assertThat(gaps).isEqualTo(oldestAfterwards == 1 ? 0 : 1);
    }
  }

  @Test
  void aWatchEndsWhenItsKeyspaceIsDropped() throws Exception {
    WatchReader watch = new WatchReader(channel(), "cache", "", "start");
    watch.token();
    created = List.of();
    assertThat(watch.endAfterChanges()).isEqualTo(Status.Code.NOT_FOUND);
  }
}
