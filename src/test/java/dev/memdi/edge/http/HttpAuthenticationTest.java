package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Access;
import dev.memdi.access.AuditLog;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.CollectionType;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
public class HttpAuthenticationTest extends HttpEdgeFixture {
  private static final String SHOP = basic("shop", "s1");

  private final FixedAccess access = new FixedAccess();

  public static String basic(String user, String secret) {
    byte[] pair = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  @Override
  public Access access() {
    return access;
  }

  @BeforeEach
  void users() {
    access.reset();
    access
        .with("shop", "s1", "read,write default/orders:", "read default/public:")
        .with("ada", "s2", "read", "write", "status", "operate");
  }

  private RawHttpClient connection() throws IOException {
    return new RawHttpClient(new InetSocketAddress("127.0.0.1", port()));
  }

  private static String request(String line, String authorization) {
    return line + " HTTP/1.1\r\nHost: a\r\nAuthorization: " + authorization + "\r\n\r\n";
  }

  @Test
  void anAnonymousClientLearnsHowToAuthenticate() {
    Answer answer =
        put("/kv/orders:1", "x")
            .isProblem(
                401, "unauthenticated", "refused", "authenticate with a user and its secret");
    assertThat(answer.response().headers().allValues("WWW-Authenticate"))
        .containsExactly("Basic realm=\"memdi\", charset=\"UTF-8\"", "Bearer realm=\"memdi\"");
    assertThat(access.records()).isEmpty();
  }

  @Test
  void aUserDoesWhatItMay() {
    put("/kv/orders:1", "x", "Authorization", SHOP).is(201);
    get("/kv/orders:1", "Authorization", SHOP).is(200);
    get("/kv/orders:1", "Authorization", "bearer s1").is(200);
    assertThat(get("/kv?prefix=", "Authorization", SHOP).is(200).text()).contains("orders:1");
    get("/databases", "Authorization", SHOP).is(200); // without the count of the internal keys
  }

  @Test
  void aDenialNamesTheMissingPermissionAndTheUsersPermissions() {
    Answer answer =
        put("/kv/carts%3A7", "x", "Authorization", SHOP)
            .isProblem(
                403,
                "denied",
                "refused",
                "shop may not write default/carts:7; it may write default/orders:");
    assertThat(answer.header("WWW-Authenticate")).isEmpty();
    get("/status", "Authorization", SHOP)
        .isProblem(403, "denied", "refused", "shop does not have the permission 'status'");
    assertThat(router.requests).isEmpty();
    assertThat(access.records())
        .allMatch(
            entry -> entry.user().equals("shop") && entry.outcome() == AuditLog.Outcome.DENIED)
        .allMatch(entry -> entry.origin().address().equals("127.0.0.1"))
        .hasSize(2);
  }

  @Test
  void typesAndTtlsNeedThePermissionsOfTheirKeys() {
    for (String key : List.of("carts:7", "orders:1", "public:1")) {
      router.collections.add(key, CollectionType.SET, "member");
    }
    router.set("carts:8", "x");
    router.set("orders:2", "x");

    for (String show : List.of("all", "names")) {
      assertThat(get("/kv?show=" + show, "Authorization", SHOP).json().findValuesAsText("key"))
          .containsExactly("orders:1", "orders:2", "public:1");
    }
    get("/kv/public:1/type", "Authorization", SHOP).is(200);
    get("/kv/carts:7/type", "Authorization", SHOP).is(403);
    post("/kv/public:1/expire?ttl=1h", "", "Authorization", SHOP).is(403);
    assertThat(access.records())
        .extracting(AuditLog.Entry::outcome)
        .containsExactly(AuditLog.Outcome.DENIED, AuditLog.Outcome.DENIED);
  }

  @Test
  void anEscapeInAKeyDoesNotBypassACheck() {
    router.set("orders:1", "x");
    router.set("carts:7", "x");
    get("/kv/%6Frders%3a1", "Authorization", SHOP).is(200);
    get("/kv/%63arts%3a7", "Authorization", SHOP).is(403);
    get("/kv/orders%3A%2F..%2Fcarts%3A7", "Authorization", SHOP).is(404);
    get("/kv/orders", "Authorization", SHOP).is(403);
    get("/kv/orders%FF", "Authorization", SHOP).is(403);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Basic",
        "Basic ",
        "Basic !!!!",
        "Basic c2hvcA==", // shop, without a colon
        "Basic /zpzMQ==", // no UTF-8
        "Basic OnMx", // no name
        "Bearer",
        "Bearer s 1",
        "Bearer s1, Bearer s1",
        "Digest username=shop",
        "s1",
        "Basic c2hvcDp3cm9uZw==", // shop:wrong
        "Bearer wrong",
        "",
      })
  void aWrongOrMalformedHeaderIsNotAnonymous(String header) {
    access.withAnonymous("read");
    router.set("a", "1");
    get("/kv/a").is(200);
    Answer answer =
        get("/kv/a", "Authorization", header).isProblem(401, "unauthenticated", "refused", "");
    assertThat(answer.text()).doesNotContain("s1").doesNotContain("wrong ").doesNotContain("c2hv");
    assertThat(answer.header("WWW-Authenticate")).startsWith("Basic ");
  }

