package dev.memdi.edge.grpc.data;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.assertRefused;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.get;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.keys;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.set;
import static io.grpc.Status.Code.ABORTED;
import static io.grpc.Status.Code.PERMISSION_DENIED;
import static io.grpc.Status.Code.UNAUTHENTICATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.Caller;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.ScanRequest;
import dev.memdi.grpc.v1.StorageGetRequest;
import dev.memdi.grpc.v1.StorageGrpc;
import dev.memdi.grpc.v1.StorageScanRequest;
import dev.memdi.grpc.v1.WatchRequest;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.guard.GuardedRouter;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A user that may read only some keys. */
@Timeout(120)
class DataPermissionsTest extends GrpcEdgeFixture {
  private final FixedAccess access = new FixedAccess();

  @Override
  public Access access() {
    return access;
  }

  @Override
  public Routers routers() {
    return new Routers(
        List.of(
            new PinnedRouter() {
              @Override
              protected Router delegate() {
                return router;
              }

              @Override
              public void readOwnReplica(
                  int shard, Operation.Read read, Duration timeout, Consumer<Outcome> whenDone) {
                router.submit(new Request(read, Ack.QUORUM, Consistency.LOCAL, timeout), whenDone);
              }
            }));
  }

  @BeforeEach
  void users() {
    access.reset();
    access.with("shop", "s1", "read,write default/orders:", "read default/public:");
  }

  private Channel shop() {
    return channelAs("shop", "s1");
  }

  private WatchReader watch(String prefix) throws InterruptedException {
    WatchReader watch = new WatchReader(shop(), "", prefix, "");
    watch.token();
    return watch;
  }

  @Test
  void bothServicesShowOnlyWhatTheUserMayRead() {
    List.of("carts:1", "orders:1", "public:1").forEach(key -> router.set(key, ""));
    KeyValueGrpc.KeyValueBlockingStub store = KeyValueGrpc.newBlockingStub(shop());
    StorageGrpc.StorageBlockingStub storage = StorageGrpc.newBlockingStub(shop());
    assertThat(keys(store.scan(ScanRequest.getDefaultInstance()).getEntriesList()))
        .containsExactly("orders:1", "public:1");
    assertThat(keys(storage.scan(StorageScanRequest.getDefaultInstance()).getEntriesList()))
        .containsExactly("orders:1", "public:1");
    assertRefused(PERMISSION_DENIED, "carts:1", () -> store.get(get("carts:1").build()));
    assertRefused(PERMISSION_DENIED, "public:1", () -> store.set(set("public:1", "").build()));
    assertRefused(
        PERMISSION_DENIED,
        "carts:1",
        () -> storage.get(StorageGetRequest.newBuilder().setKey(copyFromUtf8("carts:1")).build()));
  }

  @Test
  void aWatchSendsOnlyWhatItsUserMayRead() throws Exception {
    assertThat(new WatchReader(shop(), "", "carts:", "").end()).isEqualTo(PERMISSION_DENIED);
    try (WatchReader watch = watch("")) {
      router.set("carts:1", "hidden");
      router.set("orders:1", "of the same shard");
      assertThat(watch.nextKey()).isEqualTo("orders:1");
    }
  }

  @Test
  void aWatchEndsWhenItsUserMayReadLess() throws Exception {
    WatchReader all = watch("");
    WatchReader orders = watch("orders:");
    try (WatchReader unaffected = watch("public:")) {
      access.with("shop", "s1", "read default/public:");
      router.set("orders:1", "hidden");
      router.set("public:1", "");
      assertThat(all.end()).isEqualTo(ABORTED);
      assertThat(orders.end()).isEqualTo(PERMISSION_DENIED);
      assertThat(unaffected.nextKey()).isEqualTo("public:1");
    }
  }

  @Test
  void aWatchEndsIfItsUserCouldReadLessWhileTheClientDidNotRead() {
    Caller caller = access.callerOf(null, Optional.of("shop"));
    LiveSettings settings = LiveSettings.of(ConfigFactory.empty());
    Router guarded =
        new GuardedRouter(router, caller, FixedAccess.NO_AUDIT, settings.get()::limits);
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    try {
      MemoryAccount account =
          new MemoryAccount(
              new MemoryRules(256 << 20, 112 << 20, MemoryRules.NO_CAP), (_, _) -> {});
      GrpcCall call =
          new GrpcCall(
              caller, new Routers(List.of(guarded)), null, settings, account, loop, loop, null);
      WatchResponses watch = WatchResponses.open(call, WatchRequest.getDefaultInstance());
      Runnable read =
          () -> CompletableFuture.supplyAsync(watch::next, loop).thenCompose(next -> next).join();
      read.run(); // the first token

      access.with("shop", "s1", "read default/public:");
      router.set("orders:1", "left out");
      users();
      router.set("orders:2", "must not follow silently");

      assertThatThrownBy(read::run)
          .hasMessageContaining("the permissions of the user have changed");
    } finally {
      loop.shutdownNow();
    }
  }

  @Test
  void aWatchEndsWhenItsUserIsRemoved() throws Exception {
    WatchReader watch = watch("");
    access.remove("shop");
    router.set("orders:1", "hidden");
    assertThat(watch.end()).isIn(UNAUTHENTICATED, PERMISSION_DENIED);
  }
}
