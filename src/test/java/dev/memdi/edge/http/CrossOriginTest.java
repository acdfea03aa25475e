package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.http.admin.LoadHistory;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** What a web page of another site can do to a node that its reader's browser reaches. */
class CrossOriginTest extends HttpEdgeFixture {
  private static final String PAGE = "http://evil.example";

  @Test
  void aPageOfAnotherSiteCanNotWrite() {
    post("/kv/x/incr", "", "Origin", PAGE, "Content-Type", "text/plain")
        .isProblem(403, "foreign-origin", "refused", "web pages of 'http://evil.example'");
    assertThat(router.requests).isEmpty();
  }

  @Test
  void anyBodyOfAPageOfAnotherSiteIsDropped() {
    put("/kv/x", "x".repeat(1_000_000), "Origin", PAGE).is(403);
    put("/kv/x", "1").is(201);
  }

  @Test
  void aNameThatLeadsHereByRebindingIsRejected() throws IOException {
    String answer = raw("GET /kv/x HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n");
    assertThat(answer).startsWith("HTTP/1.1 403 ").contains("urn:memdi:foreign-origin");
  }

  @Test
  void everyRouteIsBehindTheGuard() {
    for (Route route :
        HttpEdge.routes(administration, meters, Duration.ofSeconds(1), new LoadHistory())
            .routes()) {
      String target = route.template().replaceAll("\\{.*}", "0");
      Answer answer = send(route.method().value(), target, "", "Sec-Fetch-Site", "cross-site");
      assertThat(answer.status()).as(route.toString()).isEqualTo(403);
    }
    get("/nowhere", "Origin", PAGE).is(403);
    assertThat(router.requests).isEmpty();
  }

  @Test
  void aPreflightAllowsNothing() {
    Answer answer =
        send("OPTIONS", "/kv/x", "", "Origin", PAGE, "Access-Control-Request-Method", "PUT");
    answer.isProblem(403, "foreign-origin", "refused", PAGE);
    assertThat(answer.response().headers().map().keySet())
        .noneMatch(name -> name.toLowerCase(Locale.ROOT).startsWith("access-control"));
  }
}
