package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The users of {@code ACL SETUSER}, on a node without a file of users. */
@Tag("cluster")
@SharesClusters
class AclSetUserTest {
  private final RespNode node = RespNode.sharedOne();
  private final RawRespClient admin = node.raw(0);
  private final RawRespClient shop = node.raw(0);

  @AfterEach
  void close() {
    admin.close();
    shop.close();
  }

  private void setUser(String rules) {
    assertThat(admin.call(("ACL SETUSER shop " + rules).split(" "))).isEqualTo("+OK");
  }

  private void signInWith(String rules) {
    setUser("on >word " + rules);
    assertThat(shop.call("AUTH", "shop", "word")).isEqualTo("+OK");
  }

  @Test
  void laterRulesWinAlsoOnOpenConnections() {
    signInWith("~o:* %R~r:* &news.* +@all -@write +set -client +client|id");
    assertThat(shop.call("SET", "o:1", "x")).isEqualTo("+OK");
    assertThat(shop.call("DEL", "o:1"))
        .isEqualTo("-NOPERM User shop has no permissions to run the 'del' command");
    assertThat(shop.call("GET", "r:1")).isEqualTo("nil");
    assertThat(shop.call("SET", "r:1", "x")).startsWith("-NOPERM");
    assertThat(shop.call("PUBLISH", "news.1", "x")).isEqualTo(":0");
    assertThat(shop.call("PUBLISH", "other", "x")).startsWith("-NOPERM");
    assertThat(shop.call("CLIENT", "ID")).startsWith(":");
    assertThat(shop.call("CLIENT", "LIST")).startsWith("-NOPERM");
    assertThat(shop.call("MEMDI", "DO", "x")).startsWith("-NOPERM");

    setUser("-set");
    assertThat(shop.call("SET", "o:1", "y")).startsWith("-NOPERM");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "SET", "o:1", "y")).contains("NOPERM");
    assertThat(admin.call("ACL", "LIST"))
        .contains(
            "user shop on ~o:* %R~r:* resetchannels &news.* +@all -@write -client +client|id -set");
  }

  @Test
  void rulesHoldInScripts() {
    signInWith("allkeys allchannels +@all -del -keys -xgroup|create");
    String call = "return redis.call(unpack(ARGV))";
    String check = "return redis.acl_check_cmd(unpack(ARGV))";
    assertThat(shop.call("EVAL", call, "0", "SET", "k", "x")).isEqualTo("+OK");
    assertThat(shop.call("EVAL", call, "0", "DeL", "k")).contains("to run the 'del' command");
    assertThat(shop.call("EVAL", call, "0", "KEYS", "*")).contains("to run the 'keys' command");
    assertThat(shop.call("EVAL", call, "0", "XGROUP", "CREATE", "s", "g", "$"))
        .contains("'xgroup|create'");
    assertThat(shop.call("EVAL", check, "0", "GET", "k")).isEqualTo(":1");
    assertThat(shop.call("EVAL", check, "0", "DEL", "k")).isEqualTo("nil");
    assertThat(shop.call("GET", "k")).isEqualTo("x");
  }

  @Test
  void onlyAnEnabledUserSignsInWithItsPassword() {
    setUser(">old >new <old");
    assertThat(shop.call("AUTH", "shop", "new")).startsWith("-WRONGPASS");
    setUser("on");
    assertThat(shop.call("AUTH", "shop", "old")).startsWith("-WRONGPASS");
    assertThat(shop.call("HELLO", "2", "AUTH", "shop", "new")).contains("proto");
    assertThat(shop.call("PING")).startsWith("-NOPERM");
    assertThat(shop.call("AUTH", "default", "any")).isEqualTo("+OK");
    assertThat(shop.call("PING")).isEqualTo("+PONG");
  }

  @Test
  void rightToLoadFunctionsIsThatOfTheCommand() {
    signInWith("~o:* +@scripting -function|flush");
    assertThat(shop.call("FUNCTION", "LOAD", RespScriptsTest.library("x"))).isEqualTo("lib");
    assertThat(shop.call("FUNCTION", "FLUSH")).startsWith("-NOPERM");
    assertThat(shop.call("FUNCTION", "DELETE", "lib")).isEqualTo("+OK");
  }

  @Test
  void deletedUserStaysSignedOut() {
    signInWith("+@all");
    assertThat(admin.call("ACL", "DELUSER", "shop", "nobody")).isEqualTo(":1");
    setUser("on >word +@all");
    assertThat(shop.call("PING")).startsWith("-NOAUTH");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lace", "+lace", "-@lace", "~lace", "~l?ace*", "%lace", "%X~*", "<lace", "#lace", "(+get)",
        "+"
      })
  void invalidRuleChangesNothingAndIsNotQuoted(String rule) {
    signInWith("+ping");
    assertThat(admin.call("ACL", "SETUSER", "shop", "reset", rule))
        .startsWith("-ERR Error in ACL SETUSER: rule 2: ")
        .doesNotContain("lace");
    assertThat(shop.call("PING")).isEqualTo("+PONG");
  }
}
