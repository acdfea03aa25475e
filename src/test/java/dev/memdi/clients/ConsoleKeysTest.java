package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.KeyValues;
import dev.memdi.Lists;
import dev.memdi.Ports;
import dev.memdi.Texts;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.statistics.KeySampling;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** People read and change keys in the web console. */
@Tag("console")
@Tag("programs")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ConsoleKeysTest {
  /** Clicks Stop before the first page of the search can have arrived. */
  private static final String SEARCH_AND_STOP =
      """
      addEventListener('hashchange', () => document.getElementById('search-toggle').click(), { once: true });
      location.hash = arguments[0];
      """;

  /** Clicks Stop while the first DEL is in flight. */
  private static final String STOP_AT_FIRST_DELETION =
      """
      const send = window.fetch;
      window.fetch = (url, options) => {
        if (options.body?.includes('"DEL"')) {
          window.fetch = send;
          document.getElementById('bulk-no').click();
        }
        return send(url, options);
      };
      """;

  private static final String IS_ANY_CELL_CLIPPED =
      """
      return [...document.querySelectorAll('#elements :is(th, td)')]
        .some((cell) => cell.scrollWidth > cell.clientWidth || cell.scrollHeight > cell.clientHeight);
      """;

  private static final String IS_ANY_KEY_CLIPPED =
      """
      return [...document.querySelectorAll('html, .browser :is(.card, th, .number), dialog[open]')]
        .some((box) => box.scrollWidth > box.clientWidth || box.matches('th') && box.scrollHeight > box.clientHeight);
      """;

  private static Browser browser;
  private static ConsoleCluster cluster;
  private static Texts store;
  private static int respPort; // of node-1

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start();
    respPort = Ports.free();
    cluster =
        new ConsoleCluster(
            SharedClusters.STEADY
                + """
                memdi.keyspaces = [
                  { name = default }
                  { name = presence, mode = leaderless }
                  { name = lists, mode = leaderless, merge = siblings }
                  { name = strict, mode = leaderless, merge = siblings, blind = refuse }
                ]
                """,
            node -> node == 1 ? "memdi.node.resp.port = " + respPort : "");
    store = cluster.node(0).keyValues().texts();
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  /** They would ask whether to leave without saving. */
  @AfterEach
  void forgetWhatWasTyped() {
    browser.closeTabs();
  }

  private static String keys(String folderAndKey) {
    return cluster.console(0, "#keys/default/" + folderAndKey);
  }

  @Test
  void userIsAddedChangedAndRemoved() {
    browser.open(cluster.console(0, "#users"));
    browser.type("#user-name", "shop");
    browser.type("#user-rules", "on role=reader");
    browser.type("#user-password", "word" + Keys.ENTER);
    browser.text(
        "#user-rows tr", text -> text.matches("(?s)shop\\s+cluster\\s+on\\s+role=reader.*"));

    browser.click("[aria-label='Change shop']");
    browser.type("#user-rules", "-nothing" + Keys.ENTER);
    browser.text("#user-news", text -> text.contains("Unknown command"));

    browser.click("[aria-label='Remove shop']");
    browser.click("#dialog-yes");
    browser.text("#user-news", "user shop is removed"::equals);
  }

  private static byte[] stored(String key) {
    return cluster
        .node(0)
        .keyValues()
        .get(Key.utf8(key))
        .toCompletableFuture()
        .join()
        .orElseThrow()
        .value()
        .array();
  }

  @Test
  void searchPausesAndFindsAllMatches() {
    KeyValues values = cluster.node(0).keyValues();
    IntStream.range(0, 1200)
        .mapToObj(i ->
            values
                .set(Key.utf8("found:%04d:name".formatted(i)), Bytes.utf8("x"))
                .toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    browser.openTab(keys(""));
    browser.type("#beginning", "found:*[05]:n?me" + Keys.ENTER);
    browser.text("#search-state", text -> text.startsWith("Paused: "));
    browser.click("#search-toggle");
    browser.text("#search-state", "Done: 1,200 keys examined"::equals);
    browser.text("#count", "240 keys"::equals);

    browser.click("#rows a");
    browser.text("#key-name", "found:0000:name"::equals);
    browser.click("#delete");
    browser.click("#dialog-yes");
    browser.text("#rows a", "found:0005:name"::equals);

    browser.run(SEARCH_AND_STOP, "#keys/default/=found%3A*%3Cb%3E");
    browser.text("#search-state", text -> text.startsWith("Paused: 0 "));
    browser.click("#search-toggle");
    browser.text("#empty", "No key matches."::equals);
    browser.text("#path li:last-child", "found:*<b>"::equals);
  }

  @Test
  void jsonIsFormattedWithAllDigitsAndStaysAsItIs() {
    String json = "{\"id\":12345678901234567890,\"a\":[1.10,{ },\"<b>\\\",:\"],\"id\":null}";
    store.set("json", json);
    browser.openTab(keys("/json"));
    browser.text(
        "#json pre",
        """
        {
          "id": 12345678901234567890,
          "a": [
            1.10,
            { },
            "<b>\\",:"
          ],
          "id": null
        }\
        """
            ::equals);
    browser.type("#ttl", "2h");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    assertThat(store.get("json")).contains(json);
    browser.type("#value", "{no JSON}");
    assertThat(browser.isShown("#json")).isFalse();
  }

  /** Types the lines as one input. */
  private static void enter(String... lines) {
    browser.click("#clear");
    browser.press(String.join(Keys.chord(Keys.SHIFT, Keys.ENTER), lines) + Keys.ENTER);
  }

  private static String replies(String... lines) {
    enter(lines);
    browser.text("#replies[aria-busy=false] pre", _ -> true);
    return (String)
        browser.run(
            "return Array.from(document.querySelectorAll('#replies pre'), (one) => one.textContent).join('\\n')");
  }

  @Test
  void commandsAreQuotedAndAnsweredAsInRedisCli() {
    browser.openTab(cluster.console(0, "#commands"));
    assertThat(replies("set 'cli:it\\'s' \"<b>\\xff\\n\\\"\"", "get \"cli:it's\"", "get cli:none"))
        .isEqualTo("OK\n\"<b>\\xff\\n\\\"\"\n(nil)");
    assertThat(stored("cli:it's")).containsExactly('<', 'b', '>', -1, '\n', '"');
    assertThat(replies("incrby cli:n 9007199254740993")).isEqualTo("(integer) 9007199254740993");
    assertThat(replies("eval \"local a = {1, {'x', {}}}", "return a\" 0"))
        .isEqualTo("1) (integer) 1\n2) 1) \"x\"\n   2) (empty array)");
    assertThat(replies("hset cli:h f v", "hello 3", "hgetall cli:h"))
        .endsWith("\n1# \"f\" => \"v\"");
    assertThat(replies("info server")).startsWith("# Server\n");
    assertThat(replies("llen cli:n")).startsWith("(error) WRONGTYPE");
    assertThat(replies("select 3")).isEqualTo("OK");
    assertThat(replies("exists cli:n")).isEqualTo("(integer) 0");
    browser.text("#prompt", "default[3]>"::equals);

    browser.press(Keys.ARROW_UP, Keys.ARROW_UP, Keys.ARROW_UP, Keys.ARROW_DOWN);
    browser.awaitValue("#command", "select 3");
    browser.type("#command", "get \"open" + Keys.ENTER);
    browser.text("#command-news", text -> text.startsWith("Invalid argument(s)"));
  }

  @Test
  void anotherDatabaseIsFilteredMeasuredAndChanged() {
    browser.openTab(cluster.console(0, "#commands"));
    replies(
        "select 5",
        "rpush <b>q a b c",
        "eval \"redis.call('set', 'db:long', string.rep('x', 9000))\" 0",
        "set db:s five");
    browser.openTab(keys(""));
    browser.text("#database option[value='5']", "5 (3 keys)"::equals);
    browser.click("#database option[value='5']");
    browser.text("#rows", text -> text.matches("<b>q list 3 items\\s+db: folder 2 keys"));

    browser.type("#beginning", "db:");
    browser.click("#largest");
    browser.text("#rows", text -> text.matches("(?s)db:long string, database 5 .* KiB.*db:s.*"));
    browser.type("#beginning", "<b>q");
    browser.click("#type-filter option:nth-child(5)");
    browser.text("#rows", text -> text.matches("<b>q list, database 5 \\d+ B"));
    browser.click("#rows a");
    browser.text("#elements tr:nth-child(3)", text -> text.matches("(?s)2\\s+c\\s.*"));

    browser.openTab(cluster.console(0, "#keys/default@5//db%3As"));
    browser.awaitValue("#value", "five");
    browser.type("#value", "changed");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    assertThat(store.get("db:s")).isEmpty();
  }

  @Test
  void linesAfterARefusedSelectDoNotRun() {
    browser.openTab(cluster.console(0, "#commands"));
    assertThat(replies("select 16", "set cli:astray 1")).startsWith("Not done: ERR DB index");
    assertThat(replies("select", "set cli:astray 1")).startsWith("Not done: ERR wrong number");
    assertThat(replies("watch k", "client keyspace lists", "set cli:astray 1"))
        .startsWith("Not done:");
    assertThat(store.get("cli:astray")).isEmpty();
  }

  @Test
  void keysOfADatabaseAreNotListedForOneThatCannotBeRead() {
    store.set("stale:a", "of database 0");
    browser.openTab(keys("stale%3A"));
    browser.text("#rows", text -> text.contains("of database 0"));

    browser.run("window.fetch = () => Promise.reject(); location.hash = '#keys/default@6'");

    browser.text("#keys-trouble", text -> text.startsWith("The keys can't be read"));
    assertThat(browser.run("return document.querySelector('#rows').textContent")).isEqualTo("");
  }

  @Test
  void promptLeavesAKeyspaceThatIsGone() {
    browser.openTab(cluster.console(0, "#commands"));
    replies("select 3");
    browser.click("#to-keys");
    browser.text("#path", "default"::equals);
    browser.run(
        """
        const real = fetch;
        window.fetch = async (url, options) => url.pathname.endsWith('/access/me')
          ? new Response((await (await real(url)).text()).replaceAll('"default"', '"other"'))
          : real(url, options);
        """);

    browser.click("#to-terminal");

    browser.text("#prompt", "presence>"::equals);
  }

  @Test
  void suggestedCommandShowsInTheSlowLog() {
    browser.openTab(cluster.console(0, "#commands"));
    browser.type("#command", "conf");
    browser.text("#suggestions li", text -> text.startsWith("CONFIG"));
    browser.press(Keys.TAB, "s", Keys.ARROW_DOWN);
    browser.text("#suggestions [aria-selected=true]", text -> text.startsWith("CONFIG SET"));
    browser.press(Keys.ENTER);
    browser.awaitValue("#command", "CONFIG SET ");
    browser.press("slowlog-log-slower-than 0", Keys.ENTER);
    browser.text("#replies[aria-busy=false] pre", "OK"::equals);
    Await.that(
        "the setting holds", () -> replies("echo <i>slow", "slowlog get").contains("\"echo\""));
    replies("config set slowlog-log-slower-than 10000");

    browser.click("#to-slow");
    browser.text("#slow-title", "Slow log of node-0"::equals);
    browser.text("#slow-rows", text -> text.contains("echo <i>slow"));
  }

  @Test
  void hotKeysAndHeavyClientsAreShownWhileThePageIsOpen() {
    browser.openTab(cluster.console(0, "#commands"));
    browser.click("#to-hot");
    try (RawRespClient worker = new RawRespClient(respPort)) {
      assertThat(worker.call("CLIENT", "SETNAME", "worker")).isEqualTo("+OK");
      browser.text(
          "#hot",
          text -> {
            var _ = worker.call("GET", "<i>hot");
            return text.contains("<i>hot default 0") && text.contains("worker 127.0.0.1");
          });
    }

    browser.click("#to-terminal");
    KeySampling sampling = NodeStatistics.of(cluster.node(1).system()).sampling();
    Await.that("the sampling ends", () -> !sampling.isOn());
  }

  @Test
  void indexIsListedWithItsStateAndQueried() {
    browser.openTab(cluster.console(0, "#commands"));
    replies(
        "ft.create <b>ikes_of_all_customers prefix 1 bike: schema name text price numeric",
        "eval \"for i = 1, 25 do redis.call('hset', 'bike:<u>vélo/électrique:' .. i, 'name', '<i>vélo', 'price', i) end\" 0",
        "hset bike:bad price cheap");
    browser.click("#to-indexes");
    browser.text(
        "#index-rows tr",
        text ->
            text.matches(
                "(?s)<b>ikes_of_all_customers\\s+ready; 1 document left out \\(bike:bad: .*\\s25\\s+[\\d.]+ .?i?B.*@price NUMERIC"));

    browser.type("#index-options", "SORTBY price DESC RETURN 1 name");
    browser.type("#index-query", "vélo @price:[3 +inf]" + Keys.ENTER);
    browser.text("#hit-news", "1 to 20 of 23 documents"::equals);
    browser.click("#hits-next");
    browser.text(
        "#hit-rows tr", text -> text.matches("bike:<u>vélo/électrique:5\\s+name: <i>vélo"));
    assertThat(browser.isShown("#hits-next")).isFalse();
    for (int width : List.of(920, 700, 390)) {
      browser.resize(width);
      assertThat(browser.all("#indexes .name"))
          .hasSize(4)
          .allMatch(name -> name.getRect().height < 30, "one line at %d pixels".formatted(width));
    }
    browser.click("#hit-rows a");
    browser.text("#collection-name", "bike:<u>vélo/électrique:5"::equals);
    browser.text("#elements", text -> text.contains("<i>vélo"));
    browser.click("#to-indexes");

    browser.type("#index-query", "(vélo" + Keys.ENTER);
    browser.text("#hit-news", text -> text.contains("Syntax error at offset"));
    assertThat(browser.isShown("#hits")).isFalse();

    browser.click("#to-terminal");
    assertThat(replies("del bike:bad", "ft.dropindex <b>ikes_of_all_customers dd")).endsWith("OK");
  }

  @Test
  void transactionWaitsForExecAndSecretsAreNotKept() {
    browser.openTab(cluster.console(0, "#commands"));
    assertThat(replies("multi" + Keys.ENTER + "incr cli:t" + Keys.ENTER + "exec"))
        .isEqualTo("OK\nQUEUED\n1) (integer) 1");
    replies("auth hunter2");
    assertThat(browser.run("return document.body.textContent + sessionStorage.commands"))
        .asString()
        .contains("incr cli:t")
        .doesNotContain("hunter2");
  }

  @Test
  void subscriptionShowsMessagesUntilItIsStopped() {
    String subscriber = browser.openTab(cluster.console(0, "#commands"));
    enter("subscribe news");
    browser.text("#replies pre", text -> text.startsWith("1) \"subscribe\""));
    String publisher = browser.openTab(cluster.console(0, "#commands"));
    assertThat(replies("publish news hello")).isEqualTo("(integer) 1");
    browser.turnTo(subscriber);
    browser.text("#replies pre:last-child", text -> text.endsWith("3) \"hello\""));
    browser.type("#command", Keys.ESCAPE.toString());
    browser.text("#replies pre:last-child", "Stopped."::equals);
    browser.turnTo(publisher);
    Await.that(
        "the subscription has ended", () -> replies("pubsub numsub news").endsWith("(integer) 0"));
  }

  @Test
  void commandsUseTheChosenKeyspaceAndLongRepliesAreRefused() {
    browser.openTab(cluster.console(0, "#commands"));
    assertThat(replies("eval \"return string.rep('x', 5000000)\" 0")).contains("exceed 4 MiB");
    browser.click("#command-keyspace option:nth-child(3)");
    assertThat(replies("set cli:where here")).isEqualTo("OK");
    assertThat(cluster.node(0).keyspace("lists").texts().get("cli:where")).contains("here");
    enter("flushall");
    browser.text("#dialog-title", "Delete all keys?"::equals);
    browser.click("#dialog-no");
    browser.awaitValue("#command", "flushall");
  }

  @Test
  void keyWithoutALeaderIsChangedAndDeleted() {
    Texts presence = cluster.node(0).keyspace("presence").texts();
    presence.set("alice", "online");
    browser.openTab(cluster.console(0, "#keys/presence//alice"));
    browser.awaitValue("#value", "online");
    browser.type("#value", "at lunch");
    presence.set("alice", "away");
    browser.run("document.querySelector('#save').click()"); // off if the page knows of the change
    browser.text("#newer", "away"::equals);
    assertThat(presence.get("alice")).contains("away");

    browser.click("#keep-mine");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    assertThat(presence.get("alice")).contains("at lunch");
    browser.click("#delete");
    browser.click("#dialog-yes");
    browser.text("#empty", "There are no keys yet."::equals);
    assertThat(presence.get("alice")).isEmpty();
  }

  @Test
  void valuesThatWereWrittenAtOnceAreReplacedTogether() {
    KeyValues lists = cluster.node(0).keyspace("lists");
    Key milk = Key.utf8("milk");
    lists.set(milk, Bytes.utf8("1 l")).toCompletableFuture().join();
    lists.set(milk, Bytes.utf8("2 l")).toCompletableFuture().join();
    browser.openTab(cluster.console(0, "#keys/lists//milk"));
    browser.awaitValue("#value", "2 l");
    browser.text("#facts", text -> text.startsWith("the last of 2 values"));
    browser.type("#value", "3 l");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    browser.text("#facts", text -> !text.contains("values"));
    assertThat(lists.versions(milk).toCompletableFuture().join().versions())
        .singleElement()
        .satisfies(version -> assertThat(version.value()).isEqualTo(Bytes.utf8("3 l")));
  }

  @Test
  void whatWasTypedIsThereAgainWhenTheKeyIsOpenedAgain() {
    store.set("draft:a", "saved");
    store.set("draft:b", "other");
    browser.openTab(keys("draft%3A/draft%3Aa"));
    browser.awaitValue("#value", "saved");
    browser.type("#value", "typed");
    browser.click("#rows tr:last-child a");
    browser.awaitValue("#value", "other");
    browser.click("#rows tr:first-child a");
    browser.awaitValue("#value", "typed");
    assertThat(store.get("draft:a")).contains("saved");
  }

  @Test
  void markupInKeysAndValuesStaysText() {
    String key = "<script>document.title = 'run'</script><img src=x onerror=alert(1)>";
    store.set("markup:" + key, "<b onclick=alert(1)>bold</b>");
    browser.openTab(keys("markup%3A"));
    browser.text("#rows a", key::equals);
    browser.text("#rows .preview", "<b onclick=alert(1)>bold</b>"::equals);
    browser.click("#rows a");
    browser.text("#key-name", ("markup:" + key)::equals);
    browser.awaitValue("#value", "<b onclick=alert(1)>bold</b>");
    assertThat(browser.all("main script, main img, main b[onclick]")).isEmpty();
  }

  @Test
  void foldersAreReadAPageAtATime() {
    for (int i = 0; i < 130; i++) {
      store.set("many:a:%03d".formatted(i), "x");
    }
    store.set("many:b", "after the folder");
    browser.openTab(keys("many%3A"));
    browser.text("#count", "131 keys"::equals);
    assertThat(browser.all("#rows a")).extracting(WebElement::getText).containsExactly("a:", "b");
    browser.click("#rows a");
    browser.text("#rows tr:last-child a", "049"::equals);
    browser.click("#next");
    browser.text("#rows tr:last-child a", "099"::equals);
    browser.click("#next");
    browser.text("#rows tr:last-child a", "129"::equals);
    assertThat(browser.isEnabled("#next")).isFalse();
    browser.click("#previous");
    browser.text("#rows tr:first-child a", "050"::equals);
  }

  /** A browser opens six connections to a node at most, and a watch holds one. */
  @Test
  void manyTabsCanBeOpen() {
    store.set("tabs", "x");
    for (int i = 0; i < 8; i++) {
      browser.openTab(keys("/tabs"));
      browser.awaitValue("#value", "x");
    }
  }

  @Test
  void changesOfOthersAppear() {
    browser.openTab(keys("live%3A"));
    browser.text("#empty", text -> text.contains("live:"));
    store.set("live:a", "1");
    browser.text("#rows .preview", "1"::equals);
    browser.click("#rows a");
    browser.awaitValue("#value", "1");
    store.set("live:a", "2");
    browser.awaitValue("#value", "2");
  }

  @Test
  void aKeyIsCreatedAndDeleted() {
    browser.openTab(keys("made%3A"));
    browser.click("#new-key");
    browser.awaitValue("#name", "made:");
    browser.type("#name", "made:by hand");
    browser.type("#value", "hello");
    browser.type("#ttl", "2h");
    browser.click("#save");
    browser.text("#facts", text -> text.endsWith("expires in 2 h") || text.contains("119 min"));
    assertThat(store.get("made:by hand")).contains("hello");
    browser.text("#rows a", "by hand"::equals);
    browser.click("#delete");
    browser.click("#dialog-yes");
    browser.text("#empty", text -> text.contains("made:"));
    assertThat(store.get("made:by hand")).isEmpty();
  }

  @Test
  void hashIsListedChangedAndDeleted() {
    var hashes = store.hashes();
    hashes.set("profile:1", "name", "Ada");
    hashes.set("profile:1", "city", "London");
    browser.openTab(keys("profile%3A"));
    browser.text("#rows .preview", "hash"::equals);
    browser.click("#rows a");
    browser.text("#collection-facts", "hash · 2 fields · never expires"::equals);

    browser.click("[aria-label='Edit name']");
    browser.awaitValue("#element-value", "Ada");
    browser.type("#element-value", "mine");
    hashes.set("profile:1", "name", "theirs");
    browser.click("#element-save");
    browser.text("#newer", "theirs"::equals);
    assertThat(hashes.get("profile:1", "name")).contains("theirs");
    browser.click("#keep-mine");
    browser.click("#element-save");
    browser.text("[data-element=name] .preview", "mine"::equals);
    assertThat(hashes.get("profile:1", "name")).contains("mine");

    browser.click("[aria-label='Remove city']");
    browser.click("#dialog-yes");
    browser.text("#collection-facts", text -> text.contains("1 field "));
    browser.type("#collection-ttl", "7d");
    browser.click("#collection-expire");
    browser.text("#collection-facts", text -> text.contains("expires in"));
    browser.click("#collection-delete");
    browser.click("#dialog-yes");
    browser.text("#empty", text -> text.contains("profile:"));
    assertThat(hashes.get("profile:1", "name")).isEmpty();
  }

  @Test
  void hashAndSetAreCreated() {
    String markup = "<b>größe</b>";
    browser.openTab(keys("new%3A/+"));
    browser.type("#name", "new:hash");
    browser.click("#type option:nth-child(2)");
    browser.type("#first", markup);
    browser.type("#value", markup);
    browser.click("#save");
    browser.text("#elements .preview", markup::equals);
    browser.text("#rows .preview", "hash"::equals);
    assertThat(store.hashes().get("new:hash", markup)).contains(markup);
    assertThat(browser.all("#collection b")).isEmpty();

    browser.click("#new-key");
    browser.type("#name", "new:hash");
    browser.click("#type option:nth-child(3)");
    browser.type("#first", "red");
    browser.click("#save");
    browser.text("#news", "There is a key of this name already."::equals);
    browser.type("#name", "new:set");
    browser.click("#save");
    browser.text("#collection-facts", "set · 1 member · never expires"::equals);
    assertThat(store.sets().contains("new:set", "red")).isTrue();
  }

  private static ReplyValue call(String... words) {
    return cluster.node(0).keyValues().call(words).toCompletableFuture().join();
  }

  @Test
  void editOfAListNeverHitsAnotherElement() {
    Lists lists = cluster.node(0).keyValues().lists();
    Key key = Key.utf8("queue:ä");
    Bytes binary = Bytes.wrap(new byte[] {0, -1});
    List<Bytes> values = List.of(Bytes.utf8("a"), Bytes.utf8("<b>b</b>"), Bytes.utf8("a"), binary);
    lists.addAll(key, values).toCompletableFuture().join();
    browser.openTab(keys("queue%3A/queue%3A%C3%A4"));
    browser.text("#collection-facts", "list · 4 elements · never expires"::equals);
    assertThat(browser.all("#collection b")).isEmpty();

    browser.click("[aria-label='Edit 1']");
    browser.awaitValue("#element-value", "<b>b</b>");
    browser.type("#element-value", "mine");
    lists.addFirst(key, Bytes.utf8("new")).toCompletableFuture().join();
    browser.click("#element-save");
    browser.text("#conflict-text", text -> text.startsWith("Somebody else"));
    browser.text("#collection-facts", text -> text.contains("5 elements"));
    browser.click("#element-cancel");

    browser.click("[aria-label='Edit 4']");
    browser.awaitValue("#element-value", "00 ff");
    browser.type("#element-value", "00ff01");
    browser.click("#element-save");
    browser.text("#collection-news", "Saved."::equals);
    browser.click("[aria-label='Remove 3']");
    browser.click("#dialog-yes");
    browser.text("#collection-facts", text -> text.contains("4 elements"));
    browser.type("#element-value", "last");
    browser.click("#element-save");
    browser.text("#elements tr:last-child .preview", "last"::equals);
    assertThat(lists.range(key, 0, -1).toCompletableFuture().join())
        .containsExactly(
            Bytes.utf8("new"),
            values.get(0),
            values.get(1),
            Bytes.wrap(new byte[] {0, -1, 1}),
            Bytes.utf8("last"));
  }

  @Test
  void sortedSetIsCreatedAndChanged() {
    browser.openTab(keys("ranks%3A/+"));
    browser.type("#name", "ranks:1");
    browser.click("#type option[value=zset]");
    browser.type("#first", "ann");
    browser.type("#value", "1.5");
    browser.click("#save");
    browser.text("#collection-facts", "zset · 1 member · never expires"::equals);
    IntStream.range(100, 160).forEach(i -> call("ZADD", "ranks:1", "" + i, "m" + i));

    browser.type("#element-name", "ann");
    browser.type("#element-value", "999");
    browser.click("#element-save");
    browser.text("#newer", "1.5"::equals);
    browser.click("[aria-label='Edit ann']");
    browser.click("#dialog-yes");
    browser.awaitValue("#element-value", "1.5");
    browser.type("#element-value", "999");
    browser.click("#element-save");
    browser.text("#elements th", "m100"::equals);
    browser.click("#element-next");
    browser.text("[data-element=ann] .preview", "999"::equals);
    browser.click("[aria-label='Remove ann']");
    browser.click("#dialog-yes");
    browser.text("#collection-facts", text -> text.contains("60 members"));
    assertThat(call("ZSCORE", "ranks:1", "ann")).isEqualTo(ReplyValue.NULL);
  }

  @Test
  void streamIsShownWithItsGroups() {
    IntStream.rangeClosed(1, 51).forEach(i -> call("XADD", "events", i + "-0", "n", "" + i));
    call("XGROUP", "CREATE", "events", "<b>g</b>", "0");
    call("XREADGROUP", "GROUP", "<b>g</b>", "c", "COUNT", "2", "STREAMS", "events", ">");
    browser.openTab(keys("/events"));
    browser.text("#collection-facts", "stream · 51 entries · never expires"::equals);
    browser.text(
        "#groups li",
        "Group <b>g</b>: 1 consumer · 2 pending · 49 unread · last delivered 2-0"::equals);

    browser.click("#element-next");
    browser.text("#elements .preview", "n: 51"::equals);
    browser.type("#element-name", "color");
    browser.type("#element-value", "red");
    browser.click("#element-save");
    browser.text("#elements tr:last-child .preview", "color: red"::equals);
    browser.click("[aria-label='Remove 51-0']");
    browser.click("#dialog-yes");
    browser.text("#elements .preview", "color: red"::equals);
    assertThat(call("XLEN", "events")).isEqualTo(ReplyValue.integer(51));
  }

  @Test
  void streamShowsTimesAndFitsAPhoneWhoseOtherPagesKeepTheirForms() {
    String value = "<b>two espresso cups and a milk jug</b>";
    call("XADD", "timed", "7-0", "n", "chosen");
    call("XADD", "timed", "1700000000123-0", "order", value);
    browser.openTab(keys("/timed"));
    browser.click("#element-order option:last-child");
    browser.text("#elements .preview", ("order: " + value)::equals);
    browser.text("#elements small", text -> text.matches("2023-11-1[45] \\d\\d:\\d\\d:20\\.123"));
    browser.text("#elements tr:last-child th", "7-0"::equals);
    for (int width : List.of(1440, 390)) {
      browser.resize(width);
      assertThat(browser.run(IS_ANY_CELL_CLIPPED)).as("at %d pixels", width).isEqualTo(false);
    }

    browser.click("#to-users");
    browser.text("#user-form", text -> text.contains("Apply"));
    browser.click("#to-terminal");
    browser.text("#terminal .tools", text -> text.contains("Keyspace"));
  }

  /** Adds 1,200 elements with one command. */
  private static void fill(String command, String key, IntFunction<Stream<String>> element) {
    Stream<String> elements = IntStream.range(0, 1200).mapToObj(element).flatMap(words -> words);
    call(Stream.concat(Stream.of(command, key), elements).toArray(String[]::new));
  }

  @Test
  void listAndSortedSetAreReversedAndSearched() {
    fill("ZADD", "top", i -> Stream.of("" + i, "Player-" + i));
    browser.openTab(keys("/top"));
    browser.click("#element-order option:last-child");
    browser.text("#elements th", "Player-1199"::equals);
    browser.click("#element-next");
    browser.text("#elements th", "Player-1149"::equals);
    browser.type("#element-search", "player*-*99" + Keys.ENTER);
    browser.text("#element-matches", "21 found among 1,200 examined"::equals);
    browser.text("#elements tr:last-child th", "Player-99"::equals);

    fill("RPUSH", "tail", i -> Stream.of("job " + (i + 1)));
    browser.run("location.hash = '#keys/default//tail'");
    browser.text("#elements .preview", "job 1"::equals);
    browser.click("#element-order option:last-child");
    browser.text("#elements th", "1199"::equals);
    browser.type("#element-search", "job 12" + Keys.ENTER);
    browser.text("#element-matches", "12 found among 1,200 examined"::equals);
    browser.click("[aria-label='Remove 11']");
    browser.click("#dialog-yes");
    browser.text("#element-matches", "11 found among 1,199 examined"::equals);
    assertThat(call("LPOS", "tail", "job 12")).isEqualTo(ReplyValue.NULL);
  }

  @Test
  void hashIsSearchedAndItsFieldsKeepTheirTtls() {
    fill("HSET", "tokens", i -> Stream.of("f" + i, i == 999 ? "<b>needle" : "hay"));
    call("HEXPIRE", "tokens", "900000", "FIELDS", "1", "f999");
    browser.openTab(keys("/tokens"));
    browser.type("#element-search", "hay" + Keys.ENTER);
    browser.text("#element-matches", text -> text.startsWith("500 found among 500 examined. The"));
    browser.type("#element-search", "<b>" + Keys.ENTER);
    browser.text("#elements th", "f999\nexpires in 10 days"::equals);

    browser.click("[aria-label='Edit f999']");
    browser.type("#element-value", "<b>pin");
    browser.click("#element-save");
    browser.text("#elements .preview", "<b>pin"::equals);
    browser.text("#elements small", "expires in 10 days"::equals);
    browser.click("[aria-label='Edit f999']");
    browser.type("#element-ttl", "soon" + Keys.ENTER);
    browser.text("#collection-news", text -> text.startsWith("'soon' is not a duration"));
    browser.type("#element-ttl", "100h" + Keys.ENTER);
    browser.text("#elements small", "expires in 4 days"::equals);
    browser.click("[aria-label='Edit f999']");
    browser.type("#element-ttl", "never" + Keys.ENTER);
    browser.text("#elements th", "f999"::equals);
  }

  /** These bytes are valid UTF-8. */
  @Test
  void bitmapIsShownInHexWithItsBits() {
    call("SETBIT", "bits:\u0001", "7", "1");
    call("SETBIT", "bits:\u0001", "22", "1");
    browser.openTab(keys("bits%3A"));
    browser.text("#rows", "\\x01 hex 01 00 02 3 B"::equals);
    browser.click("#rows a");
    browser.awaitValue("#value", "01 00 02");
    browser.text("#hex small", "As a bitmap: 2 of 24 bits set, at 7, 22"::equals);
  }

  private static void confirmBulkDeletion(String keys) {
    browser.text("#bulk-yes", ("Delete " + keys)::equals);
    assertThat(browser.isEnabled("#bulk-yes")).isFalse();
    browser.type("#bulk-typed", "delete");
    browser.click("#bulk-yes");
  }

  @Test
  void bulkDeletionStopsAndSparesWhatItsFilterDoesNotMatch() {
    store.set("old:<b>:x", "in database 0");
    browser.openTab(cluster.console(0, "#commands"));
    replies(
        "select 7",
        "eval \"for i = 1, 600 do redis.call('mset', 'old:'..i..':x', 1, 'old:'..i..':y', 1) end\" 0",
        "mset old:<b>:x 1 \"old:\\xff:x\" 1 new:1:x 1",
        "sadd old:set:x a");
    browser.openTab(cluster.console(0, "#keys/default@7/=old%3A*%3Ax;string"));
    browser.click("#delete-keys");
    browser.text(
        "#bulk-filter", "Keys that match \"old:*:x\" in default[7], of the type string"::equals);
    browser.run(STOP_AT_FIRST_DELETION);
    confirmBulkDeletion("602 keys");
    browser.text("#bulk-state", "Stopped: 100 of 602 keys deleted."::equals);
    browser.click("#bulk-no");

    browser.click("#delete-keys");
    browser.run("location.hash = '#keys/default@7/'"); // as the browser's Back does
    confirmBulkDeletion("502 keys");
    browser.text("#bulk-state", "Done: 502 keys deleted."::equals);
    browser.text("#count", "602 keys"::equals);
    assertThat(store.get("old:<b>:x")).contains("in database 0");
  }

  @Test
  void bulkDeletionWorksWhereWritesNeedAContext() {
    Texts strict = cluster.node(0).keyspace("strict").texts();
    strict.sets().addAll("gone:<b>", List.of("a"));
    strict.sets().addAll("kept", List.of("a"));
    browser.openTab(cluster.console(0, "#keys/strict/gone%3A"));
    browser.click("#delete-keys");
    browser.text("#bulk-keys", "gone:<b>"::equals);
    confirmBulkDeletion("1 key");
    browser.text("#bulk-state", "Done: 1 key deleted."::equals);
    assertThat(strict.sets().contains("gone:<b>", "a")).isFalse();
    assertThat(strict.sets().contains("kept", "a")).isTrue();
  }

  @Test
  void largeSetIsReadInPagesAndGetsAMember() {
    var sets = cluster.node(0).keyspace("lists").texts().sets();
    sets.addAll("tags", IntStream.range(100, 160).mapToObj(Integer::toString).toList());
    browser.openTab(cluster.console(0, "#keys/lists//tags"));
    browser.text("#elements tr:last-child th", "149"::equals);
    browser.click("#element-next");
    browser.text("#elements th", "150"::equals);
    browser.type("#element-name", "<b>größe</b>");
    browser.click("#element-save");
    browser.text("#elements tr:last-child th", "<b>größe</b>"::equals);
    assertThat(sets.contains("tags", "<b>größe</b>")).isTrue();
  }

  @Test
  void messageDoesNotStayForTheNextKey() {
    store.set("taken:a", "1");
    browser.openTab(keys("taken%3A/+"));
    browser.type("#name", "taken:a");
    browser.click("#save");
    browser.text("#news", "There is a key of this name already."::equals);
    browser.click("#rows a");
    browser.awaitValue("#value", "1");
    assertThat(browser.all("#news")).extracting(WebElement::getText).containsExactly("");
  }

  /** A text field can't hold all bytes, and changes line ends. */
  @Test
  void anEditKeepsTheOtherBytes() {
    store.set("lines", "one\r\ntwo\r\n");
    browser.openTab(keys("/lines"));
    browser.awaitValue("#value", "one\ntwo\n");
    browser.type("#value", "one\nthree\n");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    assertThat(store.get("lines")).contains("one\r\nthree\r\n");

    Bytes binary = Bytes.wrap(new byte[] {0, -1, 13, 10, 65});
    cluster.node(0).keyValues().set(Key.utf8("bytes"), binary).toCompletableFuture().join();
    browser.openTab(keys("/bytes"));
    browser.awaitValue("#value", "00 ff 0d 0a 41");
    browser.text("#hex pre", text -> text.matches("0000 +00 ff 0d 0a 41 +\\.{4}A"));
    browser.type("#value", "00 ff 0");
    browser.click("#save");
    browser.text("#news", text -> text.startsWith("This is not hexadecimal"));
    browser.type("#value", "00 FF 0d 0a 42");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    assertThat(stored("bytes")).containsExactly(0, -1, 13, 10, 66);
  }

  private static void create(String key, String type, String input, String text) {
    browser.openTab(keys("/+"));
    browser.type("#name", key);
    browser.click("#type option[value='" + type + "']");
    browser.type(input, text);
    browser.click("#save");
  }

  private static void saveValue(String json, String news) {
    browser.type("#element-value", json);
    browser.click("#element-save");
    browser.text("#conflict:not([hidden]), #collection-news", text -> text.contains(news));
  }

  @Test
  void documentIsATreeAndIsEditedByPath() {
    create(
        "tree",
        "ReJSON-RL",
        "#value",
        "{\"id\": 12345678901234567890, \"list\": [1.10, {}], \"<b>\\\"ä\\n\": 1}");
    browser.text("#elements tr:nth-child(2) .preview", "12345678901234567890"::equals);
    browser.click("#elements tr:last-child [aria-label^='Edit']");
    saveValue("{", "JSON");
    saveValue("2", "Saved.");
    browser.click(".branch[aria-expanded='false']");
    browser.type("#element-name", "$.list[]");
    saveValue("\"new\"", "Saved.");
    browser.text("#elements tr:nth-child(6) .preview", "\"new\""::equals);
    browser.click("[aria-label='Remove $.list[1]']");
    browser.click("#dialog-yes");
    browser.text("#elements tr:nth-child(5) .preview", "\"new\""::equals);

    browser.click("[aria-label='Edit $.list[0]']");
    assertThat(browser.run(IS_ANY_CELL_CLIPPED)).isEqualTo(false);
    call("JSON.ARRINSERT", "tree", "$.list", "0", "0");
    saveValue("7", "Somebody else has changed $.list[0]");
    assertThat(call("JSON.GET", "tree"))
        .isEqualTo(
            ReplyValue.text(
                "{\"id\":12345678901234567890,\"list\":[0,1.10,\"new\"],\"<b>\\\"ä\\n\":2}"));
    browser.type("#element-search", "new" + Keys.ENTER);
    browser.text("#elements th", "$.list[2]"::equals);

    browser.resize(390);
    assertThat(browser.all("#elements .preview").getFirst().getRect().width).isGreaterThan(280);
    browser.open(keys("tree"));
    browser.text("#rows [data-key='tree'] .size", text -> text.matches("[\\d.]+ (Ki)?B in memory"));
    browser.click("#rows [data-key='tree'] a");
    browser.text("#collection-facts", "JSON · 63 B as text · never expires"::equals);
  }

  @Test
  void listAndSearchShowTheTtlsThatTheEditorSets() {
    store.set("lease:text", "x");
    call("SADD", "lease:set", "x");
    for (String list : List.of("lease%3A", "=lease%3A*t")) {
      String ofText = "[data-key='lease%3Atext'] ";
      String ofSet = "[data-key='lease%3Aset'] ";
      call("EXPIRE", "lease:text", "900000");
      call("PERSIST", "lease:set");
      browser.openTab(keys(list));
      browser.text(ofText + "td:last-child", "10 days"::equals);
      browser.text(ofSet + "td:last-child", String::isEmpty);

      browser.click(ofSet + "a");
      browser.type("#collection-ttl", "100h" + Keys.ENTER);
      browser.text(ofSet + "td:last-child", "4 days"::equals);
      browser.click(ofText + "a");
      browser.awaitValue("#value", "x");
      browser.type("#ttl", "never" + Keys.ENTER);
      browser.text(ofText + "td:last-child", String::isEmpty);
    }
  }

  @Test
  void phoneShowsWholeKeysWithTheirTtls() {
    String name = "0123456789abcdef".repeat(8);
    call("SET", "phone:" + name, "a value that is too long for its column", "EX", "315400000");
    for (int width : List.of(320, 390)) {
      for (String list : List.of("phone%3A", "=phone%3A*f")) {
        browser.openTab(keys(list));
        browser.resize(width);
        browser.text("#rows a", text -> text.endsWith(name));
        assertThat(browser.run(IS_ANY_KEY_CLIPPED)).as("%s at %d", list, width).isEqualTo(false);
        browser.text("#rows td:last-child", "3,650 days"::equals);
      }
      browser.click("#rows a");
      browser.click("#rename");
      assertThat(browser.run(IS_ANY_KEY_CLIPPED)).as("dialog at %d", width).isEqualTo(false);
    }
  }

  private static void rename(String button, String name) {
    browser.click(button);
    browser.type("#rename-name", name + Keys.ENTER);
  }

  /** Eight keys in four shards: most of these keys change their shard. */
  @Test
  void keysOfEachTypeAreRenamedWithTheirValuesAndTtls() {
    browser.openTab(keys("renamed%3A"));
    for (String command :
        List.of(
            "SET # v",
            "HSET # f v",
            "SADD # v",
            "RPUSH # v",
            "ZADD # 1 v",
            "XADD # 1-1 f v",
            "JSON.SET # $ [1]",
            "BF.ADD # v")) {
      String from = "renamed:" + command.split(" ", 2)[0];
      String to = from + " <b>/%41\\x41ä";
      call(command.replace("#", from).split(" "));
      call("EXPIRE", from, "900000");
      ReplyValue type = call("TYPE", from);
      String card = command.startsWith("SET") ? "" : "collection-";
      browser.run(
          "location.hash = '#keys/default/renamed%3A/' + encodeURIComponent(arguments[0])", from);
      browser.text(card.isEmpty() ? "#key-name" : "#collection-name", from::equals);
      String facts = browser.text("#" + card + "facts", text -> text.endsWith("10 days"));

      rename("#" + card + "rename", to);

      browser.text("#" + card + "news", "Renamed."::equals);
      browser.text(":focus", "Rename…"::equals);
      browser.text(
          "#" + card + "facts", text -> text.matches(facts.replaceAll("revision \\d+", ".*")));
      browser.text("#rows [aria-current=true]", text -> to.equals("renamed:" + text));
      assertThat(call("TYPE", to)).isEqualTo(type);
      assertThat(call("EXISTS", from)).isEqualTo(ReplyValue.integer(0));
    }
    assertThat(browser.all("#keys b, dialog b")).isEmpty();
  }

  @Test
  void renamingRefusesATakenNameAndAVanishedKey() {
    store.set("clash:a", "1");
    store.set("clash:b", "2");
    browser.openTab(keys("/clash%3Aa"));
    rename("#rename", "clash:b");
    browser.text("#rename-news", text -> text.startsWith("There is a key of this name already."));
    assertThat(store.get("clash:a")).contains("1");
    assertThat(store.get("clash:b")).contains("2");

    call("DEL", "clash:a");
    browser.type(":focus", "clash:c" + Keys.ENTER);
    browser.text("#rename-news", "This key does not exist any more."::equals);
  }

  @Test
  void unsavedEditsFollowARenamedKey() {
    store.set("edit:a", "saved");
    browser.openTab(keys("/edit%3Aa"));
    browser.awaitValue("#value", "saved");
    browser.type("#value", "typed");
    rename("#rename", "edit:b");
    browser.text("#news", "Renamed."::equals);
    assertThat(browser.isShown("#conflict")).isFalse();
    assertThat(store.get("edit:b")).contains("saved");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    assertThat(store.get("edit:b")).contains("typed");

    browser.type("#value", "mine");
    browser.click("#rename");
    store.set("edit:b", "theirs");
    browser.type("#rename-name", "edit:c" + Keys.ENTER);
    browser.text("#news", "Renamed."::equals);
    browser.text("#newer", "theirs"::equals);
    browser.awaitValue("#value", "mine");

    call("HSET", "edit:hash", "f", "saved");
    browser.openTab(keys("/edit%3Ahash"));
    browser.click("[aria-label='Edit f']");
    browser.type("#element-value", "typed");
    rename("#collection-rename", "edit:moved");
    browser.text("#collection-news", "Renamed."::equals);
    browser.click("#element-save");
    browser.text("#collection-news", "Saved."::equals);
    assertThat(store.hashes().get("edit:moved", "f")).contains("typed");
  }

  /** A save with "never" would remove the TTL without a question. */
  @Test
  void renamingDoesNotHideATtlThatSomebodyElseHasSet() {
    store.set("timed:a", "saved");
    browser.openTab(keys("/timed%3Aa"));
    browser.awaitValue("#value", "saved");
    browser.type("#value", "mine");
    browser.click("#rename"); // first, since the notice of a change moves the button
    call("EXPIRE", "timed:a", "900000");
    browser.type("#rename-name", "timed:b" + Keys.ENTER);
    browser.text("#news", "Renamed."::equals);
    browser.text("#facts", text -> text.endsWith("10 days"));
    assertThat(browser.isShown("#conflict")).isTrue();
  }

  /** Each shard counts its own revisions. The script gives the new name that of the old one. */
  @Test
  void renamingDoesNotHideAChangeBehindAnEqualRevision() {
    store.set("twin:a", "saved");
    browser.openTab(keys("/twin%3Aa"));
    browser.awaitValue("#value", "saved");
    browser.type("#value", "mine");
    browser.run(
        """
        const send = window.fetch;
        return send('/kv/twin%3Aa').then((old) => {
          const ETag = old.headers.get('ETag');
          window.fetch = async (url, options) => {
            if (url.pathname !== '/kv/twin%3Ab') return send(url, options);
            if (options.headers['If-None-Match'] === ETag) return new Response(null, { status: 304 });
            return new Response((await send(url, options)).body, { headers: { ETag } });
          };
        });
        """);
    browser.click("#rename"); // first, since the notice of a change moves the button
    store.set("twin:a", "theirs");
    browser.type("#rename-name", "twin:b" + Keys.ENTER);
    browser.text("#news", "Renamed."::equals);
    browser.text("#newer", "theirs"::equals);
  }

  @Test
  void keyThatIsOpenedAgainBehindTheDialogFollowsItsName() {
    store.set("behind:a", "saved");
    browser.openTab(keys("/behind%3Aa"));
    browser.awaitValue("#value", "saved");
    browser.type("#value", "mine");
    browser.click("#rename");
    browser.run("location.hash = '#keys/default/'"); // as the browser's Back and Forward do
    browser.text("#editor", String::isEmpty);
    browser.run("location.hash = '#keys/default//behind%3Aa'");
    browser.text("#key-name", "behind:a"::equals);
    browser.type("#rename-name", "behind:b" + Keys.ENTER);
    browser.text("#key-name", "behind:b"::equals);
    browser.awaitValue("#value", "mine");
  }

  @Test
  void binaryNameKeepsItsBytesAndItsDatabase() {
    browser.openTab(cluster.console(0, "#commands"));
    replies("select 9", "set \"b\\xff\\n\\\\x41\" v");
    browser.openTab(cluster.console(0, "#keys/default@9/=b*;string"));
    browser.click("#rows a");
    browser.click("#rename");
    browser.awaitValue("#rename-name", "b\\xFF\\x0A\\x5Cx41");
    browser.press(Keys.END, "ä\\x00", Keys.ENTER);
    browser.text("#rows [aria-current=true]", text -> text.endsWith("\\x00"));
    browser.openTab(cluster.console(0, "#commands"));
    assertThat(replies("select 9", "keys *")).endsWith("1) \"b\\xff\\n\\\\x41\\xc3\\xa4\\x00\"");
  }

  @Test
  void keyWithoutALeaderIsRenamedOnlyWithinItsHashTag() {
    Texts lists = cluster.node(0).keyspace("lists").texts();
    lists.set("{cart}old", "milk");
    browser.openTab(cluster.console(0, "#keys/lists//%7Bcart%7Dold"));
    rename("#rename", "basket");
    browser.text("#rename-news", text -> text.endsWith("with the same {hash tag}."));
    browser.type("#rename-name", "{cart}new" + Keys.ENTER);
    browser.text("#news", "Renamed."::equals);
    assertThat(lists.get("{cart}new")).contains("milk");
    assertThat(lists.get("{cart}old")).isEmpty();
  }

  @Test
  void filterIsDescribedAndTakesItems() {
    create("seen", "MBbloom--", "#first", "a");
    browser.text("#elements th", "Capacity\n100"::equals);
    browser.type("#element-name", "b" + Keys.ENTER);
    browser.text("#collection-facts", "Bloom filter · 2 items · never expires"::equals);
  }

  @Test
  void equalValueInAShiftedElementIsNotChanged() {
    call("JSON.SET", "cart", "$", "[{\"id\":\"a\",\"qty\":[1]},{\"id\":\"b\",\"qty\":[1]}]");
    browser.openTab(keys("/cart"));
    browser.text("#collection-facts", text -> text.startsWith("JSON"));
    browser.type("#element-search", "qty" + Keys.ENTER);
    browser.click("[aria-label='Remove $[0].qty[0]']");
    call("JSON.ARRINSERT", "cart", "$", "0", "{\"id\":\"c\",\"qty\":[1]}");
    browser.click("#dialog-yes");
    browser.text("#collection-news", text -> text.contains("has changed $[0]. Nothing"));

    browser.click("[aria-label='Edit $[1].qty[0]']");
    call("JSON.ARRINSERT", "cart", "$", "0", "{\"id\":\"d\",\"qty\":[1]}");
    saveValue("7", "has changed $[1]. Yours is not saved");
    assertThat(call("JSON.GET", "cart", "$..qty[0]")).isEqualTo(ReplyValue.text("[1,1,1,1]"));
  }

  @Test
  void documentThatIsTooLongIsNotSentAgain() {
    call("JSON.SET", "huge", "$", "\"" + "x".repeat(4 << 20) + "\"");
    browser.openTab(keys("/huge"));
    browser.text("#collection-facts", text -> text.contains("too long for this page"));
    browser.run(
        """
        const send = window.fetch;
        window.fetch = async (url, options) => {
          const response = await send(url, options);
          if (`${url}`.includes('kv/huge')) {
            document.getElementById('collection-news').append(`${response.status};`);
          }
          return response;
        };
        """);
    browser.text("#collection-news", text -> text.contains("304;304;"));
    browser.text("#collection-facts", text -> text.contains("too long for this page"));
    call("JSON.SET", "huge", "$", "1");
    browser.text("#elements .preview", "1"::equals);
  }
}
