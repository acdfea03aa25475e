package dev.memdi.node.startup;

import dev.memdi.CannotStartException;
import java.util.List;
import java.util.Map;

/** The libraries of the gRPC port. An application that embeds memdi gets none of them. */
public final class GrpcLibraries {
  /** A class file of each. */
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "io.grpc:grpc-netty", "io/grpc/netty/NettyServerBuilder.class",
          "io.grpc:grpc-protobuf", "io/grpc/protobuf/ProtoUtils.class",
          "io.grpc:grpc-services", "io/grpc/health/v1/HealthGrpc.class",
          "io.grpc:grpc-stub", "io/grpc/stub/AbstractStub.class",
          "com.google.protobuf:protobuf-java", "com/google/protobuf/RuntimeVersion.class");

  private GrpcLibraries() {}

  /** Throws a {@link CannotStartException} that names the missing libraries, if there are any. */
  public static void require(ClassLoader loader) {
    List<String> missing =
        LIBRARIES.entrySet().stream()
            .filter(library -> loader.getResource(library.getValue()) == null)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    if (!missing.isEmpty()) {
      throw new CannotStartException(
          List.of(
              "memdi.node.grpc.enabled is on, but libraries are missing: add %s to the application, in the versions of memdi's POM"
                  .formatted(String.join(", ", missing))));
    }
  }
}
