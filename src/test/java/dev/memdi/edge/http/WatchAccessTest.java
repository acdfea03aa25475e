package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.edge.http.watch.EventStreamReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a user sees of a watch. */
@Timeout(120)
class WatchAccessTest extends HttpEdgeFixture {
  private static final String SHOP = HttpAuthenticationTest.basic("shop", "s1");

  private final FixedAccess access = new FixedAccess();

  @Override
  public Access access() {
    return access;
  }

  @BeforeEach
  void users() {
    access.reset();
    access.with("shop", "s1", "read default/orders:", "read default/public:");
  }

  private InputStream watch(String query) throws Exception {
    HttpResponse<InputStream> response =
        client.send(
            request("GET", "/watch" + query, new byte[0]).header("Authorization", SHOP).build(),
            BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).isEqualTo(200);
    return response.body();
  }

  private static void readToTheEnd(InputStream watch) throws IOException {
    assertThat(watch.readAllBytes()).asString().doesNotContain("event: change");
  }

  @Test
  void aWatchOfWhatItsUserMayNotReadIsRefused() {
    get("/watch?prefix=carts%3A", "Authorization", SHOP)
        .isProblem(403, "denied", "refused", "shop may not read default/carts:");
    get("/watch?prefix=orders%3A").is(401);
  }

  @Test
  void aWatchSendsOnlyWhatItsUserMayRead() throws Exception {
    try (EventStreamReader watch = new EventStreamReader(watch("?from=start"))) {
      router.set("carts:1", "hidden");
      router.set("orders:1", "told");
      assertThat(watch.nextEvent().data()).contains("orders:1");
      router.set("carts:2", "hidden");
      router.set("public:1", "told");
      assertThat(watch.nextEvent().data()).contains("public:1");
    }
  }

  @Test
  void aWatchEndsWhenItsUserIsRemoved() throws Exception {
    InputStream watch = watch("");
    access.remove("shop");
    router.set("orders:1", "no longer told");
    readToTheEnd(watch);
    get("/watch", "Authorization", SHOP).is(401);
  }

  @Test
  void aWatchEndsWhenItsUserMayReadLess() throws Exception {
    InputStream watch = watch("?prefix=orders");
    access.with("shop", "s1", "read default/public:");
    router.set("orders:1", "no longer told");
    readToTheEnd(watch);
  }

  /** Its client resumes, and is told of the keys that are new to it. */
  @Test
  void aWatchEndsWhenItsUserMayReadMore() throws Exception {
    InputStream watch = watch("");
    access.with("shop", "s1", "read");
    readToTheEnd(watch);
  }

  @Test
  void aWatchContinuesWhenOtherPermissionsChange() throws Exception {
    try (EventStreamReader watch = new EventStreamReader(watch("?prefix=orders&from=start"))) {
      access.with("shop", "s1", "read,write default/orders:", "status");
      router.set("orders:1", "told");
      assertThat(watch.nextEvent().data()).contains("orders:1");
    }
  }
}
