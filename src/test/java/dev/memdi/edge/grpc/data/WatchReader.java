package dev.memdi.edge.grpc.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.WatchRequest;
import dev.memdi.grpc.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A watch that reads a response only when the test asks for one. */
final class WatchReader implements AutoCloseable {
  private final ClientCall<WatchRequest, WatchResponse> call;
  private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

  WatchReader(Channel channel, String keyspace, String prefix, String token) {
    call = channel.newCall(KeyValueGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            received.add(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            received.add(status);
          }
        },
        new Metadata());
    call.sendMessage(
        WatchRequest.newBuilder()
            .setKeyspace(keyspace)
            .setPrefix(ByteString.copyFromUtf8(prefix))
            .setResumeToken(token)
            .build());
    call.halfClose();
  }

  private Object take() throws InterruptedException {
    call.request(1);
    return received.poll(60, TimeUnit.SECONDS);
  }

  private static boolean isOnlyToken(Object next) {
    return next instanceof WatchResponse response
        && response.getEventsCount() == 0
        && !response.hasGap();
  }

  private Object takeOtherThanToken() throws InterruptedException {
    Object next = take();
    while (isOnlyToken(next)) {
      next = take();
    }
    return next;
  }

  /** Reads a response that must have only a token, as the first one does. */
  String token() throws InterruptedException {
    Object next = take();
    assertThat(next).matches(WatchReader::isOnlyToken);
    return ((WatchResponse) next).getResumeToken();
  }

  /** The next response with events or a gap. */
  WatchResponse next() throws InterruptedException {
    Object next = takeOtherThanToken();
    assertThat(next).isInstanceOf(WatchResponse.class);
    return (WatchResponse) next;
  }

  String nextKey() throws InterruptedException {
    return next().getEvents(0).getKey().toStringUtf8();
  }

  /** The status of the call, which must end without another change. */
  Status.Code end() throws InterruptedException {
    Object next = takeOtherThanToken();
    assertThat(next).isInstanceOf(Status.class);
    return ((Status) next).getCode();
  }

  /** The status of the call, after the changes that were on their way. */
  Status.Code endAfterChanges() throws InterruptedException {
    Object next = take();
    while (next instanceof WatchResponse) {
      next = take();
    }
    return ((Status) next).getCode();
  }

  @Override
  public void close() {
    call.cancel("the test is done", null);
  }
}