  @Test
  void aRepeatedHeaderIsMalformed() {
    get("/kv/orders:1", "Authorization", SHOP, "Authorization", basic("ada", "s2"))
        .isProblem(401, "unauthenticated", "refused", "no valid format");
    get("/kv/orders:1", "Authorization", SHOP, "Authorization", SHOP).is(401);
  }

  @Test
  void itIsNotSaidWhetherTheNameOrTheSecretIsWrong() {
    String name = get("/kv/a", "Authorization", basic("nobody", "s1")).is(401).text();
    assertThat(get("/kv/a", "Authorization", basic("shop", "s2")).is(401).text()).isEqualTo(name);
  }

  @Test
  void namesMayHaveUmlautsAndSecretsColonsToo() {
    access.with("Jürgen 🐟", "grün:blau::", "read").with("x", "", "read");
    get("/kv/a", "Authorization", basic("Jürgen 🐟", "grün:blau::")).is(404);
    get("/kv/a", "Authorization", basic("Jürgen 🐟", "grün")).is(401);
    get("/kv/a", "Authorization", basic("x", "")).is(404);
  }

  /** As Python's requests does. */
  @Test
  void namesAndSecretsMayBeLatin1() {
    access.with("Jürgen", "grün", "read");
    byte[] pair = "Jürgen:grün".getBytes(StandardCharsets.ISO_8859_1);
    get("/kv/a", "Authorization", "Basic " + Base64.getEncoder().encodeToString(pair)).is(404);
  }

  @Test
  void tooManyAttemptsAreToTryAgain() {
    access.setBusy(true);
    Answer answer =
        get("/kv/a", "Authorization", SHOP)
            .isProblem(429, "busy", "refused", "too many attempts to sign in");
    assertThat(answer.header("Retry-After")).isEqualTo("1");
  }

  @Test
  void anAnonymousClientWithSomePermissionsIsAskedToAuthenticateForMore() {
    access.withAnonymous("read default/public:");
    router.set("public:a", "1");
    get("/kv/public%3Aa").is(200);
    get("/kv/orders%3A1").isProblem(401, "unauthenticated", "refused", "default/orders:1");
    assertThat(get("/kv?count=true").is(200).text()).contains("\"count\":1");
    put("/kv/public%3Aa", "2").is(401);
  }

  @Test
  void eachRequestOfAConnectionIsOfItsOwnUser() throws IOException {
    router.set("orders:1", "shop's");
    router.set("carts:7", "ada's");
    String ada = basic("ada", "s2");
    try (RawHttpClient client = connection()) {
      client.send(
          request("GET /kv/orders%3A1", SHOP)
              + request("GET /kv/carts%3A7", SHOP)
              + request("GET /kv/carts%3A7", ada)
              + "GET /kv/carts%3A7 HTTP/1.1\r\nHost: a\r\n\r\n"
              + request("GET /kv/carts%3A7", SHOP)
              + request("GET /kv/carts%3A7", basic("ada", "s1"))
              + request("GET /kv/carts%3A7", ada));
      for (int status : new int[] {200, 403, 200, 401, 403, 401, 200}) {
        assertThat(client.answer().status()).startsWith("HTTP/1.1 " + status);
      }
    }
  }

  @Test
  void theSameSecretIsCheckedOnceForAConnectionUntilItsUserChanges() throws IOException {
    try (RawHttpClient client = connection()) {
      for (int i = 0; i < 3; i++) {
        client.send(request("GET /kv/orders%3A1", SHOP));
        assertThat(client.answer().status()).startsWith("HTTP/1.1 404");
      }
      assertThat(access.authentications()).isEqualTo(1);

      access.with("shop", "s1", "read");
      client.send(request("GET /kv/orders%3A1", SHOP));
      assertThat(client.answer().status()).startsWith("HTTP/1.1 404");
      assertThat(access.authentications()).isEqualTo(2);
    }
  }

  @Test
  void aConnectionNoticesWhenItsUserChanges() throws IOException {
    try (RawHttpClient client = connection()) {
      String get = request("GET /kv/carts%3A7", SHOP);
      client.send(get);
      assertThat(client.answer().status()).startsWith("HTTP/1.1 403");
      access.with("shop", "s1", "read");
      client.send(get);
      assertThat(client.answer().status()).startsWith("HTTP/1.1 404");
      access.with("shop", "another secret", "read");
      client.send(get);
      assertThat(client.answer().status()).startsWith("HTTP/1.1 401");
      access.remove("shop");
      client.send(get);
      assertThat(client.answer().status()).startsWith("HTTP/1.1 401");
    }
  }

