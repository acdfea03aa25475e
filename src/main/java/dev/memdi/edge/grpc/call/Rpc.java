package dev.memdi.edge.grpc.call;

import dev.memdi.access.Need;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A method of a service, with the permission that its caller needs and its handler. Handlers run on
 * an event loop and must not block. They throw a {@link CallFailure}, or fail their result with
 * one.
 */
public record Rpc<Q, R>(MethodDescriptor<Q, R> method, Need needs, Handler<Q, R> handler) {
  /** Answers the requests of a call. */
  public sealed interface Handler<Q, R> {}

  /** Has one response for one request. */
  public record Unary<Q, R>(BiFunction<GrpcCall, Q, CompletionStage<R>> answer)
      implements Handler<Q, R> {}

  /** The result of a unary handler that may wait for long. */
  public interface Waiting {
    /** Makes it complete soon, since the node stops. */
    void stopWaiting();

    /** Whether it may wait for another client. That does not change once the handler returns. */
    default boolean blocks() {
      return false;
    }

    /** Its call has ended, so no client gets the result. */
    default void abandon() {
      stopWaiting();
    }
  }

  /** The result of a unary handler that must know when the socket has taken all of it. */
  public interface Followed {
    void wasSent();
  }

  /** Has a stream of responses for one request. */
  public record Streaming<Q, R>(BiFunction<GrpcCall, Q, ResponseSource<R>> open)
      implements Handler<Q, R> {}

  /** Answers each request of a stream at once. */
  public record Dialogue<Q, R>(Function<Q, R> answer) implements Handler<Q, R> {}

  public static <Q, R> Rpc<Q, R> unary(
      MethodDescriptor<Q, R> method,
      Need needs,
      BiFunction<GrpcCall, Q, CompletionStage<R>> answer) {
    return new Rpc<>(method, needs, new Unary<>(answer));
  }

  public static <Q, R> Rpc<Q, R> stream(
      MethodDescriptor<Q, R> method, Need needs, BiFunction<GrpcCall, Q, ResponseSource<R>> open) {
    return new Rpc<>(method, needs, new Streaming<>(open));
  }

  /** The full name, such as {@code memdi.v1.KeyValue/Get}. */
  public String name() {
    return method.getFullMethodName();
  }
}
