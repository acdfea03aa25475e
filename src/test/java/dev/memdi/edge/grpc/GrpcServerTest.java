package dev.memdi.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.UnknownFieldSet;
import dev.memdi.access.Need;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.Freeze;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.ResponseSource;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.edge.grpc.server.GrpcServer;
import dev.memdi.grpc.v1.Entry;
import dev.memdi.grpc.v1.GetManyRequest;
import dev.memdi.grpc.v1.GetResponse;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.SetRequest;
import dev.memdi.grpc.v1.SetResponse;
import dev.memdi.grpc.v1.WatchResponse;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import dev.memdi.testing.Await;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statuses, limits and the stop of a server whose handlers the test controls. */
@Timeout(60)
class GrpcServerTest extends GrpcEdgeFixture {
  private static final String SET = "memdi.v1.KeyValue/Set";
  private static final String WATCH = "memdi.v1.KeyValue/Watch";
  private static final String HEALTH = "grpc.health.v1.Health/Check";
  private static final byte[] EMPTY = {};
  private static final ByteString PIECE = ByteString.copyFrom(new byte[100_000]);

  private record Write(Duration timeout, CompletableFuture<SetResponse> answer, Executor loop) {}

  private final List<Write> writes = new CopyOnWriteArrayList<>();
  private final AtomicInteger pieces = new AtomicInteger();
  private final AtomicInteger closedStreams = new AtomicInteger();
  private ClientMemory memory = Accounts.replies(0, Runnable::run);
  private GrpcServer server;
  private ManagedChannel client;

  private final class EndlessPieces implements ResponseSource<WatchResponse> {
    @Override
    public CompletionStage<Optional<WatchResponse>> next() {
      pieces.incrementAndGet();
      var event = WatchResponse.Event.newBuilder().setValue(PIECE);
      return CompletableFuture.completedFuture(
          Optional.of(WatchResponse.newBuilder().addEvents(event).build()));
    }

    @Override
    public void close() {
      closedStreams.incrementAndGet();
    }
  }

  @Override
  ClientMemory memory(LiveSettings settings) {
    return memory;
  }

  private ChildAccount requests() {
    return memory.account().child(Use.REQUESTS);
  }

  @BeforeEach
  void startServer() {
    memory = Accounts.replies(SETTINGS.get().node().clientMemory(), Runnable::run);

    writes.clear();
    pieces.set(0);
    closedStreams.set(0);
    GetResponse large =
        GetResponse.newBuilder().setEntry(Entry.newBuilder().setValue(PIECE)).build();
    server =
        start(
            settingsWith("memdi.node.grpc.max-clients = 2, memdi.node.grpc.max-calls = 12"),
            List.of(
                Rpc.unary(
                    KeyValueGrpc.getSetMethod(),
                    Need.WRITE,
                    (call, _) -> {
                      Write write =
                          new Write(call.timeout(), new CompletableFuture<>(), call.loop());
                      writes.add(write);
                      return write.answer;
                    }),
                Rpc.unary(
                    KeyValueGrpc.getGetMethod(),
                    Need.READ,
                    (_, _) -> CompletableFuture.completedFuture(large)),
                Rpc.stream(
                    KeyValueGrpc.getWatchMethod(), Need.READ, (_, _) -> new EndlessPieces())));
    client = channelTo(server.address().getPort());
  }

  @AfterEach
  void endServer() {
    client.shutdownNow();
    server.end(Duration.ZERO).toCompletableFuture().join();
  }

  private static byte[] valueOf(int size) {
    return SetRequest.newBuilder()
        .setValue(ByteString.copyFrom(new byte[size]))
        .build()
        .toByteArray();
  }

  /** Begins a write, and waits until its handler has it. */
  private RawCall write(CallOptions options, byte[] request) {
    int before = writes.size();
    RawCall call = new RawCall(client, SET, options, request);
    Await.that("the write has begun", () -> writes.size() > before);
    return call;
  }

  private RawCall failedWith(RuntimeException failure) {
    RawCall call = write(CallOptions.DEFAULT, EMPTY);
    writes.getLast().answer.completeExceptionally(failure);
    return call;
  }

  private void roundTrip() {
    assertThat(new RawCall(client, HEALTH, EMPTY).status().isOk()).isTrue();
  }

