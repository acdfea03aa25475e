package dev.memdi.edge.grpc.server;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.Rpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.micrometer.core.instrument.Timer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A method as the server offers it. It parses requests itself, because gRPC answers a malformed one
 * with UNKNOWN, which would mean that it may have been done.
 */
final class ServedMethod<Q, R> {
  /** The fields of a smaller message can't take much memory. */
  private static final int COUNTS_FIELDS_FROM = 64 * 1024;

  private static final MethodDescriptor.Marshaller<byte[]> UNPARSED =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
          return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream in) {
          try {
            byte[] message = new byte[in.available()]; // exact, since it is not compressed
            in.readNBytes(message, 0, message.length);
            return message;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private final Rpc<Q, R> rpc;
  private final GrpcBackend backend;
  private final MethodDescriptor.PrototypeMarshaller<Q> type;
  private final Message prototype;
  private final Parser<? extends Message> parser;
  private final Map<Status.Code, Timer> timers = new ConcurrentHashMap<>();

  ServedMethod(Rpc<Q, R> rpc, GrpcBackend backend) {
    this.rpc = rpc;
    this.backend = backend;
    this.type = (MethodDescriptor.PrototypeMarshaller<Q>) rpc.method().getRequestMarshaller();
    this.prototype = (Message) Objects.requireNonNull(type.getMessagePrototype());
    this.parser = DiscardUnknownFieldsParser.wrap(prototype.getParserForType());
  }

  Rpc<Q, R> rpc() {
    return rpc;
  }

  ServerMethodDefinition<byte[], R> definition() {
    // as a stream of requests, or gRPC would answer a second message with a reset and no reason
    MethodDescriptor.MethodType kind =
        rpc.handler() instanceof Rpc.Unary
            ? MethodDescriptor.MethodType.CLIENT_STREAMING
            : MethodDescriptor.MethodType.BIDI_STREAMING;
    return ServerMethodDefinition.create(
        rpc.method().toBuilder(UNPARSED, rpc.method().getResponseMarshaller())
            .setType(kind)
            .build(),
        (call, headers) -> new ServedCall<>(this, backend, call).start(headers));
  }

  Q parse(byte[] message) {
    try {
      if (message.length >= COUNTS_FIELDS_FROM) {
        limitFields(message);
      }
      return type.getMessageClass().cast(parser.parseFrom(message));
    } catch (IOException e) {
      throw CallFailure.invalid(
          "the request is not a valid %s: %s"
              .formatted(prototype.getDescriptorForType().getFullName(), e.getMessage()));
    }
  }

  /** An empty element takes two bytes in a message, but twenty times as much when it is parsed. */
  private void limitFields(byte[] message) throws IOException {
    long limit = backend.settings().get().limits().batchOperations();
    long max = 2 * limit + prototype.getDescriptorForType().getFields().size(); // with checks
    CodedInputStream in = CodedInputStream.newInstance(message);
    for (long fields = 1; !in.isAtEnd() && in.skipField(in.readTag()); fields++) {
      if (fields > max) {
        throw CallFailure.invalid(
            "the request has more than %d elements (memdi.limits.batch-operations)"
                .formatted(limit));
      }
    }
  }

  void record(Status.Code code, long nanos) {
    timers.computeIfAbsent(code, this::timer).record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(Status.Code code) {
    return Timer.builder("memdi.grpc.requests")
        .description("gRPC calls, until their end")
        .tag("method", rpc.name())
        .tag("status", code.name().toLowerCase(Locale.ROOT))
        .register(backend.meters());
  }
}