  /** The body of a write arrives after its user was removed. */
  @Test
  void aClientWhoseUserIsRemovedMeanwhileIsRefused() throws Exception {
    try (RawHttpClient client = connection()) {
      client.send(
          "PUT /kv/orders%3A1 HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n"
              + "Expect: 100-continue\r\nAuthorization: "
              + SHOP
              + "\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo("HTTP/1.1 100 Continue");
      access.remove("shop");
      client.send("xy");
      RawHttpClient.Answer answer = client.answer();
      assertThat(answer.status()).startsWith("HTTP/1.1 401");
      assertThat(answer.body()).contains("may not write default/orders:1");
      assertThat(router.requests).isEmpty();
    }
  }

  @Test
  void aSlowCheckDelaysNoOtherClient() throws Exception {
    CompletableFuture<Void> checked = access.hold();
    try (RawHttpClient slow = connection()) {
      slow.send(request("GET /kv/orders%3A1", SHOP));
      Await.that("the check has begun", () -> access.authentications() > 0);
      for (int i = 0; i < 20; i++) { // more connections than there are threads
        try (RawHttpClient client = connection()) {
          client.send("GET /health/live HTTP/1.1\r\nHost: a\r\n\r\n");
          assertThat(client.answer().status()).startsWith("HTTP/1.1 200");
        }
      }
      checked.complete(null);
      assertThat(slow.answer().status()).startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void aRefusedBodyIsDroppedAndTheConnectionStaysInUse() throws IOException {
    try (RawHttpClient client = connection()) {
      for (String authorization : List.of("", "Authorization: " + basic("shop", "?") + "\r\n")) {
        client.send(
            "PUT /kv/orders%3A1 HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n"
                + authorization
                + "\r\n"
                + "x".repeat(1_000_000));
        RawHttpClient.Answer answer = client.answer();
        assertThat(answer.status()).startsWith("HTTP/1.1 401");
        assertThat(answer.isLast()).isFalse();
      }
      client.send(request("GET /kv/orders%3A1", SHOP));
      assertThat(client.answer().status()).startsWith("HTTP/1.1 404");
    }
  }

  /** The client then does not send its body at all. */
  @Test
  void aClientThatExpectsContinueIsRefusedBeforeItSendsItsBody() throws IOException {
    try (RawHttpClient client = connection()) {
      client.send(
          "PUT /kv/orders%3A1 HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n"
              + "Expect: 100-continue\r\n\r\n");
      assertThat(client.answer().status()).startsWith("HTTP/1.1 401");
    }
  }

  @Test
  void headIsAnsweredAsGetIs() {
    router.set("orders:1", "x");
    send("HEAD", "/kv/orders%3A1", "", "Authorization", SHOP).is(200);
    assertThat(send("HEAD", "/kv/carts%3A7", "", "Authorization", SHOP).is(403).text()).isEmpty();
    assertThat(send("HEAD", "/kv", "").is(401).header("WWW-Authenticate")).startsWith("Basic ");
  }

  @Test
  void healthChecksAndOptionsNeedNoUser() {
    for (Map.Entry<String, String> open :
        Map.of("/health/live", "GET", "/health/ready", "GET", "/kv/a", "OPTIONS").entrySet()) {
      assertThat(send(open.getValue(), open.getKey(), "").status()).isBetween(200, 204);
      assertThat(send(open.getValue(), open.getKey(), "", "Authorization", "x").status())
          .isBetween(200, 204);
    }
    assertThat(access.authentications()).isZero();
  }

  /** As it was before there were users: the header may be for a proxy. */
  @Test
  void aNodeWithoutUsersIgnoresTheHeader() {
    access.reset();
    get("/kv/a", "Authorization", SHOP).is(401);
    access.withAnonymous("read,write", "publish,subscribe", "status,operate,manage");
    put("/kv/a", "1", "Authorization", SHOP).is(201);
    get("/kv/a", "Authorization", "nonsense").is(200);
  }

  /** A browser sends stored secrets for any page; what comes back is for pages of the node only. */
  @Test
  void aPageOfAnotherSiteGetsNothingOutOfAStoredSecret() {
    router.set("orders:1", "x");
    String origin = "http://evil.example";
    put("/kv/orders%3A1", "y", "Authorization", SHOP, "Origin", origin)
        .isProblem(403, "foreign-origin", "refused", origin);
    get("/kv/orders%3A1", "Authorization", SHOP, "Sec-Fetch-Site", "cross-site").is(403);
    assertThat(access.authentications()).isZero();
    Answer answer = get("/kv/orders%3A1", "Authorization", SHOP).is(200);
    assertThat(answer.header("Cross-Origin-Resource-Policy")).isEqualTo("same-origin");
    assertThat(answer.header("X-Content-Type-Options")).isEqualTo("nosniff");
    Answer unasked = put("/kv/orders%3A1", "y", "Origin", origin);
    assertThat(unasked.is(403).header("WWW-Authenticate")).as("no page asks for it").isEmpty();
  }
}