  @Test
  void onlyARefusedWriteIsUnavailable() {
    failedWith(CallFailure.of(new Refusal.Unavailable("no leader")))
        .isRefused(Code.UNAVAILABLE, "no leader");
    failedWith(CallFailure.of(Freeze.FROZEN)).isRefused(Code.FAILED_PRECONDITION, "frozen");
    failedWith(CallFailure.of(Refusal.Busy.FULL)).isRefused(Code.RESOURCE_EXHAUSTED, "memory");
    failedWith(CallFailure.of(new Outcome.Unknown("no answer")))
        .endsWith(Code.UNKNOWN, "unknown", "no answer");
    failedWith(Code.UNAVAILABLE.toStatus().asRuntimeException())
        .endsWith(Code.UNKNOWN, "unknown", "internal error");
    assertThat(meters.scrape())
        .contains("memdi_grpc_requests_seconds_count{method=\"" + SET + "\",status=\"unknown\"}");
  }

  @Test
  void longMessageStillFitsIntoTheTrailers() {
    failedWith(CallFailure.invalid("€".repeat(20_000) + " is wrong"))
        .isRefused(Code.INVALID_ARGUMENT, "is wrong");
  }

  @Test
  void timeoutEndsBeforeTheDeadline() {
    write(CallOptions.DEFAULT.withDeadlineAfter(40, TimeUnit.SECONDS), EMPTY);
    write(CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.DAYS), EMPTY);
    write(CallOptions.DEFAULT, EMPTY);
    assertThat(writes.get(0).timeout).isBetween(Duration.ofSeconds(20), Duration.ofMillis(39_750));
    assertThat(writes.get(1).timeout).isEqualTo(Duration.ofMinutes(1));
    assertThat(writes.get(2).timeout).isEqualTo(SETTINGS.get().requests().timeout());
  }

  @Test
  void badMessagesAreRefusedBeforeTheirHandler() {
    new RawCall(client, SET, new byte[] {10, 99, 1})
        .isRefused(Code.INVALID_ARGUMENT, "not a valid memdi.v1.SetRequest");
    new RawCall(client, SET).isRefused(Code.INVALID_ARGUMENT, "no complete request");
    new RawCall(client, SET, EMPTY, EMPTY)
        .isRefused(Code.INVALID_ARGUMENT, "too many request messages");
    new RawCall(client, SET, valueOf(5_000_000))
        .isRefused(Code.RESOURCE_EXHAUSTED, "over the limit of 139264 bytes");
    new RawCall(client, SET, CallOptions.DEFAULT.withCompression("gzip"), EMPTY)
        .endsWith(Code.UNIMPLEMENTED, null, "gzip");
    new RawCall(client, HEALTH, valueOf(2000)).isRefused(Code.RESOURCE_EXHAUSTED, "1024 bytes");
    assertThat(writes).isEmpty();
    Await.that("they all have released their memory", () -> requests().used() == 0);
    write(CallOptions.DEFAULT, valueOf(139_000));
  }

  @Test
  void elementsAreCountedBeforeTheyAreParsed() {
    byte[] keys =
        GetManyRequest.newBuilder()
            .addAllKeys(Collections.nCopies(50_000, ByteString.EMPTY))
            .build()
            .toByteArray();
    new RawCall(channel(), "memdi.v1.KeyValue/GetMany", keys)
        .isRefused(Code.INVALID_ARGUMENT, "more than 3 elements");
  }

  @Test
  void oversizedHeadersAreRejected() {
    RawCall call = new RawCall(channelWith("x-large", "x".repeat(17_000)), HEALTH, EMPTY);
    assertThat(call.status().getCode()).isIn(Code.INTERNAL, Code.RESOURCE_EXHAUSTED);
  }

  @Test
  void requestCountsUntilItsHandlerIsDone() {
    write(CallOptions.DEFAULT, valueOf(100_000)).call.cancel("gone", null);
    roundTrip();
    assertThat(requests().used()).isGreaterThan(100_000);

    writes.getFirst().answer.complete(SetResponse.getDefaultInstance());

    Await.that("its memory is free", () -> requests().used() == 0);
  }

  @Test
  void requestWaitsForMemory() {
    Reservation others = Accounts.fill(memory.account(), Use.REQUESTS);
    RawCall call = new RawCall(client, SET, valueOf(100_000));
    Await.that("the call waits", () -> requests().waits() == 1);
    assertThat(writes).isEmpty();

    others.close();

    Await.that("the call runs", () -> writes.size() == 1);
    writes.getFirst().answer.complete(SetResponse.getDefaultInstance());
    assertThat(call.status().getCode()).isEqualTo(Code.OK);
  }

  @Test
  void furtherCallsOfAConnectionAreRefusedFarAboveTheLimit() {
    write(CallOptions.DEFAULT, valueOf(100));
    List<Reservation> others =
        Stream.generate(() -> memory.account().reserve(Use.REQUESTS)).limit(4).toList();
    others.forEach(other -> other.set(requests().limit()));

    new RawCall(client, SET, valueOf(10_000))
        .isRefused(Code.RESOURCE_EXHAUSTED, "the memory for requests");

    others.forEach(Reservation::close);
    write(CallOptions.DEFAULT, valueOf(10_000));
    writes.forEach(write -> write.answer.complete(SetResponse.getDefaultInstance()));
    Await.that("their memory is free", () -> requests().used() == 0);
  }

  @Test
  void largeRequestIsRefusedWhileTheHeapIsNearlyFull() {
    HeapGuard guard = backend(settings()).memory().account().guard();
    guard.collected(95, 100, true);
    try {
      new RawCall(client, SET, valueOf(100_000))
          .isRefused(Code.RESOURCE_EXHAUSTED, "the memory for requests");
    } finally {
      guard.collected(0, 100, true);
    }
  }

  @Test
  void openStreamDoesNotKeepTheMemoryOfItsRequest() {
    byte[] padded =
        UnknownFieldSet.newBuilder()
            .addField(999, UnknownFieldSet.Field.newBuilder().addLengthDelimited(PIECE).build())
            .build()
            .toByteArray();
    assertThat(new RawCall(client, WATCH, padded).firstCode()).isEqualTo(Code.OK);
    assertThat(requests().used()).isZero();
  }

  @Test
  void cancelledCallsCountUntilTheirHandlersAreDone() {
    for (int i = 0; i < 24; i++) {
      write(CallOptions.DEFAULT, EMPTY).call.cancel("gone", null);
    }
    new RawCall(client, SET, EMPTY).isRefused(Code.RESOURCE_EXHAUSTED, "cancelled calls");
    writes.forEach(write -> write.answer.complete(SetResponse.getDefaultInstance()));
    // The answers are tasks of the loop, which would read a new call first.
    CompletableFuture.runAsync(() -> {}, writes.getLast().loop).join();
    write(CallOptions.DEFAULT, EMPTY);
  }

  @Test
  @Tag("long")
  void streamWaitsForItsReaderAndEndsOnCancel() {
    RawCall watch = new RawCall(client, WATCH, EMPTY);
    Await.that("the stream has begun", () -> pieces.get() > 0);
    for (int i = 0; i < 120; i++) {
      roundTrip(); // each lets the server's loop continue with the stream
    }
    int unread = pieces.get();
    assertThat(unread).as("pieces in the client's window").isLessThan(110);
    watch.call.request(unread + 20);
    Await.that("the stream goes on", () -> watch.responses.size() == unread + 20);
    watch.call.cancel("enough", null);
    Await.that("the source is closed", () -> closedStreams.get() == 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"memdi.v1.KeyValue/Get", WATCH})
  void readsAreRefusedWhileTheirResponsesPileUp(String method) throws Exception {
    try (Socket socket = new Socket("127.0.0.1", server.address().getPort())) {
      var out = socket.getOutputStream();
      out.write(
          "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII));
      for (int stream = 1; stream < 20; stream += 2) {
        out.write(emptyCall(method, stream));
      }
      Await.that(
          "two responses wait, and the other reads are refused",
          () ->
              meters
                  .scrape()
                  .contains("count{method=\"" + method + "\",status=\"resource_exhausted\"} 8"));
      assertThat(backend(SETTINGS).memory().used()).as("the memory for clients").isPositive();
    }
    Await.that("that memory is free", () -> backend(SETTINGS).memory().used() == 0);
  }

  /** The frames HEADERS and DATA of a call with an empty request. */
  private static byte[] emptyCall(String method, int stream) {
    StringBuilder headers = new StringBuilder();
    Stream.of(
            ":method POST",
            ":scheme http",
            ":path /" + method,
            "content-type application/grpc",
            "te trailers")
        .forEach(line -> {
          headers.append('\0');
          Stream.of(line.split(" "))
              .forEach(part -> headers.append((char) part.length()).append(part));
        });
    String id = "\0\0\0" + (char) stream;
    return ("\0\0"
            + (char) headers.length()
            + "\1\4"
            + id
            + headers
            + "\0\0\5\0\1"
            + id
            + "\0".repeat(5))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  @Test
  void rubbishEndsOnlyItsOwnConnection() throws Exception {
    roundTrip();
    try (Socket socket = new Socket("127.0.0.1", server.address().getPort())) {
      socket
          .getOutputStream()
          .write("GET /kv/a HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
          .startsWith("HTTP/1.1 400")
          .contains("this is memdi's gRPC port");
    }
    roundTrip();
  }

  @Test
  void clientsBeyondTheLimitAreRejected() throws Exception {
    roundTrip();
    int port = server.address().getPort();
    try (Socket second = new Socket("127.0.0.1", port)) {
      second.getOutputStream().write('P');
      assertThat(second.getInputStream().read()).as("the server's settings").isZero();
      try (Socket third = new Socket("127.0.0.1", port)) {
        third.getOutputStream().write('P');
        assertThat(new String(third.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
            .endsWith("(memdi.node.grpc.max-clients)");
      }
      assertThat(server.isRejecting()).isTrue();
    }
    Await.that("there is room again", () -> !server.isRejecting());
  }

  @Test
  @Tag("long")
  void stopEndsWhileTheEventLoopsHang() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    threads.forEach(loop -> loop.execute(released::join));
    try {
      assertThat(
              CompletableFuture.supplyAsync(() -> server.end(Duration.ZERO))
                  .thenCompose(end -> end))
          .succeedsWithin(Duration.ofSeconds(30));
    } finally {
      released.complete(null);
    }
  }

  @Test
  void stopAnswersWritesAndReportsTheRestAsUnknown() {
    RawCall answered = write(CallOptions.DEFAULT, EMPTY);
    RawCall stuck = write(CallOptions.DEFAULT, EMPTY);
    RawCall watch = new RawCall(client, "grpc.health.v1.Health/Watch", EMPTY);
    assertThat(watch.firstCode()).isEqualTo(Code.OK);

    CompletionStage<?> drained = server.drain(Duration.ofMinutes(1));
    watch.isRefused(Code.UNAVAILABLE, "stopping");
    writes.getFirst().answer.complete(SetResponse.getDefaultInstance());
    assertThat(answered.status().isOk()).isTrue();
    assertThat(drained.toCompletableFuture()).isNotDone();

    var _ = server.end(Duration.ZERO);
    stuck.endsWith(Code.UNKNOWN, "unknown", "stopped");
    assertThat(drained).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void reflectionListsAndDescribesTheServices() throws Exception {
    RawCall call =
        new RawCall(
            client,
            "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
            ServerReflectionRequest.newBuilder().setListServices("").build().toByteArray(),
            ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol("memdi.v1.KeyValue.Get")
                .build()
                .toByteArray(),
            ServerReflectionRequest.newBuilder()
                .setFileByFilename("none.proto")
                .build()
                .toByteArray());
    assertThat(call.status().isOk()).isTrue();
    assertThat(
            ServerReflectionResponse.parseFrom(call.responses.get(0))
                .getListServicesResponse()
                .getServiceList())
        .map(service -> service.getName())
        .containsExactly(
            "grpc.health.v1.Health", "grpc.reflection.v1.ServerReflection", "memdi.v1.KeyValue");
    var files =
        ServerReflectionResponse.parseFrom(call.responses.get(1)).getFileDescriptorResponse();
    assertThat(files.getFileDescriptorProtoList())
        .map(file -> FileDescriptorProto.parseFrom(file).getName())
        .contains("memdi/v1/key_value.proto", "google/protobuf/duration.proto");
    assertThat(
            ServerReflectionResponse.parseFrom(call.responses.get(2))
                .getErrorResponse()
                .getErrorCode())
        .isEqualTo(Code.NOT_FOUND.value());
  }
}
