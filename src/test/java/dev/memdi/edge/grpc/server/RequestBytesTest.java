package dev.memdi.edge.grpc.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.memory.Accounts;
import dev.memdi.routing.ClientMemory;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;

/** A client that ignores a refusal and continues to send loses its stream. */
class RequestBytesTest {
  private final ClientMemory memory = Accounts.replies(1 << 20, Runnable::run);
  private final GrpcBackend backend =
      new GrpcBackend(GrpcEdgeFixture.SETTINGS, null, null, null, null, memory, Runnable::run);
  private final RequestBytes request =
      (RequestBytes) RequestBytes.factory(backend).newServerStreamTracer("set", new Metadata());

  private void assertResetAfterSixteenMebibytes() {
    request.inboundWireSize(15 << 20);

    assertThatThrownBy(() -> request.inboundWireSize(2 << 20))
        .isInstanceOf(StatusRuntimeException.class);
  }

  @Test
  void bytesOfARefusedRequestAreBounded() {
    assertResetAfterSixteenMebibytes();
  }

  @Test
  void bytesAfterTheEndOfACallAreBounded() {
    request.callEnded();
    assertResetAfterSixteenMebibytes();
  }
}
