package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdSocket.OK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.RunCommandRequest;
import dev.memdi.grpc.v1.ScanRequest;
import dev.memdi.grpc.v1.SetRequest;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Protocol;
import dev.memdi.multijvm.Crowd.Reading;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Makes the calls of a crowd with gRPC and the Java client. A group shares its connections. */
final class CrowdLibraries implements AutoCloseable {
  private static final int CHANNELS = 16;
  private static final int JAVA_CLIENTS = 4;

  private record Slot(Group group, Node node, int number) {}

  private final CrowdCluster cluster;
  private final String keyspace;
  private final Map<Slot, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Map<Slot, MemdiClient> clients = new ConcurrentHashMap<>();
  private final Map<Slot, KeyValues> keyValues = new ConcurrentHashMap<>();

  CrowdLibraries(CrowdCluster cluster, String keyspace) {
    this.cluster = cluster;
    this.keyspace = keyspace;
  }

  /** Returns the answer, for {@link CrowdAnswers}. */
  CompletableFuture<String> call(Group group, Node node, int number, List<byte[]> words) {
    if (group.protocol() == Protocol.GRPC) {
      Channel channel =
          channels.computeIfAbsent(new Slot(group, node, number % CHANNELS), this::open);
      return overGrpc(channel, words, group.reading());
    }
    try {
      Slot slot = new Slot(group, node, number % JAVA_CLIENTS);
      return inJava(keyValues.computeIfAbsent(slot, this::connect), words)
          .handle((_, failure) -> failure == null ? OK : describe(failure))
          .toCompletableFuture();
    } catch (RefusedException | IllegalArgumentException e) {
      return CompletableFuture.completedFuture(describe(e));
    }
  }

  private KeyValues connect(Slot slot) {
    String url = "memdi://127.0.0.1:" + slot.node().respPort();
    return clients.computeIfAbsent(slot, _ -> MemdiClient.connect(url)).keyspace(keyspace);
  }

  private static CompletionStage<?> inJava(KeyValues keys, List<byte[]> words) {
    List<Bytes> all = words.stream().map(Bytes::wrap).toList();
    return switch (nameAndSize(words)) {
      case "SET 3" -> keys.set(Key.utf8(all.get(1).utf8()), all.get(2));
      case "GET 2" -> keys.get(Key.utf8(all.get(1).utf8()));
      case CrowdCall.SCAN_VALUES + " 2" -> keys.scan(all.get(1), Optional.empty(), 1000);
      default -> keys.call(all);
    };
  }

  private static String describe(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    Object kind = cause instanceof RefusedException refused ? refused.refusal() : cause;
    return "Java-" + kind.getClass().getSimpleName() + " " + cause.getMessage();
  }

  private ManagedChannel open(Slot slot) {
    return NettyChannelBuilder.forAddress(
            new InetSocketAddress("127.0.0.1", cluster.grpcPort(slot.node())))
        .usePlaintext()
        .disableRetry()
        .flowControlWindow(64 << 10)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private CompletableFuture<String> overGrpc(Channel channel, List<byte[]> words, Reading reading) {
    List<ByteString> all = words.stream().map(UnsafeByteOperations::unsafeWrap).toList();
    return switch (nameAndSize(words)) {
      case "SET 3" -> {
        var set = SetRequest.newBuilder().setKey(all.get(1)).setValue(all.get(2));
        yield unary(
            channel, KeyValueGrpc.getSetMethod(), set.setKeyspace(keyspace).build(), reading);
      }
      case "GET 2" -> {
        var get = GetRequest.newBuilder().setKey(all.get(1)).setKeyspace(keyspace);
        yield unary(channel, KeyValueGrpc.getGetMethod(), get.build(), reading);
      }
      case CrowdCall.SCAN_VALUES + " 2" -> {
        var scan = ScanRequest.newBuilder().setPrefix(all.get(1)).setLimit(1000);
        yield unary(
            channel, KeyValueGrpc.getScanMethod(), scan.setKeyspace(keyspace).build(), reading);
      }
      default -> {
        var run = RunCommandRequest.newBuilder().addAllWords(all).setKeyspace(keyspace);
        yield unary(channel, KeyValueGrpc.getRunCommandMethod(), run.build(), reading);
      }
    };
  }

  /** Until the caller requests the response, the node can send only one window of it. */
  private static <Q, R> CompletableFuture<String> unary(
      Channel channel, MethodDescriptor<Q, R> method, Q request, Reading reading) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            answer.complete(
                status.isOk() ? OK : "gRPC-" + status.getCode() + " " + status.getDescription());
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    switch (reading) {
      case FAST -> call.request(1);
      case SLOWLY ->
          CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
              .execute(() -> {
                if (!answer.isDone()) {
                  call.request(1);
                }
              });
      case NEVER -> {}
    }
    return answer;
  }

  private static String nameAndSize(List<byte[]> words) {
    return new String(words.getFirst(), ISO_8859_1) + " " + words.size();
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    clients.values().forEach(MemdiClient::close);
  }
}
