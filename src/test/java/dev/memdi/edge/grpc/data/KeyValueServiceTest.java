package dev.memdi.edge.grpc.data;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Consistency;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.http.InMemoryRouter;
import dev.memdi.grpc.v1.Ack;
import dev.memdi.grpc.v1.BatchRequest;
import dev.memdi.grpc.v1.BatchResponse;
import dev.memdi.grpc.v1.Condition;
import dev.memdi.grpc.v1.DeleteRequest;
import dev.memdi.grpc.v1.Entry;
import dev.memdi.grpc.v1.GetManyRequest;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.grpc.v1.GetResponse;
import dev.memdi.grpc.v1.IncrementRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.Read;
import dev.memdi.grpc.v1.ScanRequest;
import dev.memdi.grpc.v1.ScanResponse;
import dev.memdi.grpc.v1.SetRequest;
import dev.memdi.grpc.v1.SetResponse;
import dev.memdi.routing.Routers;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class KeyValueServiceTest extends GrpcEdgeFixture {
  private final InMemoryRouter cache = InMemoryRouter.cache();

  @Override
  public LiveSettings settings() {
    return LiveSettings.of(ConfigFactory.parseString("memdi.node.grpc.port = 0"));
  }

  @Override
  public Routers routers() {
    return new Routers(List.of(router, cache));
  }

  private KeyValueGrpc.KeyValueBlockingStub stub() {
    return KeyValueGrpc.newBlockingStub(channel());
  }

  static SetRequest.Builder set(String key, String value) {
    return SetRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
  }

  static GetRequest.Builder get(String key) {
    return GetRequest.newBuilder().setKey(copyFromUtf8(key));
  }

  static BatchRequest.Change.Builder change() {
    return BatchRequest.Change.newBuilder();
  }

  static List<String> keys(List<Entry> entries) {
    return entries.stream().map(entry -> entry.getKey().toStringUtf8()).toList();
  }

  static StatusRuntimeException assertRefused(Status.Code code, String why, Runnable call) {
    StatusRuntimeException failure = failure(call::run);
    assertThat(failure.getStatus().getCode()).as(failure.getMessage()).isEqualTo(code);
    assertThat(failure.getStatus().getDescription()).contains(why);
    assertThat(outcome(failure)).isEqualTo("refused");
    return failure;
  }

  private void assertInvalid(String why, Runnable call) {
    assertRefused(INVALID_ARGUMENT, why, call);
    assertThat(router.requests).isEmpty();
  }

  @Test
  void bytesAreSetReadAndDeleted() {
    ByteString bytes = ByteString.fromHex("00ff80");
    GetRequest get = GetRequest.newBuilder().setKey(bytes).build();
    DeleteRequest delete = DeleteRequest.newBuilder().setKey(bytes).build();
    SetResponse set = stub().set(SetRequest.newBuilder().setKey(bytes).setValue(bytes).build());
    assertThat(set.getCreated()).isTrue();

    Entry entry =
        Entry.newBuilder().setKey(bytes).setValue(bytes).setRevision(set.getRevision()).build();
    assertThat(stub().get(get)).isEqualTo(GetResponse.newBuilder().setEntry(entry).build());
    assertThat(stub().delete(delete).getExisted()).isTrue();
    assertThat(stub().delete(delete).getExisted()).isFalse();
    assertThat(stub().get(get).hasEntry()).isFalse();
  }

  @Test
  void theKeyspaceGivesAckAndReadUnlessTheRequestDoes() {
    assertThat(stub().set(set("a", "1").build()).getAck()).isEqualTo(Ack.ACK_QUORUM);
    assertThat(stub().set(set("a", "2").setKeyspace("cache").build()).getAck())
        .isEqualTo(Ack.ACK_LEADER);
    assertThat(stub().set(set("a", "1").setAck(Ack.ACK_DISK).build()).getAck())
        .isEqualTo(Ack.ACK_DISK);

    GetResponse cached = stub().get(get("a").setKeyspace("cache").build());
    assertThat(cached.getEntry().getValue()).isEqualTo(copyFromUtf8("2"));
    assertThat(cached.getFreshness().getStaleness().getNanos()).isEqualTo(7_000_000);
    stub().get(get("a").setKeyspace("cache").setRead(Read.READ_LINEARIZABLE).build());
    assertThat(cache.lastRequest().consistency()).isEqualTo(Consistency.LINEARIZABLE);
    assertRefused(NOT_FOUND, "nope", () -> stub().get(get("a").setKeyspace("nope").build()));
  }

  @Test
  void aWriteNeedsItsCondition() {
    Condition.Builder absent = Condition.newBuilder().setExists(false);
    long first = stub().set(set("a", "1").setCondition(absent).build()).getRevision();
    for (Condition.Builder wrong :
        List.of(
            absent,
            Condition.newBuilder().setRevision(first + 1),
            Condition.newBuilder().setRevision(0),
            Condition.newBuilder().setValue(ByteString.EMPTY))) {
      StatusRuntimeException failed =
          assertRefused(
              FAILED_PRECONDITION, "", () -> stub().set(set("a", "x").setCondition(wrong).build()));
      assertThat(failed.getTrailers().get(CallFailure.REVISION)).isEqualTo(Long.toString(first));
    }
    DeleteRequest delete =
        DeleteRequest.newBuilder()
            .setKey(copyFromUtf8("a"))
            .setCondition(Condition.newBuilder().setValue(copyFromUtf8("2")))
            .build();
    assertRefused(FAILED_PRECONDITION, "", () -> stub().delete(delete));
    stub().set(set("a", "2").setCondition(Condition.newBuilder().setRevision(first)).build());
    assertThat(stub().delete(delete).getExisted()).isTrue();
  }

  @Test
  void aTtlIsSetKeptAndRemoved() {
    Duration ttl = Duration.newBuilder().setSeconds(90).setNanos(5_000_000).build();
    stub().set(set("a", "1").setTtl(ttl).build());
    stub().set(set("a", "2").setKeepTtl(true).build());
    assertThat(stub().get(get("a").build()).getEntry().getTtl()).isEqualTo(ttl);
    stub().set(set("a", "3").setKeepTtl(false).build());
    assertThat(stub().get(get("a").build()).getEntry().hasTtl()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "0, 999999",
    "-1, 0",
    "5, -1",
    "1, 1000000000",
    "3153600000, 1000000",
    "9223372036854775807, 0"
  })
  void aBadTtlIsRejected(long seconds, int nanos) {
    Duration.Builder ttl = Duration.newBuilder().setSeconds(seconds).setNanos(nanos);
    assertInvalid("ttl: ", () -> stub().set(set("a", "1").setTtl(ttl).build()));
  }

  @Test
  void missingAndUnknownFieldsAreRejected() {
    assertInvalid("the key is empty", () -> stub().get(get("").build()));
    assertInvalid("the key is empty", () -> stub().set(set("", "1").build()));
    assertInvalid("the key is empty", () -> stub().delete(DeleteRequest.getDefaultInstance()));
    assertInvalid("ack: ", () -> stub().set(set("a", "1").setAckValue(99).build()));
    assertInvalid("read: ", () -> stub().get(get("a").setReadValue(99).build()));
    for (Condition.Builder bad :
        List.of(Condition.newBuilder(), Condition.newBuilder().setRevision(-1))) {
      assertInvalid("condition: ", () -> stub().set(set("a", "1").setCondition(bad).build()));
    }
    for (BatchRequest.Change.Builder bad :
        List.of(
            change(),
            change().setSet(set("a", "1").setKeyspace("cache")),
            change().setSet(set("a", "1").setAck(Ack.ACK_DISK)))) {
      assertInvalid(
          "changes: ", () -> stub().batch(BatchRequest.newBuilder().addChanges(bad).build()));
    }
  }

  @Test
  void listsAndPagesAreLimited() {
    for (int count : List.of(0, 1001)) {
      List<ByteString> keys = Collections.nCopies(count, copyFromUtf8("a"));
      List<BatchRequest.Change> changes =
          Collections.nCopies(count, change().setSet(set("a", "1")).build());
      assertInvalid(
          "keys: has " + count,
          () -> stub().getMany(GetManyRequest.newBuilder().addAllKeys(keys).build()));
      assertInvalid(
          "changes: has " + count,
          () -> stub().batch(BatchRequest.newBuilder().addAllChanges(changes).build()));
    }
    for (int limit : List.of(1001, -1)) {
      assertInvalid("limit: ", () -> stub().scan(ScanRequest.newBuilder().setLimit(limit).build()));
    }
  }

  @Test
  void anIncrementAddsOneUnlessItHasADelta() {
    IncrementRequest.Builder add = IncrementRequest.newBuilder().setKey(copyFromUtf8("n"));
    assertThat(stub().increment(add.build()).getValue()).isEqualTo(1);
    assertThat(stub().increment(add.setDelta(0).build()).getValue()).isEqualTo(1);
    assertThat(stub().increment(add.setDelta(-5).build()).getValue()).isEqualTo(-4);
  }

  @Test
  void getManyReturnsTheKeysThatExistInOrder() {
    router.set("a", "1");
    router.set("c", "3");
    GetManyRequest.Builder request = GetManyRequest.newBuilder();
    List.of("c", "b", "a").forEach(key -> request.addKeys(copyFromUtf8(key)));
    assertThat(stub().getMany(request.build()).getEntriesList())
        .extracting(entry -> entry.getKey().concat(entry.getValue()).toStringUtf8())
        .containsExactly("c3", "a1");
  }

  @Test
  void aBatchIsDoneOnlyIfItsChecksHold() {
    BatchRequest batch =
        BatchRequest.newBuilder()
            .addChecks(
                BatchRequest.Check.newBuilder()
                    .setKey(copyFromUtf8("{a}lock"))
                    .setCondition(Condition.newBuilder().setExists(true)))
            .addChanges(change().setSet(set("{a}n", "41")))
            .addChanges(
                change().setIncrement(IncrementRequest.newBuilder().setKey(copyFromUtf8("{a}n"))))
            .addChanges(
                change().setDelete(DeleteRequest.newBuilder().setKey(copyFromUtf8("{a}lock"))))
            .build();
    assertRefused(FAILED_PRECONDITION, "{a}lock", () -> stub().batch(batch));
    router.set("{a}lock", "");
    BatchResponse done = stub().batch(batch);
    assertThat(done.getAck()).isEqualTo(Ack.ACK_QUORUM);
    assertThat(done.getResults(0).getSet().getCreated()).isTrue();
    assertThat(done.getResults(1).getIncrement().getValue()).isEqualTo(42);
    assertThat(done.getResults(2).getDelete().getExisted()).isTrue();
  }

  @Test
  void aScanHasAHundredKeysUnlessItHasALimit() {
    for (int i = 100; i <= 200; i++) {
      router.set("k" + i, "");
    }
    router.set("other", "");
    ScanRequest.Builder scan = ScanRequest.newBuilder().setPrefix(copyFromUtf8("k"));
    assertThat(stub().scan(scan.build()).getEntriesCount()).isEqualTo(100);
    assertThat(stub().scan(scan.setLimit(2).build()).getMore()).isTrue();
    ScanResponse last = stub().scan(scan.setAfter(copyFromUtf8("k199")).build());
    assertThat(keys(last.getEntriesList())).containsExactly("k200");
    assertThat(last.getMore()).isFalse();
  }

  @Test
  void pagesOfLargeValuesFitAClientWithDefaultSettings() {
    List<String> all = List.of("a", "b", "c", "d", "e");
    all.forEach(key -> router.set(key, "x".repeat(1 << 20)));
    ScanRequest.Builder scan = ScanRequest.newBuilder();
    List<String> seen = new ArrayList<>();
    ScanResponse page;
    do {
      page = stub().scan(scan.build());
      assertThat(page.getSerializedSize()).isLessThan(4 << 20);
      seen.addAll(keys(page.getEntriesList()));
      scan.setAfter(page.getEntriesList().getLast().getKey());
    } while (page.getMore());
    assertThat(seen).isEqualTo(all);
  }
}
