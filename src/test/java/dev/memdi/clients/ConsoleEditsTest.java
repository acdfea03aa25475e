package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** No editor of the web console loses an edit or a TTL, with two tabs or with double clicks. */
@Tag("console")
@Tag("programs")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ConsoleEditsTest {
  /** Sends the script's first argument before each of the page's next writes, so many times. */
  private static final String INTERFERE =
      """
      const send = window.fetch;
      let [words, times] = arguments;
      window.fetch = async (url, options) => {
        const isWrite = options.method === 'PUT' || /"(HSET|ZADD|LCAS|JSON.SET|EXPIRE)/.test(options.body);
        if (isWrite && times-- > 0) {
          await send('/command', { method: 'POST', body: JSON.stringify({ words }) });
        }
        if (times <= 0) window.fetch = send;
        return send(url, options);
      };
      window.restore = () => (window.fetch = send);
      """;

  /** Fills the inputs that are shown, by pairs of selector and text. Keystrokes take far longer. */
  private static final String FILL =
      """
      for (let i = 0; i < arguments.length; i += 2) {
        const input = document.querySelector(arguments[i]);
        if (input.checkVisibility()) {
          input.value = arguments[i + 1];
          input.dispatchEvent(new Event('input', { bubbles: true }));
        }
      }
      """;

  /** A value that can be edited. In the commands, # stands for the key, and ? for a number. */
  private record Edited(String keyspace, String create, String element, String set, String get) {
    String field() {
      return element.isEmpty() ? "#value" : "#element-value";
    }

    String save() {
      return element.isEmpty() ? "#save" : "#element-save";
    }

    String news() {
      return element.isEmpty() ? "#news" : "#collection-news";
    }
  }

  private static final Edited STRING = new Edited("default", "SET # 1", "", "SET # ?", "GET #");
  private static final Edited HASH =
      new Edited("default", "HSET # e 1 f 1", "e", "HSET # e ?", "HGET # e");
  private static final List<Edited> ELEMENTS =
      List.of(
          HASH,
          new Edited("default", "RPUSH # 1 1", "0", "LSET # 0 ?", "LINDEX # 0"),
          new Edited("default", "ZADD # 1 e 1 f", "e", "ZADD # ? e", "ZSCORE # e"),
          new Edited(
              "default", "JSON.SET # $ {\"e\":1}", "$.e", "JSON.SET # $.e ?", "JSON.GET # .e"));
  private static final List<Edited> LEADERLESS =
      Stream.of(STRING, HASH)
          .map(it -> new Edited("free", it.create, it.element, it.set, it.get))
          .toList();
  private static final List<Edited> FORMS = List.of(STRING, HASH, LEADERLESS.getFirst());
  private static final List<Edited> WITH_LEADERS =
      Stream.concat(Stream.of(STRING), ELEMENTS.stream()).toList();
  private static final List<Edited> ALL =
      Stream.concat(WITH_LEADERS.stream(), LEADERLESS.stream()).toList();

  private static final ObjectMapper JSON = new ObjectMapper();

  private static Browser browser;
  private static HttpClient http;
  private static MemdiTestKit kit;
  private static String first;
  private static String second;
  private static int keys;

  private String keyspace = "default";
  private String key = "key" + ++keys;

  @BeforeAll
  static void start() {
    browser = Browser.start();
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    kit =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                """
                memdi.node.http.enabled = on
                memdi.keyspaces = [{ name = default }, { name = free, mode = leaderless }]
                """));
    second = browser.openTab(kit.httpUri(0).resolve("/console#keys/default/").toString());
    first = browser.openTab(kit.httpUri(0).resolve("/console#keys/default/").toString());
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
      http.close();
    }
    if (kit != null) {
      kit.close();
    }
  }

  @BeforeEach
  void useTheFirstTab() {
    browser.turnTo(first);
    browser.run(
        "window.restore?.(); document.querySelectorAll('dialog').forEach((it) => it.close())");
  }

  private List<String> words(String command) {
    return Stream.of(command.split(" ")).map(word -> word.equals("#") ? key : word).toList();
  }

  /** Over HTTP, since the Java API runs no commands in a leaderless keyspace. */
  private String call(String command) {
    String body = JSON.valueToTree(Map.of("words", words(command))).toString();
    HttpRequest request =
        HttpRequest.newBuilder(kit.httpUri(0).resolve("/command?keyspace=" + keyspace))
            .POST(BodyPublishers.ofString(body))
            .build();
    try {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      JsonNode reply = JSON.readTree(response.body()).get("reply");
      return (reply.isArray() ? reply.get(0) : reply).asText();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private long seconds(String command) {
    return Long.parseLong(call(command));
  }

  private void go(String name) {
    browser.run("location.hash = arguments[0]", "#keys/%s/%s/%s".formatted(keyspace, key, name));
  }

  private void open(boolean isString) {
    go(key);
    browser.text(isString ? "#key-name" : "#collection-name", key::equals);
    browser.text(isString ? "#facts" : "#collection-facts", text -> text.contains("expires"));
  }

  private void edit(Edited edited, String text) {
    open(edited.element.isEmpty());
    if (!edited.element.isEmpty()) {
      browser.click("[aria-label='Edit %s']".formatted(edited.element));
    }
    browser.run(FILL, edited.field(), text);
  }

  private void keepMine(Edited edited) {
    browser.doubleClick("#keep-mine");
    browser.click(edited.save());
    browser.text(edited.news(), "Saved."::equals);
  }

  /** The page may have learned of the conflict already, and then offers no Save. */
  private static void saveAtOnce(Edited edited) {
    browser.run("document.querySelector(arguments[0]).click()", edited.save());
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void secondTabSeesTheConflictEvenWithADoubleClick(Edited edited) {
    keyspace = edited.keyspace;
    call(edited.create);
    call("EXPIRE # 9000");
    edit(edited, "111");
    browser.turnTo(second);
    edit(edited, "222");
    browser.turnTo(first);
    browser.doubleClick(edited.save());
    browser.text(edited.news(), "Saved."::equals);

    browser.turnTo(second);
    if (!edited.element.isEmpty()) {
      browser.doubleClick(edited.save());
    }
    browser.text("#newer", "111"::equals);
    assertThat(browser.isEnabled(edited.save())).isFalse();
    assertThat(call(edited.get)).isEqualTo("111");

    keepMine(edited);
    assertThat(call(edited.get)).isEqualTo("222");
    assertThat(seconds("TTL #")).isPositive();
    browser.text(":focus", _ -> true);
  }

  @ParameterizedTest
  @FieldSource("WITH_LEADERS")
  void changeJustBeforeTheWriteIsAConflict(Edited edited) {
    call(edited.create);
    edit(edited, "222");
    browser.run(INTERFERE, words(edited.set.replace("?", "111")), 1);
    browser.click(edited.save());
    browser.text("#newer", "111"::equals);
    browser.click("#take-newer");
    browser.awaitValue(edited.field(), "111");
    assertThat(call(edited.get)).isEqualTo("111");
  }

  @ParameterizedTest
  @CsvSource({
    "0, HINCRBY # f 1, true",
    "1, RPUSH # x, false",
    "2, ZINCRBY # 1 f, true",
    "3, JSON.SET # $.f 1, true"
  })
  void busyCollectionAsksBeforeAWriteThatIsNotChecked(int index, String change, boolean asks) {
    Edited edited = ELEMENTS.get(index);
    call(edited.create);
    edit(edited, "222");
    browser.run(INTERFERE, words(change), 1000);
    browser.click(edited.save());
    if (asks) {
      browser.text("#dialog-text", text -> text.startsWith("Others keep changing"));
      assertThat(call(edited.get)).isEqualTo("1");
      call(edited.set.replace("?", "111"));
      browser.click("#dialog-yes");
      browser.text("#newer", "111"::equals);
      browser.click("#keep-mine");
      browser.click(edited.save());
      browser.click("#dialog-yes");
    }
    browser.text(edited.news(), "Saved."::equals);
    assertThat(call(edited.get)).isEqualTo("222");
  }

  @ParameterizedTest
  @FieldSource("ELEMENTS")
  void changedElementIsNotRemoved(Edited edited) {
    call(edited.create);
    open(false);
    browser.doubleClick("[aria-label='Remove %s']".formatted(edited.element));
    call(edited.set.replace("?", "111"));
    browser.doubleClick("#dialog-yes");
    browser.text(edited.news(), text -> text.endsWith("Nothing is removed."));
    assertThat(call(edited.get)).isEqualTo("111");
  }

  @ParameterizedTest
  @FieldSource("FORMS")
  void textOutlastsItsKeyAndThePageSaysThatTheTtlGoes(Edited edited) {
    keyspace = edited.keyspace;
    call(edited.create);
    call("EXPIRE # 9000");
    edit(edited, "222");
    call("DEL #");
    saveAtOnce(edited);
    browser.text("#conflict-text", text -> text.contains("without its TTL"));
    browser.text("#empty", text -> text.contains(key));
    browser.awaitValue(edited.field(), "222");
    assertThat(browser.isShown(edited.field())).isTrue();
    assertThat(call("EXISTS #")).isEqualTo("0");
  }

  @ParameterizedTest
  @CsvSource({"true, SADD # x", "false, SADD # x", "false, SET # x"})
  void textOutlastsTheTypeOfItsKey(boolean isString, String replacement) {
    Edited edited = isString ? STRING : HASH;
    call(edited.create);
    edit(edited, "222");
    call("DEL #");
    call(replacement);
    saveAtOnce(edited);
    browser.text("#conflict-text", text -> text.contains("another type"));
    browser.awaitValue(edited.field(), "222");
    assertThat(browser.isShown(edited.field())).isTrue();
    browser.click("#take-newer");
    browser.text(
        replacement.startsWith("SET") ? "#facts" : "#collection-facts",
        text -> text.matches("(set|1 B) .*"));
  }

  @ParameterizedTest
  @CsvSource({
    "default, true, EXPIRE # 9000, TTL #",
    "free, true, EXPIRE # 9000, TTL #",
    "default, false, HEXPIRE # 9000 FIELDS 1 e, HTTL # FIELDS 1 e"
  })
  void ttlOfSomebodyElseStays(String space, boolean isString, String expire, String ttl) {
    keyspace = space;
    Edited edited = isString ? STRING : HASH;
    call(edited.create);
    edit(edited, "222");
    call(expire);
    saveAtOnce(edited);
    keepMine(edited);
    assertThat(call(edited.get)).isEqualTo("222");
    assertThat(seconds(ttl)).isPositive();
  }

  private void typeNewKey(String type, String value) {
    go("+");
    browser.text("#key-name", "New key"::equals);
    browser.run(FILL, "#ttl", "1h30m", "#type", type, "#name", key, "#first", "e", "#value", value);
  }

  @Test
  void newCollectionKeepsTheTtlThatSomebodyElseGaveIt() {
    typeNewKey("list", "1");
    browser.run(INTERFERE, words("EXPIRE # 9000"), 1);
    browser.click("#save");
    browser.text("#collection-facts", text -> text.contains("expires in"));
    assertThat(seconds("TTL #")).isGreaterThan(5400);
    browser.text("#collection-news", text -> text.contains("its TTL is not set"));
  }

  @ParameterizedTest
  @CsvSource({
    "default, hash, 1, f, HLEN #",
    "default, set, 1, f, SCARD #",
    "default, list, 1, f, LLEN #",
    "default, zset, 1, f, ZCARD #",
    "default, stream, 1, f, XLEN #",
    "default, ReJSON-RL, [1], $[], JSON.ARRLEN #",
    "default, MBbloom--, 1, f, BF.CARD #",
    "free, hash, 1, f, HLEN #",
    "free, set, 1, f, SCARD #"
  })
  void collectionIsCreatedWithItsTtlAndGrowsOnce(
      String space, String type, String value, String name, String count) {
    keyspace = space;
    typeNewKey(type, value);
    browser.turnTo(second);
    typeNewKey(type, value);
    browser.turnTo(first);
    browser.doubleClick("#save");
    browser.text("#collection-facts", text -> text.contains("expires in"));
    assertThat(seconds("TTL #")).isBetween(5000L, 5400L);

    browser.run(FILL, "#element-name", name, "#element-value", "2");
    browser.doubleClick("#element-save");
    browser.text("#collection-news", "Saved."::equals);
    browser.turnTo(second);
    browser.doubleClick("#save");
    browser.text("#news", "There is a key of this name already."::equals);
    assertThat(call(count)).isEqualTo("2");

    open(false);
    browser.run(FILL, "#element-name", name + "3", "#element-value", "3");
    call("DEL #");
    saveAtOnce(HASH); // the button moves when the rows go
    browser.text("#conflict-text", text -> text.contains("without its TTL"));
    assertThat(call("EXISTS #")).isEqualTo("0");
  }

  @Test
  void typeThatNeedsALeaderIsRefusedWithTheReason() {
    keyspace = "free";
    typeNewKey("list", "1");
    browser.click("#save");
    assertThat(browser.text("#news", text -> !text.matches("|Saving…"))).contains("leader");
  }

  @Test
  void secondEnterAddsNothing() {
    call("RPUSH # a");
    open(false);
    browser.type("#element-value", "job");
    browser.press(Keys.TAB, Keys.ENTER, Keys.ENTER);
    browser.text("#collection-news", "Saved."::equals);
    browser.click("#element-save");
    browser.text("#dialog-text", "Add an empty element?"::equals);
    assertThat(call("LLEN #")).isEqualTo("2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "free"})
  void ttlAndDeletionOfACollectionSeeConflicts(String space) {
    keyspace = space;
    call("SADD # a");
    open(false);
    browser.type("#collection-ttl", "1h");
    call("EXPIRE # 9000");
    browser.doubleClick("#collection-expire");
    browser.click("#keep-mine");
    assertThat(seconds("TTL #")).isGreaterThan(3600);
    browser.doubleClick("#collection-expire");
    browser.text("#collection-facts", text -> text.matches(".* (59|60) min"));

    browser.doubleClick("#collection-delete");
    call("SADD # b");
    browser.doubleClick("#dialog-yes");
    browser.text("#dialog-text", text -> text.startsWith("Somebody else has changed"));
    assertThat(call("SCARD #")).isEqualTo("2");
    browser.click("#dialog-yes");
    browser.text("#empty", text -> text.contains(key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1h30m", "1.25 hours 900s"})
  void fieldTakesTheDurationsOfAKey(String duration) {
    call(HASH.create);
    edit(HASH, "2");
    browser.type("#element-ttl", duration + Keys.ENTER);
    browser.text(HASH.news(), "Saved."::equals);
    assertThat(seconds("HTTL # FIELDS 1 e")).isBetween(5000L, 5400L);
  }

  @Test
  void stringThatIsTooLongToShowGetsATtlAndKeepsItsValue() {
    call("SETRANGE # 1048576 x");
    open(true);
    assertThat(browser.isShown("#value")).isFalse();
    assertThat(browser.isEnabled("#save")).isFalse();
    assertThat(browser.isShown("#delete")).isTrue();
    browser.type("#ttl", "1h");
    call("APPEND # y");
    saveAtOnce(STRING);
    keepMine(STRING);
    assertThat(seconds("TTL #")).isPositive();
    assertThat(call("STRLEN #")).isEqualTo("1048578");
  }

  @ParameterizedTest
  @CsvSource({"'', string", "., hash", ".., ReJSON-RL"})
  void nameThatFitsIntoNoPathIsCreatedAndOpened(String name, String type) {
    key = name;
    call("DEL #");
    typeNewKey(type, "1");
    browser.click("#save");
    if (name.isEmpty()) {
      browser.click("#dialog-yes");
    }
    String card = type.equals("string") ? "#" : "#collection-";
    browser.text(card + "facts", text -> text.contains("expires in"));
    browser.click(card + "close");
    browser.click("#rows [data-key='%s'] a".formatted(name));
    browser.click(card + "delete");
    browser.click("#dialog-yes");
    browser.text("#editor", String::isEmpty);
    browser.text("#collection", String::isEmpty);
    assertThat(call("EXISTS #")).isEqualTo("0");
  }

  @Test
  void focusFollowsTheEditor() {
    call("RPUSH #" + " x".repeat(51));
    browser.run("location.hash = arguments[0]", "#keys/default/" + key);
    browser.click("#rows [data-key='%s'] a".formatted(key));
    browser.text("#collection-name:focus", key::equals);
    browser.click("#element-next");
    browser.text("#element-previous:focus", _ -> true);
    browser.click("#collection-close");
    browser.text("#rows a:focus", key::equals);
  }
}
