package dev.memdi.edge.http.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.edge.http.HttpAuthenticationTest;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.testing.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What ends a scan. Here, each page is followed by another. */
@Timeout(30)
class PrefixRouteTest extends HttpEdgeFixture {
  private final FixedAccess access = new FixedAccess();

  @Override
  public Access access() {
    return access;
  }

  @Override
  public Routers routers() {
    var entry = new Result.Entry(Key.utf8("a:1"), Bytes.EMPTY, new Revision(1), Optional.empty());
    var page =
        new Outcome.Done(new Result.Page(List.of(entry), true), new Assurance.Linearizable());
    Router endless =
        new ForwardingRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          protected Router around(Router view) {
            return this;
          }

          @Override
          public void submit(Submission submission) {
            var usage =
                new Outcome.Done(new Result.Replied(ReplyValue.integer(9)), page.assurance());
            submission.complete(
                submission.request().operation() instanceof Operation.Names ? page : usage);
          }
        };
    return new Routers(List.of(endless));
  }

  /** Returns the lines after the first one. */
  private Stream<String> scan(Socket socket) throws IOException {
    access.with("user", "secret", "read");
    String request = "GET /prefixes?database=0 HTTP/1.0\r\nAuthorization: %s\r\n\r\n";
    socket
        .getOutputStream()
        .write(request.formatted(HttpAuthenticationTest.basic("user", "secret")).getBytes(UTF_8));
    var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    assertThat(lines.lines().filter(line -> line.startsWith("{")).findFirst().orElseThrow())
        .contains("\"done\":false", "\"prefix\":\"a:\"");
    return lines.lines().limit(20);
  }

  private void awaitFreeMemory() {
    ChildAccount searches = MemoryAccount.of(system()).child(Use.SEARCHES);
    Await.that("the scan holds no memory", () -> searches.used() == 0);
  }

  @Test
  void aScanEndsWhenItsClientLeaves() throws IOException {
    try (Socket socket = connect()) {
      Stream<String> rest = scan(socket);
      socket.shutdownOutput();
      assertThat(rest).last().asString().startsWith("{\"problem\":");
    }
    awaitFreeMemory();
  }

  @Test
  void aScanEndsWhenItsUserLosesThePermission() throws IOException {
    try (Socket socket = connect()) {
      Stream<String> rest = scan(socket);
      access.with("user", "secret", "write");
      assertThat(rest).last().asString().startsWith("{\"problem\":");
    }
    awaitFreeMemory();
  }
}
