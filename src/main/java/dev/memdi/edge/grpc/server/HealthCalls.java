package dev.memdi.edge.grpc.server;

import dev.memdi.access.Need;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.Probe;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.ResponseSource;
import dev.memdi.edge.grpc.call.Rpc;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The standard health service. The empty name asks for the node's readiness. The name of a service
 * asks whether clients should be sent to this node.
 *
 * @param node checks no permissions, since probes need no user
 */
record HealthCalls(ClusterAdministration node, List<Rpc<?, ?>> served) {

  List<Rpc<?, ?>> calls() {
    return List.of(
        Rpc.unary(HealthGrpc.getCheckMethod(), Need.NOTHING, this::check),
        Rpc.stream(HealthGrpc.getWatchMethod(), Need.NOTHING, StatusChanges::new));
  }

  private CompletionStage<HealthCheckResponse> check(GrpcCall call, HealthCheckRequest request) {
    return status(call, request.getService())
        .thenApply(status -> {
          if (status == ServingStatus.SERVICE_UNKNOWN) {
            throw CallFailure.refused(
                Status.Code.NOT_FOUND, "there is no service '%s'".formatted(request.getService()));
          }
          return response(status);
        });
  }

  private CompletionStage<ServingStatus> status(GrpcCall call, String service) {
    CompletionStage<Boolean> passes;
    if (service.isEmpty()) {
      passes = node.node().thenApply(own -> own.ready());
    } else if (served.stream().anyMatch(rpc -> service.equals(rpc.method().getServiceName()))) {
      passes = node.probe(new Probe.Serving(Optional.empty())).thenApply(Optional::isEmpty);
    } else {
      return CompletableFuture.completedFuture(ServingStatus.SERVICE_UNKNOWN);
    }
    return call.query(passes)
        .handle((passed, failure) ->
            failure == null && passed ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }

  /** Reports the status, and then each change. It polls once a second. */
  private final class StatusChanges implements ResponseSource<HealthCheckResponse> {
    private final GrpcCall call;
    private final String service;
    private volatile @Nullable ServingStatus reported;
    private volatile boolean closed;

    StatusChanges(GrpcCall call, HealthCheckRequest request) {
      this.call = call;
      this.service = request.getService();
    }

    @Override
    public CompletionStage<Optional<HealthCheckResponse>> next() {
      CompletableFuture<Optional<HealthCheckResponse>> changed = new CompletableFuture<>();
      poll(changed);
      return changed;
    }

    private void poll(CompletableFuture<Optional<HealthCheckResponse>> changed) {
      var _ =
          status(call, service)
              .thenAccept(status -> {
                if (status != reported) {
                  reported = status;
                  changed.complete(Optional.of(response(status)));
                } else if (!closed) {
                  var _ = call.loop().schedule(() -> poll(changed), 1, TimeUnit.SECONDS);
                }
              });
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
