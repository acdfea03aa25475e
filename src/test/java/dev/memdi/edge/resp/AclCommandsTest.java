package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharesClusters
class AclCommandsTest {
  private static final GuardedRespNode node = new GuardedRespNode();
  private RawRespClient admin;

  @BeforeEach
  void connect() {
    node.access().reset();
    admin = node.admin();
  }

  @AfterEach
  void disconnect() {
    admin.close();
  }

  /** The nearest rules of Redis would allow more: all keyspaces, and with {@code @admin} users. */
  @Test
  void usersOfAFileAreShownWithTheirGrants() {
    node.access()
        .with("shop", "s", "read,write default/a:", "read default/b*x", "write default/c:")
        .with("wide", "s", "read other/x", "publish news.")
        .with("watch", "s", "status,operate");
    assertThat(admin.call("ACL", "USERS")).isEqualTo("[admin, default, shop, watch, wide]");
    assertThat(admin.call("ACL", "LIST"))
        .isEqualTo(
            "["
                + String.join(
                    ", ",
                    "user admin on ~* &* +@all",
                    "user default off nopass resetchannels -@all",
                    "user shop on resetchannels \"grant=read,write default/a:\""
                        + " \"grant=read default/b*x\" \"grant=write default/c:\"",
                    "user watch on resetchannels grant=status,operate",
                    "user wide on resetchannels \"grant=read other/x\" \"grant=publish news.\"")
                + "]");
    assertThat(admin.call("ACL", "GETUSER", "wide"))
        .isEqualTo(
            "[flags, [on], passwords, [], commands, \"grant=read other/x\" \"grant=publish news.\","
                + " keys, , channels, , selectors, []]");
    assertThat(admin.call("ACL", "GETUSER", "nobody")).isEqualTo("nil");
  }

  @Test
  void dryRunChecksOnlyTheFirstOfNestedDryRuns() {
    String line = "ACL DRYRUN admin ".repeat(5_000) + "PING";
    assertThat(admin.call(line.split(" "))).isEqualTo("+OK");
  }

  @Test
  void dryRunTellsWhatAUserMayDoAndDoesNothing() {
    node.access().with("shop", "s", "read,write default/a:", "publish news.");
    assertThat(admin.call("DEL", "a:1")).startsWith(":");
    int records = node.access().records().size();
    assertThat(admin.call("ACL", "DRYRUN", "shop", "SET", "a:1", "x")).isEqualTo("+OK");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "SET", "b:1", "x"))
        .isEqualTo("NOPERM access denied: shop may not write default/b:1; it may write default/a:");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "INFO")).isEqualTo("+OK");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "PUBLISH", "news.x", "1")).isEqualTo("+OK");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "PUBLISH", "old", "1")).startsWith("NOPERM");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "CLIENT", "LIST")).startsWith("NOPERM");
    assertThat(admin.call("ACL", "DRYRUN", "default", "GET", "a:1")).startsWith("NOAUTH");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "MULTI")).isEqualTo("+OK");
    int authentications = node.access().authentications();
    assertThat(admin.call("ACL", "DRYRUN", "shop", "AUTH", "shop", "wrong")).isEqualTo("+OK");
    assertThat(node.access().authentications()).isEqualTo(authentications);
    assertThat(admin.call("ACL", "DRYRUN", "admin", "ACL", "LOAD")).isEqualTo("+OK");
    assertThat(node.access().reloads()).isZero();
    assertThat(admin.call("ACL", "DRYRUN", "nobody", "GET", "a"))
        .isEqualTo("-ERR User 'nobody' not found");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "FOO", "a"))
        .isEqualTo("-ERR Command 'FOO' not found");
    assertThat(admin.call("GET", "a:1")).isEqualTo("nil");
    assertThat(node.access().records().subList(records, node.access().records().size()))
        .allSatisfy(entry -> assertThat(entry.action()).isEqualTo("acl|dryrun"));
    assertThat(admin.call("ACL", "LOAD")).isEqualTo("+OK");
    assertThat(node.access().reloads()).isEqualTo(1);
  }

  @Test
  void logShowsDenialsUntilItIsReset() {
    try (RawRespClient shop = node.user("shop", "read default/a:")) {
      assertThat(shop.call("GET", "b:1")).startsWith("-NOPERM");
      assertThat(shop.call("CLIENT", "LIST")).startsWith("-NOPERM");
      assertThat(admin.call("ACL", "LOG"))
          .contains(
              "reason, key, context, toplevel, object, default/b:1, username, shop, age",
              "reason, command, context, toplevel, object, client|list, username, shop, age");
      assertThat(admin.call("ACL", "LOG", "1")).contains("client|list").doesNotContain("b:1");
      assertThat(admin.call("ACL", "LOG", "RESET")).isEqualTo("+OK");
      assertThat(admin.call("ACL", "LOG")).isEqualTo("[]");
      assertThat(shop.call("GET", "c:1")).startsWith("-NOPERM");
      assertThat(admin.call("ACL", "LOG")).contains("c:1").doesNotContain("b:1");
    }
  }

  @Test
  void randomDigitsHaveTheWantedLength() {
    assertThat(admin.call("ACL", "GENPASS")).matches("[0-9a-f]{64}");
    assertThat(admin.call("ACL", "GENPASS", "5")).matches("[0-9a-f]{2}");
    assertThat(admin.call("ACL", "GENPASS", "12")).matches("[0-9a-f]{3}");
    assertThat(admin.call("ACL", "GENPASS", "0")).startsWith("-ERR ACL GENPASS argument must be");
  }

  @Test
  void userOfTheFileIsNotDeletedHere() {
    assertThat(admin.call("ACL", "DELUSER", "admin"))
        .isEqualTo("-ERR admin is in users.conf: remove it there");
    assertThat(admin.call("ACL", "SAVE")).startsWith("-ERR this cluster is in memory");
    assertThat(admin.call("ACL", "LOAD")).isEqualTo("+OK");
  }

  @Test
  void clientsOfOneUserCanBeDisconnected() {
    try (RawRespClient shop = node.user("shop", "read")) {
      assertThat(admin.call("CLIENT", "KILL", "USER", "nobody")).startsWith("-ERR No such user");
      assertThat(admin.call("CLIENT", "KILL", "USER", "shop")).isEqualTo(":1");
      assertThat(shop.read()).isEqualTo("closed");
    }
  }
}
