package dev.memdi.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HealthCallsTest extends GrpcEdgeFixture {
  private HealthGrpc.HealthBlockingStub health() {
    return HealthGrpc.newBlockingStub(channel()).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  private ServingStatus check(String service) {
    return health().check(HealthCheckRequest.newBuilder().setService(service).build()).getStatus();
  }

  @Test
  void checkFollowsReadiness() {
    assertThat(check("")).isEqualTo(ServingStatus.SERVING);
    administration.ready = false;
    assertThat(check("")).isEqualTo(ServingStatus.NOT_SERVING);
    assertThat(failure(() -> check("other")).getStatus().getCode()).isEqualTo(Code.NOT_FOUND);
  }

  @Test
  @Tag("long")
  void watchReportsTheStatusAndEachChange() {
    var statuses = health().watch(HealthCheckRequest.getDefaultInstance());
    assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.SERVING);
    administration.ready = false;
    assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
  }
}
