package dev.memdi.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.memdi.access.Access;
import dev.memdi.access.AuditLog;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Need;
import dev.memdi.access.Verb;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.edge.grpc.server.GrpcServer;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.testing.Await;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status.Code;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes each call anonymously, with a wrong secret, and as users without and with the permission.
 */
class CallNeedsTest extends GrpcEdgeFixture {
  private static final byte[] EMPTY = {};
  private static final String GET = "memdi.v1.KeyValue/Get";
  private static final byte[] KEY =
      GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build().toByteArray();

  private final FixedAccess access = new FixedAccess();

  @Override
  public Access access() {
    return access;
  }

  @BeforeEach
  void oneUserWithoutPermissions() {
    access.reset();
    access.with("other", "other-secret");
  }

  private List<Rpc<?, ?>> served() {
    return GrpcServer.withStandardServices(GrpcEdge.calls(), backend(settings()));
  }

  /** The calls of every service that was generated, and all that the server has. */
  Stream<String> calls() throws Exception {
    List<String> names = new ArrayList<>();
    Path generated = Path.of(GetRequest.class.getResource("GetRequest.class").toURI()).getParent();
    try (var services = Files.newDirectoryStream(generated, "*Grpc.class")) {
      for (Path file : services) {
        String name = file.getFileName().toString().replace(".class", "");
        Class<?> stubs = Class.forName(GetRequest.class.getPackageName() + "." + name);
        var service = (ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null);
        service.getMethods().stream().map(MethodDescriptor::getFullMethodName).forEach(names::add);
      }
    }
    assertThat(names).contains(GET);
    return Stream.concat(names.stream(), served().stream().map(Rpc::name)).distinct();
  }

  private static Code code(Channel channel, String name) {
    RawCall call = new RawCall(channel, name, EMPTY);
    Code code = call.firstCode();
    call.call.cancel("some calls have no end", null);
    return code;
  }

  @ParameterizedTest
  @MethodSource("calls")
  void callServesOnlyCallersWithItsPermission(String name) {
    List<Rpc<?, ?>> rows = served().stream().filter(rpc -> rpc.name().equals(name)).toList();
    assertThat(rows).as("add this call to its service, with the right that it needs").hasSize(1);
    Need needs = rows.getFirst().needs();
    boolean open = needs == Need.NOTHING;
    assertThat(open).isEqualTo(name.startsWith("grpc.health."));
    assertThat(needs == Need.USER).isEqualTo(name.startsWith("grpc.reflection."));

    Code ofStrangers = open ? Code.OK : Code.UNAUTHENTICATED;
    assertThat(code(channel(), name)).isEqualTo(ofStrangers);
    assertThat(code(channelAs("other", "wrong"), name)).isEqualTo(ofStrangers);
    if (needs.verb().isEmpty()) {
      assertThat(code(channelAs("other", "other-secret"), name)).isEqualTo(Code.OK);
      return;
    }
    Verb needed = needs.verb().orElseThrow();
    access.with(
        "other",
        "other-secret",
        Stream.of(Verb.values())
            .filter(verb -> verb != needed && !(needs == Need.READ_OR_WRITE && verb == Verb.WRITE))
            .map(Verb::word)
            .toArray(String[]::new));
    new RawCall(channelAs("other", "other-secret"), name, EMPTY)
        .isRefused(Code.PERMISSION_DENIED, "access denied");
    assertThat(router.requests).isEmpty();
    AuditLog.Entry denial = access.records().getLast();
    assertThat(
            List.of(denial.user(), denial.origin().protocol(), denial.target(), denial.outcome()))
        .containsExactly("other", "grpc", name, AuditLog.Outcome.DENIED);

    access.with("user", "secret", needed.word());
    assertThat(code(channelAs("user", "secret"), name))
        .isNotIn(Code.UNAUTHENTICATED, Code.PERMISSION_DENIED, Code.UNIMPLEMENTED);
  }

  @Test
  void callNeedsThePermissionToItsEqualCommand() {
    access.withCommands(
        "user", "secret", new CommandPermissions(CommandPermissions.Kind.ALL_BUT, List.of("get")));
    Channel channel = channelAs("user", "secret");
    new RawCall(channel, GET, KEY).isRefused(Code.PERMISSION_DENIED, "'get' command");
    new RawCall(channel, "memdi.v1.KeyValue/Watch", EMPTY)
        .isRefused(Code.PERMISSION_DENIED, "'get' command");
    assertThat(router.requests).isEmpty();

    access.withCommands(
        "user", "secret", new CommandPermissions(CommandPermissions.Kind.ONLY, List.of("get")));
    assertThat(new RawCall(channel, GET, KEY).status().isOk()).isTrue();
  }

  @Test
  void secretIsCheckedOnceUntilItsUserIsRemoved() {
    access.with("user", "secret", "read");
    assertThat(new RawCall(channelAs("user", "secret"), GET, KEY).status().isOk()).isTrue();
    assertThat(new RawCall(channelAs("user", "secret"), GET, KEY).status().isOk()).isTrue();
    assertThat(access.authentications()).isEqualTo(1);
    new RawCall(channel(), GET, KEY).isRefused(Code.UNAUTHENTICATED, "authenticate");
    access.remove("user");
    new RawCall(channelAs("user", "secret"), GET, KEY)
        .isRefused(Code.UNAUTHENTICATED, "authenticate");
  }

  @Test
  @Tag("long")
  void slowPasswordCheckBlocksNoOtherCall() {
    access.with("user", "secret", "read");
    CompletableFuture<Void> checked = access.hold();
    RawCall waiting = new RawCall(channelAs("user", "secret"), GET, KEY);
    Await.that("the check has begun", () -> access.authentications() == 1);
    assertThat(code(channel(), "grpc.health.v1.Health/Check")).isEqualTo(Code.OK);
    assertThat(router.requests).isEmpty();
    checked.complete(null);
    assertThat(waiting.status().isOk()).isTrue();
  }

  @Test
  void malformedHeadersAndTooManyGuessesAreRefused() {
    new RawCall(channelWith("authorization", "Digest x"), GET, KEY)
        .isRefused(Code.UNAUTHENTICATED, "no valid format");
    access.setBusy(true);
    new RawCall(channelAs("other", "guess"), GET, KEY).isRefused(Code.RESOURCE_EXHAUSTED, "");
  }

  @Test
  @Tag("long")
  void idleStreamEndsWhenItsUserIsRemoved() {
    access.with("user", "secret", "read");
    RawCall watch = new RawCall(channelAs("user", "secret"), "memdi.v1.KeyValue/Watch", EMPTY);
    assertThat(watch.firstCode()).isEqualTo(Code.OK);
    access.remove("user");
    watch.isRefused(Code.UNAUTHENTICATED, "access denied");
  }
}
