package dev.memdi.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.grpc.call.CallFailure;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A call of any method with any bytes. It reads responses only when it is asked to. */
final class RawCall extends ClientCall.Listener<byte[]> {
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream in) {
          try {
            return in.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  final List<byte[]> responses = new CopyOnWriteArrayList<>();
  final ClientCall<byte[], byte[]> call;
  private final CompletableFuture<Status> status = new CompletableFuture<>();
  private final CompletableFuture<Boolean> served = new CompletableFuture<>();
  volatile Metadata trailers;

  RawCall(Channel channel, String method, byte[]... messages) {
    this(channel, method, CallOptions.DEFAULT, messages);
  }

  RawCall(Channel channel, String method, CallOptions options, byte[]... messages) {
    call =
        channel.newCall(
            MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(method)
                .build(),
            options);
    call.start(this, new Metadata());
    for (byte[] message : messages) {
      call.sendMessage(message);
    }
    call.halfClose();
  }

  @Override
  public void onMessage(byte[] message) {
    responses.add(message);
    served.complete(true);
  }

  @Override
  public void onClose(Status end, Metadata given) {
    trailers = given;
    status.complete(end);
    served.complete(false);
  }

  /** Reads all responses, and returns the status. */
  Status status() {
    call.request(Integer.MAX_VALUE);
    return status.orTimeout(30, TimeUnit.SECONDS).join();
  }

  /** Returns OK after the first response of a stream, or else the code of the call. */
  Status.Code firstCode() {
    call.request(1);
    return served.orTimeout(30, TimeUnit.SECONDS).join() ? Status.Code.OK : status().getCode();
  }

  void endsWith(Status.Code code, String outcome, String text) {
    assertThat(status().getCode()).as(status().toString()).isEqualTo(code);
    assertThat(status().getDescription()).contains(text);
    assertThat(trailers.get(CallFailure.OUTCOME)).isEqualTo(outcome);
  }

  void isRefused(Status.Code code, String text) {
    endsWith(code, "refused", text);
  }
}
