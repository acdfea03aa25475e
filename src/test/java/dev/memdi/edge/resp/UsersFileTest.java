package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.QuickPasswords;
import dev.memdi.access.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that reads its users from a file, as it does in production. */
@Tag("cluster")
@Tag("long")
class UsersFileTest {
  private static final String SECRET = Secrets.generate();
  private static final String PASSWORD = QuickPasswords.stored("correct horse");

  @TempDir private static Path directory;
  private static RespNode node;

  private static Path file() {
    return directory.resolve("users.conf");
  }

  private static void write(String users) throws IOException {
    Files.writeString(file(), users);
  }

  private static String shop() {
    return "users.shop { roles = [writer], secrets = [\"%s\"] }\n"
        .formatted(Secrets.storedGenerated(SECRET));
  }

  private static String ada() {
    return "users.ada { roles = [admin], secrets = [\"%s\"] }\n".formatted(PASSWORD);
  }

  @BeforeAll
  static void start() throws IOException {
    write(shop() + ada());
    node = RespNode.start(1, "memdi.access.file = \"%s\"".formatted(file()));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void prepare() throws IOException {
    write(shop() + ada());
    try (RawRespClient ada = ada(node)) {
      assertThat(ada.call("ACL", "LOAD")).isEqualTo("+OK");
    }
  }

  private static RawRespClient ada(RespNode node) {
    RawRespClient client = node.raw(0);
    assertThat(client.call("AUTH", "ada", "correct horse")).isEqualTo("+OK");
    return client;
  }

  @Test
  void laterCommandsWaitForTheCheckOfAPassword() throws IOException {
    String password = Secrets.storedPassword("battery staple"); // which is not known yet
    write(ada() + "users.eve { roles = [writer], secrets = [\"%s\"] }".formatted(password));
    try (RawRespClient ada = ada(node);
        RawRespClient eve = node.raw(0)) {
      assertThat(ada.call("ACL", "LOAD")).isEqualTo("+OK");
      eve.write("AUTH eve \"battery staple\"\r\nSET k 1\r\nGET k\r\n");
      assertThat(List.of(eve.read(), eve.read(), eve.read())).containsExactly("+OK", "+OK", "1");
    }
  }

  @Test
  void correctPasswordAuthenticatesAfterAWrongOne() {
    try (RawRespClient client = node.raw(0)) {
      assertThat(client.call("AUTH", "ada", "wrong")).startsWith("-WRONGPASS");
      assertThat(client.call("GET", "k")).startsWith("-NOAUTH");
    }
    ada(node).close();
  }

  @Test
  void userThatLeavesTheFileLosesItsAuthentication() throws IOException {
    try (RawRespClient shop = node.raw(0);
        RawRespClient ada = ada(node)) {
      assertThat(shop.call("AUTH", SECRET)).isEqualTo("+OK");
      assertThat(shop.call("SET", "k", "2")).isEqualTo("+OK");
      write(ada() + "users.shop = 7");
      assertThat(ada.call("ACL", "LOAD")).startsWith("-ERR ").contains("shop");
      assertThat(shop.call("GET", "k")).isEqualTo("2"); // the users are as they were
      write(ada());
      assertThat(ada.call("ACL", "LOAD")).isEqualTo("+OK");
      assertThat(shop.call("GET", "k")).isEqualTo("-NOAUTH Authentication required.");
      assertThat(ada.call("ACL", "LOG")).doesNotContain(SECRET);
    }
  }

  @Test
  void fileWinsOverTheUsersOfTheCluster() {
    try (RawRespClient ada = ada(node);
        RawRespClient other = node.raw(0)) {
      assertThat(ada.call("ACL", "SETUSER", "ada", "off")).contains("in this node's file");
      assertThat(ada.call("ACL", "SETUSER", "bob", "on", ">word", "+ping")).isEqualTo("+OK");
      assertThat(ada.call("ACL", "SETUSER", "default", "-flushall")).isEqualTo("+OK");

      assertThat(other.call("PING")).startsWith("-NOAUTH");
      assertThat(other.call("AUTH", "bob", "word")).isEqualTo("+OK");
      assertThat(other.call("AUTH", "default", "any")).matches("-(WRONGPASS|BUSY).*");
      assertThat(ada.call("ACL", "DELUSER", "bob")).isEqualTo(":1");
    }
  }
}
