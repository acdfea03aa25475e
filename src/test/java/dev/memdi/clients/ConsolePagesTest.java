package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Texts;
import dev.memdi.testing.SharedClusters;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.Keys;

/** The console's pages agree with their address, their controls and the cluster. */
@Tag("console")
@Tag("programs")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ConsolePagesTest {
  private static final String COMMAND =
      """
      const body = JSON.stringify({ words: arguments[1].split(' ') });
      return fetch(`/command?${arguments[0]}`, { method: 'POST', body }).then(({ status }) => status);
      """;

  private static Browser browser;
  private static ConsoleCluster cluster;
  private static Texts store;

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start();
    cluster =
        new ConsoleCluster(
            SharedClusters.STEADY + "\nmemdi.keyspaces = [ { name = default }, { name = big } ]");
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

  @AfterEach
  void closeTabs() {
    browser.closeTabs();
  }

  private static void open(String place) {
    browser.openTab(cluster.console(0, place));
  }

  private static void goTo(String place) {
    browser.run("location.hash = arguments[0]", place);
  }

  private static void awaitRows(String... names) {
    String script = "return [...document.querySelectorAll('#rows a')].map((a) => a.textContent)";
    browser.text("#rows", _ -> List.of(names).equals(browser.run(script)));
  }

  private static void awaitFocus(String text) {
    browser.text(":focus", text::equals);
  }

  @Test
  void addressNeverOpensAnotherKey() {
    store.set("k", "of default");
    store.set("k/2", "with a slash");
    open("#keys/staging//k");
    for (String scope : List.of("staging", "default@x", "Default@1", "default@0@1", "default@")) {
      goTo("#keys/%s//k".formatted(scope));
      browser.text("#notice", text -> text.startsWith("There is no "));
      assertThat(browser.isShown("#editor")).as(scope).isFalse();
      goTo("#keys/default//k");
      browser.awaitValue("#value", "of default");
      browser.text("#key-name", "k"::equals);
    }
    goTo("#keys/default//k/2");
    browser.awaitValue("#value", "with a slash");
    goTo("#keys/default@16//k");
    browser.text("#keys-trouble", text -> text.contains("database"));
    browser.awaitValue("#value", "");
  }

  @Test
  void boxListAndDeletionAgree() {
    List.of("box:a1", "box:b1", "box:b2").forEach(key -> store.set(key, "x"));
    open("#keys/default/");
    browser.type("#beginning", "box:*1" + Keys.ENTER);
    awaitRows("box:a1", "box:b1");
    browser.click("#path a");
    browser.awaitValue("#beginning", "");
    goTo("#keys/default/box%3A");
    browser.awaitValue("#beginning", "box:");

    browser.type("#beginning", "box:b"); // without Enter
    browser.click("#delete-keys");
    browser.text("#bulk-state", text -> text.startsWith("2 keys will be deleted"));
    awaitRows("b1", "b2");
  }

  @Test
  void matchesOfAPatternFollowChanges() {
    store.set("live:a1", "x");
    open("#keys/default/=live%3A*1");
    awaitRows("live:a1");
    store.set("live:b1", "x");
    awaitRows("live:a1", "live:b1");
    store.delete("live:a1");
    awaitRows("live:b1");
  }

  @Test
  void namesWithTheCharactersOfPatternsAreFound() {
    List<String> names = List.of("arr[1]", "back\\slash", "both[*]?", "open[", "what?");
    names.forEach(key -> store.set(key, "x"));
    store.set("arr2", "x");
    open("#keys/default/");
    for (String name : names) {
      browser.type("#beginning", name + Keys.ENTER);
      awaitRows(name);
    }
    browser.type("#beginning", "arr[23]" + Keys.ENTER);
    awaitRows("arr2");
    browser.type("#beginning", "arr[1]");
    browser.click("#type-filter option:nth-child(2)");
    awaitRows("arr[1]");
  }

  @Test
  void memoryHasItsLimitsAndLeadsToTheLargestKeysOfAllDatabases() {
    open("");
    browser.resize(1280);
    browser.text("#nodes tr", text -> text.matches("(?s).*\\sof .*\\sof .*"));
    assertThat(browser.run(COMMAND, "keyspace=big", "SET k small")).isEqualTo(200L);
    assertThat(browser.run(COMMAND, "keyspace=big&database=7", "SET k " + "large".repeat(200)))
        .isEqualTo(200L);

    browser.click("#largest-links a[href*=big]");
    browser.text(
        "#rows", text -> text.matches("(?s)k\\s+string, database 7 .*k\\s+string, database 0 .*"));
    browser.click("#rows a");
    browser.awaitValue("#database", "7");
    browser.click("#delete");
    browser.click("#dialog-yes");
    browser.text("#rows", text -> text.matches("k\\s+string, database 0 .*"));
  }

  @Test
  void memoryByPrefixIsAPictureThatDescends() {
    store.set("mem/<i>a:1", "x".repeat(30_000));
    store.set("mem/b:c:1", "x".repeat(5_000));
    store.set("mem/b:d:1", "x".repeat(5_000));
    open("#commands");
    browser.click("#to-memory");
    browser.text("#memory-state", text -> text.matches("\\d.* keys"));
    browser.click("#memory-map a[title^='mem/']");
    browser.text("#memory-state", text -> text.matches("\\d.* in 3 keys"));
    browser.text("#memory-rows", text -> text.matches("mem/<i>a: 1 .* 0\nmem/b: 2 .*"));
    assertThat(browser.all("#memory i")).isEmpty();
    double[] areas =
        browser.all("#memory-map a").stream()
            .mapToDouble(tile -> tile.getRect().width * tile.getRect().height)
            .toArray();
    assertThat(areas[0] / areas[1]).isBetween(2.8, 3.1);

    browser.all("#memory-rows a").getLast().sendKeys(Keys.ENTER);
    browser.text("#memory-rows", text -> text.matches("(?s)mem/b:c: 1 .*mem/b:d: 1 .*"));
    awaitFocus("Memory by prefix");
    browser.click("#memory-path li:nth-child(2) a");
    browser.text("#memory-state", text -> text.endsWith("in 3 keys"));
    goTo("#memory/staging/");
    browser.text("#memory-state", text -> text.contains("no keyspace"));
  }

  @Test
  void focusStaysInTheList() {
    IntStream.range(100, 153).forEach(i -> store.set("tab:" + i, "x"));
    open("#keys/default/tab%3A");
    browser.click("#next");
    awaitRows("150", "151", "152");
    awaitFocus("Previous page");

    browser.click("#rows tr:nth-child(2) a");
    browser.click("#close");
    awaitFocus("151");
    browser.press(Keys.ENTER);
    browser.click("#delete");
    browser.click("#dialog-yes");
    awaitFocus("152");
    store.delete("tab:152");
    awaitFocus("150");
  }

  @Test
  void consoleIsNoLoad() {
    store.set("idle", "x");
    open("#keys/default//idle");
    browser.awaitValue("#value", "x");
    String load =
        """
        return import('/console/api.js').then(async ({ json }) => {
          await json('kv');
          const [own] = (await json('cluster/load')).nodes;
          return own.requestsPerSecond;
        });
        """;
    browser.text("body", _ -> browser.run(load).equals(0L));
    browser.text(
        "body",
        _ -> browser.run(COMMAND, "", "GET idle").equals(200L) && !browser.run(load).equals(0L));
  }
}
