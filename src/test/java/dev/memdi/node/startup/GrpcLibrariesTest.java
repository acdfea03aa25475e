package dev.memdi.node.startup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.CannotStartException;
import org.junit.jupiter.api.Test;

class GrpcLibrariesTest {
  @Test
  void missingLibrariesAreNamed() {
    assertThatCode(() -> GrpcLibraries.require(getClass().getClassLoader()))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> GrpcLibraries.require(ClassLoader.getPlatformClassLoader()))
        .isInstanceOf(CannotStartException.class)
        .hasMessageContainingAll("memdi.node.grpc.enabled", "io.grpc:grpc-netty", "protobuf-java");
  }
}
