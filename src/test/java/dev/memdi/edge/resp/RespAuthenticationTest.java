package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
@SharesClusters
class RespAuthenticationTest {
  private static final String NOAUTH = "-NOAUTH Authentication required.";
  private static final String WRONG =
      "-WRONGPASS invalid username-password pair or user is disabled.";

  private static final GuardedRespNode node = new GuardedRespNode();
  private RawRespClient client;

  @BeforeEach
  void connect() {
    node.access().reset();
    node.access().with("ada", "lovelace", "read,write default/a:");
    client = node.stranger();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void clientIsServedAfterItHasAuthenticated() {
    assertThat(client.call("GET", "a:1")).isEqualTo(NOAUTH);
    assertThat(client.call("AUTH", "ada", "wrong")).isEqualTo(WRONG);
    assertThat(client.call("AUTH", "nobody", "lovelace")).isEqualTo(WRONG);
    assertThat(client.call("GET", "a:1")).isEqualTo(NOAUTH);
    assertThat(client.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
    assertThat(client.call("GET", "a:1")).isEqualTo("nil");
    assertThat(client.call("ACL", "WHOAMI")).isEqualTo("ada");
    assertThat(client.call("CLIENT", "INFO")).contains(" user=ada ");
  }

  @Test
  void commandsBehindThePasswordRunAfterTheClientHasLeft() {
    client.write("PING\r\nAUTH ada lovelace\r\nSELECT 0\r\nSET a:left 1\r\n");
    client.leave(true);

    try (RawRespClient admin = node.admin()) {
      Await.value("the deletion", () -> admin.call("DEL", "a:left"), ":1"::equals);
    }
  }

  @Test
  void clientStaysAuthenticatedWhenItsNextSecretIsWrong() {
    assertThat(client.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
    assertThat(client.call("AUTH", "ada", "wrong")).isEqualTo(WRONG);
    assertThat(client.call("ACL", "WHOAMI")).isEqualTo("ada");
  }

  @Test
  void resetSignsTheClientOut() {
    assertThat(client.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
    assertThat(client.call("RESET")).isEqualTo("+RESET");
    assertThat(client.call("GET", "a:1")).isEqualTo(NOAUTH);
  }

  @Test
  void secretFindsItsUserWhenTheClientNamesNone() {
    assertThat(client.call("AUTH", "lovelace")).isEqualTo("+OK");
    assertThat(client.call("ACL", "WHOAMI")).isEqualTo("ada");
    assertThat(client.call("RESET")).isEqualTo("+RESET");
    assertThat(client.call("HELLO", "2", "AUTH", "default", "lovelace")).contains("proto, :2");
    assertThat(client.call("ACL", "WHOAMI")).isEqualTo("ada");
  }

  @Test
  void secretIsThatOfTheUserDefaultWhenThereIsOne() {
    node.access().with("default", "other", "read");
    assertThat(client.call("AUTH", "lovelace")).isEqualTo(WRONG);
    assertThat(client.call("AUTH", "other")).isEqualTo("+OK");
    assertThat(client.call("ACL", "WHOAMI")).isEqualTo("default");
  }

  @Test
  void helloAuthenticatesAndNamesTheConnection() {
    assertThat(client.call("HELLO", "3")).startsWith("-NOAUTH HELLO must be called with");
    assertThat(client.call("HELLO", "3", "AUTH", "ada", "wrong", "SETNAME", "x")).isEqualTo(WRONG);
    assertThat(client.call("HELLO", "3", "AUTH", "ada", "lovelace", "SETNAME", "shop"))
        .startsWith("[server, redis, version, 7.4.0, ")
        .contains("proto, :3");
    assertThat(client.call("CLIENT", "GETNAME")).isEqualTo("shop");
    assertThat(client.call("GET", "a:1")).isEqualTo("nil");
  }

  @Test
  void laterCommandsWaitUntilTheSecretIsChecked() {
    CompletableFuture<Void> held = node.access().hold();
    client.write("AUTH ada lovelace\r\nSET a:1 x\r\nGET a:1\r\nMULTI\r\nDEL a:1\r\nEXEC\r\n");
    Await.that("the check has begun", () -> node.access().authentications() > 0);
    assertThat(client.hasBeenTold()).isFalse();
    held.complete(null);
    for (String answer : new String[] {"+OK", "+OK", "x", "+OK", "+QUEUED", "[:1]"}) {
      assertThat(client.read()).isEqualTo(answer);
    }
  }

  /** It could take the memory of those who may use it. */
  @Test
  void clientThatHasNotAuthenticatedSendsOnlyShortRequests() {
    client.write("*10\r\n" + "$1\r\nx\r\n".repeat(10) + "*11\r\n");
    assertThat(client.read()).startsWith("-ERR unknown command 'x'");
    assertThat(client.read()).isEqualTo("-ERR Protocol error: unauthenticated multibulk length");
    assertThat(client.read()).isEqualTo("closed");
    try (RawRespClient other = node.stranger()) {
      other.send("GET", "x".repeat(16 * 1024));
      other.write("*2\r\n$3\r\nGET\r\n$16385\r\n");
      assertThat(other.read()).isEqualTo(NOAUTH);
      assertThat(other.read()).isEqualTo("-ERR Protocol error: unauthenticated bulk length");
      assertThat(other.read()).isEqualTo("closed");
    }
  }

  @Test
  void largeRequestMayFollowTheSecretAtOnce() {
    String value = "x".repeat(300_000);
    CompletableFuture<Void> held = node.access().hold();
    client.send("AUTH", "ada", "lovelace");
    client.write("*3\r\n$3\r\nSET\r\n$3\r\na:1\r\n$300000\r\n%s\r\nGET a:1\r\n".formatted(value));
    client.write("PING\r\n".repeat(1000));
    client.sendNoMore();
    Await.that("the check has begun", () -> node.access().authentications() > 0);
    held.complete(null);
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo(value);
    for (int i = 0; i < 1000; i++) {
      assertThat(client.read()).isEqualTo("+PONG");
    }
    assertThat(client.read()).isEqualTo("closed");
  }

  @Test
  void clientsThatDoNotAuthenticateMakeRoomForOthers() {
    try (RawRespClient admin = node.admin();
        RawRespClient second = node.stranger()) {
      assertThat(client.call("PING")).isEqualTo(NOAUTH);
      assertThat(second.call("PING")).isEqualTo(NOAUTH);
      Await.value(
          "the clients of other tests have left",
          () -> admin.call("CLIENT", "LIST"),
          clients -> clients.lines().count() == 3);
      assertThat(admin.call("CONFIG", "SET", "maxclients", "3")).isEqualTo("+OK");
      try (RawRespClient third = node.stranger()) {
        assertThat(third.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo("closed"); // the oldest
        assertThat(second.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
        try (RawRespClient fourth = node.stranger()) {
          assertThat(fourth.read()).isEqualTo("-ERR max number of clients reached");
        }
        assertThat(third.call("PING")).isEqualTo("+PONG");
      } finally {
        assertThat(admin.call("CONFIG", "SET", "maxclients", "10000")).isEqualTo("+OK");
      }
    }
  }

  @Test
  void everyRequestIsAnsweredBeforeTheClientAuthenticates() {
    client.write("GET a:1\r\n".repeat(1000) + "AUTH ada lovelace\r\nPING\r\n");
    for (int i = 0; i < 1000; i++) {
      assertThat(client.read()).isEqualTo(NOAUTH);
    }
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo("+PONG");
  }

  @Test
  void clientThatLeavesDuringTheCheckDisturbsNobody() {
    CompletableFuture<Void> held = node.access().hold();
    client.send("AUTH", "ada", "lovelace");
    Await.that("the check has begun", () -> node.access().authentications() > 0);
    client.close();
    held.complete(null);
    try (RawRespClient other = node.stranger()) {
      assertThat(other.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
    }
  }

  @Test
  void tooManyAttemptsAreAnsweredWithBusy() {
    node.access().setBusy(true);
    assertThat(client.call("AUTH", "ada", "lovelace")).startsWith("-BUSY ");
    node.access().setBusy(false);
    assertThat(client.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
  }

  /** Clients log errors. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "AUTHX ada lovelace",
        "AUTH ada love lace",
        "HELLO 3 AUTH ada love lace",
        "HELLO 3 AUTH ada lovelace x",
        "HELLO lovelace",
        "ACL SETUSER ada lovelace",
        "CONFIG SET requirepass love lace"
      })
  void errorRepeatsNoSecret(String mistyped) {
    client.write(mistyped + "\r\n");
    assertThat(client.read()).startsWith("-").doesNotContain("lace");
    assertThat(client.call("AUTH", "ada", "lovelace")).isEqualTo("+OK");
    client.write(mistyped + "\r\n");
    assertThat(client.read()).startsWith("-").doesNotContain("lace");
  }

  @Test
  void clientNeedNotAuthenticateWhenAnybodyMayDoWhatItWants() {
    node.access().withAnonymous("read");
    assertThat(client.call("GET", "a:1")).isEqualTo("nil");
    assertThat(client.call("HELLO", "3")).contains("proto, :3");
    assertThat(client.call("SET", "a:1", "x"))
        .isEqualTo(
            "-NOPERM access denied: an unauthenticated client may not use SET, which needs"
                + " 'write'; it may read");
  }

  /** As in the versions of memdi that had no users. */
  @Test
  void anyPasswordOfTheUserDefaultIsRightWhereThereAreNoUsers() {
    node.access().reset();
    node.access().withAnonymous("read,write");
    assertThat(client.call("AUTH", "default", "anything")).isEqualTo("+OK");
    assertThat(client.call("AUTH", "ada", "anything")).isEqualTo(WRONG);
    client.write("MULTI\r\nAUTH default anything\r\nEXEC\r\n");
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo("+QUEUED");
    assertThat(client.read()).isEqualTo("[+OK]");
    assertThat(client.call("AUTH", "anything")).startsWith("-ERR AUTH <password> called without");
    assertThat(client.call("FOO", "bar"))
        .isEqualTo("-ERR unknown command 'FOO', with args beginning with: 'bar' ");
    assertThat(client.call("SET", "a:1", "x")).isEqualTo("+OK");
  }
}
