package dev.memdi.edge.resp;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The users of {@code ACL SETUSER}, on a node without a file of users. */
@Tag("cluster")
@SharesClusters
class AclSetUserTest {
  private static final String HASH =
      "98c1eb4ee93476743763878fcb96a25fbc9a175074d64004779ecb5242f645e6";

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

  private void authenticateWith(String rules) {
    setUser("on >word " + rules);
    assertThat(shop.call("AUTH", "shop", "word")).isEqualTo("+OK");
  }

  @Test
  void laterRulesWinAlsoOnOpenConnections() {
    authenticateWith("~o:* %R~r:* &news.* +@all -@write +set -client +client|id");
    assertThat(shop.call("SET", "o:1", "x")).isEqualTo("+OK");
    assertThat(shop.call("DEL", "o:1"))
        .isEqualTo("-NOPERM User shop has no permissions to run the 'del' command");
    assertThat(shop.call("GET", "r:1")).isEqualTo("nil");
    assertThat(shop.call("SET", "r:1", "x")).startsWith("-NOPERM");
    assertThat(shop.call("PUBLISH", "news.1", "x")).isEqualTo(":0");
    assertThat(shop.call("PUBLISH", "other", "x")).startsWith("-NOPERM");
    assertThat(shop.call("CLIENT", "ID")).startsWith(":");
    assertThat(shop.call("CLIENT", "LIST")).startsWith("-NOPERM");

    setUser("-set");
    assertThat(shop.call("SET", "o:1", "y")).startsWith("-NOPERM");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "SET", "o:1", "y"))
        .isEqualTo("User shop has no permissions to run the 'set' command");
    assertThat(admin.call("ACL", "LIST"))
        .contains(
            "user shop on sanitize-payload #"
                + HASH
                + " ~o:* %R~r:* resetchannels &news.* +@all -@write -client +client|id -set");
  }

  /** A program splits the line at its spaces, and a person pastes it into a client. */
  @Test
  void listedLineMakesTheSameUser() {
    Random random = new Random(TestProfile.firstSeed());
    List<String> kinds =
        List.of("~", "%R~", "%W~", "&", "grant=read,write default/", "grant=subscribe ");
    List<String> parts =
        List.of(
            "a", "\u00c3\u00a9", " ", "  ", " >b", " \"", "\\ ", " \\x20", ":", "'", "\"", "\\");
    for (int round = 0; round < 60; round++) {
      List<String> words = new ArrayList<>(List.of("ACL", "SETUSER", "shop", "reset", "on", ">w"));
      for (int rule = random.nextInt(4); rule >= 0; rule--) {
        String kind = kinds.get(random.nextInt(kinds.size()));
        String text = random.ints(3, 0, parts.size()).mapToObj(parts::get).collect(joining());
        words.add(kind + "k" + text + (kind.startsWith("grant") ? "z" : ""));
        words.add(List.of("role=reader", "-@all", "+get", "on").get(random.nextInt(4)));
      }
      assertThat(admin.call(words.toArray(String[]::new))).isEqualTo("+OK");
      String listed = admin.call("ACL", "LIST");
      String rules = listed.substring(listed.indexOf("user shop ") + 10, listed.length() - 1);

      setUser("reset " + rules.replaceAll(" +", " "));
      assertThat(admin.call("ACL", "LIST")).as("split: %s", words).isEqualTo(listed);
      admin.write("ACL SETUSER shop reset " + rules + "\r\n");
      assertThat(admin.read()).isEqualTo("+OK");
      assertThat(admin.call("ACL", "LIST")).as("pasted: %s", words).isEqualTo(listed);
    }
  }

  @Test
  void quotedPasswordIsHashedAndAnOpenQuoteIsRefused() {
    setUser("on \">two words\" +ping");
    assertThat(shop.call("AUTH", "shop", "two words")).isEqualTo("+OK");
    assertThat(admin.call("ACL", "SETUSER", "shop", "\"~secret", "~*"))
        .contains("rule 1: a quote is not closed")
        .doesNotContain("secret");
  }

  @Test
  void rulesHoldInScripts() {
    authenticateWith("allkeys allchannels +@all -del -keys -xgroup|create");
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
  void onlyAnEnabledUserAuthenticatesWithItsPassword() {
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
  void permissionToLoadFunctionsIsThatOfTheCommand() {
    authenticateWith("~o:* +@scripting -function|flush");
    assertThat(shop.call("FUNCTION", "LOAD", RespScriptsTest.library("x"))).isEqualTo("lib");
    assertThat(shop.call("FUNCTION", "FLUSH")).startsWith("-NOPERM");
    assertThat(shop.call("FUNCTION", "DELETE", "lib")).isEqualTo("+OK");
  }

  @Test
  void deletedUserStaysUnauthenticated() {
    authenticateWith("+@all");
    assertThat(admin.call("ACL", "DELUSER", "shop", "nobody")).isEqualTo(":1");
    setUser("on >word +@all");
    assertThat(shop.read()).isEqualTo("closed");
  }

  @Test
  void patternsHoldForKeysListsScriptsAndChannels() {
    Stream.of("a:1:b", "a:1:c", "a:2:b", "exact", "exactly", "w1")
        .forEach(key -> admin.call("SET", key, "1"));
    admin.call("RPUSH", "a:3:b", "1");
    authenticateWith("~exact ~a:*:b %W~w? &chan &n?ws +@all");
    String call = "return redis.call(unpack(ARGV))";

    for (String allowed : List.of("GET exact", "GET a:1:b", "SET w1 2", "PUBLISH chan x")) {
      assertThat(shop.call(allowed.split(" "))).as(allowed).doesNotStartWith("-");
      assertThat(script(call, allowed)).as(allowed).doesNotStartWith("-");
    }
    for (String denied :
        List.of(
            "GET exactly",
            "GET a:1:c",
            "GET w1",
            "SET w12 2",
            "PUBLISH channel x",
            "FLUSHALL",
            "SORT a:3:b BY nosort GET exact*",
            "SORT a:3:b BY nosort GET a:*:c",
            "RENAME exact x")) {
      assertThat(shop.call(denied.split(" "))).as(denied).startsWith("-NOPERM");
      assertThat(script(call, denied)).as(denied).contains("ACL failure");
    }
    assertThat(shop.call("KEYS", "*")).isEqualTo("[a:1:b, a:2:b, a:3:b, exact]");
    assertThat(script(call, "KEYS *")).isEqualTo("[a:1:b, a:2:b, a:3:b, exact]");
    assertThat(shop.call("DBSIZE")).isEqualTo(":4");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "GET", "z"))
        .isEqualTo("User shop has no permissions to access the 'z' key");
    assertThat(admin.call("ACL", "DRYRUN", "shop", "PUBLISH", "d", "x"))
        .isEqualTo("User shop has no permissions to access the 'd' channel");
    assertThat(shop.call("PSUBSCRIBE", "chan*")).startsWith("-NOPERM");
    assertThat(shop.call("PSUBSCRIBE", "n?ws")).startsWith("[psubscribe");
  }

  @Test
  void flushDeletesOnlyTheUsersKeysAndNeedsNoPermissionToScripts() {
    for (String database : List.of("1", "0")) {
      admin.call("SELECT", database);
      admin.call("MSET", "a:1", "x", "a:2", "x", "b:1", "x", "r:1", "x");
    }
    authenticateWith("~a:* %R~r:* +@transaction +flushdb");

    assertThat(shop.call("FLUSHALL")).startsWith("-NOPERM");
    assertThat(shop.call("FLUSHDB")).isEqualTo("+OK");
    assertThat(admin.call("KEYS", "*")).isEqualTo("[b:1, r:1]");
    admin.call("SELECT", "1");
    assertThat(admin.call("DBSIZE")).isEqualTo(":4");

    setUser("+flushall");
    shop.call("MULTI");
    shop.call("FLUSHALL");
    assertThat(shop.call("EXEC")).isEqualTo("[+OK]");
    assertThat(admin.call("KEYS", "*")).isEqualTo("[b:1, r:1]");
  }

  @Test
  void pipelineOfPlainSetsNeedsTheCommand() {
    authenticateWith("~* +@all -set");
    shop.write("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n".repeat(64));
    assertThat(Stream.generate(shop::read).limit(64)).allMatch(it -> it.startsWith("-NOPERM"));
  }

  /** {@code SharedClusters} opens the node again. */
  @Test
  void requirepassClosesTheNodeToNewConnections() {
    assertThat(admin.call("ACL", "LIST")).isEqualTo("[user default on nopass ~* &* +@all]");
    assertThat(admin.call("CONFIG", "SET", "requirepass", "word")).isEqualTo("+OK");
    assertThat(admin.call("ACL", "WHOAMI")).isEqualTo("default");
    assertThat(admin.call("GET", "k")).isEqualTo("nil");
    assertThat(shop.call("RESET")).isEqualTo("+RESET");
    assertThat(shop.call("GET", "k")).startsWith("-NOAUTH");
    assertThat(shop.call("AUTH", "word")).isEqualTo("+OK");
    assertThat(shop.call("GET", "k")).isEqualTo("nil");
  }

  @Test
  void connectionThatWasLockedOutDoesNotGetInWithALaterPassword() {
    authenticateWith("~* &* +@all");
    assertThat(shop.call("ACL", "SETUSER", "default", "off")).isEqualTo("+OK");
    assertThat(shop.call("ACL", "SETUSER", "default", "on", ">word")).isEqualTo("+OK");
    assertThat(admin.call("GET", "k")).startsWith("-NOAUTH");
  }

  private String script(String text, String arguments) {
    return shop.call(
        Stream.concat(Stream.of("EVAL", text, "0"), Stream.of(arguments.split(" ")))
            .toArray(String[]::new));
  }

  @Test
  void roleTakesAndLosesSingleCommands() {
    authenticateWith("role=writer -@dangerous -debug +config|set +client|list");

    assertThat(shop.call("CONFIG", "SET", "slowlog-max-len", "7")).isEqualTo("+OK");
    assertThat(shop.call("CONFIG", "SET", "requirepass", "x")).startsWith("-NOPERM");
    assertThat(shop.call("CLIENT", "LIST")).contains("user=shop");
    assertThat(shop.call("ACL", "LIST")).startsWith("-NOPERM");
    assertThat(shop.call("MULTI")).isEqualTo("+OK");
    assertThat(shop.call("SET", "k", "v")).isEqualTo("+QUEUED");
    assertThat(shop.call("FLUSHALL")).startsWith("-NOPERM");
    assertThat(shop.call("EXEC")).startsWith("-EXECABORT");
  }

  @Test
  void changeHoldsAtAllNodesWhenTheReplyComes() {
    RespNode nodes = RespNode.sharedThree();
    try (RawRespClient a = nodes.raw(0);
        RawRespClient b = nodes.raw(1);
        RawRespClient c = nodes.raw(2)) {
      assertThat(a.call("ACL SETUSER app on >word ~a?  +@all".split(" "))).isEqualTo("+OK");
      assertThat(b.call("AUTH", "app", "word")).isEqualTo("+OK");
      assertThat(c.call("AUTH", "app", "word")).isEqualTo("+OK");
      c.send("BLPOP", "a1", "0");

      assertThat(b.call("ACL", "SETUSER", "app", "off")).isEqualTo("+OK");

      assertThat(b.read()).isEqualTo("closed");
      Await.value("the connection ends", c::read, "closed"::equals);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lace",
        "+lace",
        "-@lace",
        "role=lace",
        "%lace",
        "%X~*",
        "<lace",
        "#lace",
        "(+get)",
        "+"
      })
  @Tag("long")
  void invalidRuleChangesNothingAndIsNotQuoted(String rule) {
    authenticateWith("+ping");
    assertThat(admin.call("ACL", "SETUSER", "shop", "reset", rule))
        .startsWith("-ERR Error in ACL SETUSER: rule 2: ")
        .doesNotContain("lace");
    assertThat(shop.call("PING")).isEqualTo("+PONG");
  }
}
