package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Texts;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** People see in the web console how the cluster is, and send commands. */
@Tag("console")
@Tag("programs")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ConsoleClusterTest {
  /**
   * Clicks a follower of shard 0, and returns its row. It is one step, since the button is gone as
   * soon as its node leads.
   */
  private static final String CLICK_A_FOLLOWER =
      """
      const button = document.querySelector('#shards tbody td:nth-child(2) button');
      button?.click();
      return button && button.closest('tr').sectionRowIndex + 1;
      """;

  /** Puts long texts into the table of nodes, and returns by how much it is too wide. */
  private static final String OVERFLOW_WITH_LONG_TEXTS =
      """
      const row = document.querySelector('#nodes tr:last-child');
      row.querySelector('small').textContent = 'memdi-2.memdi.default.svc.cluster.local:25521';
      for (const cell of [row.cells[5], row.cells[6]]) {
        cell.firstChild.textContent = '1000.0 MiB';
        cell.lastChild.textContent = 'of 1000.0 MiB';
      }
      const card = row.closest('.card');
      return card.scrollWidth - card.clientWidth;
      """;

  private static final String LEADS_WITHOUT_A_LISTED_SHARD =
      """
      const leads = [...document.querySelectorAll('#nodes td:nth-child(8)')];
      return leads.reduce((sum, cell) => sum + Number(cell.textContent), 0)
        - document.querySelectorAll('#shards .leader').length;
      """;

  private static final String HAS_OLD_SAMPLE =
      """
      return fetch('/cluster/history').then((response) => response.json()).then(({ samples }) =>
        samples.some(({ ageMillis, nodes }) => ageMillis > 2000 && nodes.length === 3));
      """;

  private static Browser browser;
  private ConsoleCluster cluster;

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  @AfterAll
  static void stopBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  /** Most tests end a node. */
  @BeforeEach
  void start() throws Exception {
    cluster =
        new ConsoleCluster(
            "memdi.keyspaces = [ { name = default }, { name = presence, mode = leaderless } ]");
    browser.openTab(cluster.console(0, ""));
    browser.text("#sentence", text -> text.startsWith("All is well: 3 nodes, 4 shards;"));
  }

  @AfterEach
  void stop() {
    browser.closeTabs();
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void summaryReportsAKilledNodeAndTheLossOfItsOwn() {
    cluster.kill(2);
    browser.text("#sentence", text -> text.startsWith("Not well: node-2 does not answer"));
    assertThat(
            browser.run("return document.querySelector('#nodes tr:last-child .state').textContent"))
        .as("as soon as the sentence says so")
        .isEqualTo("no answer");
    browser.text("#sentence", text -> text.endsWith("answer. All keys are still served."));

    cluster.kill(0);
    browser.text("#sentence", "node-0 does not answer."::equals);
    browser.click("#contact a");
    browser.text("#whereabouts", text -> text.startsWith("node-1"));
  }

  @Test
  void sizeOfALeaderlessKeyspaceIsShownAndNodesFitThePage() {
    Texts presence = cluster.node(0).keyspace("presence").texts();
    presence.set("alice", "online");
    browser.text(
        "#keyspace-rows tr:last-child",
        "presence leaderless memory memory noeviction 1 11 B"::equals);
    browser.resize(1440);
    browser.text("#nodes .role:not(:empty)", "primary"::equals);
    browser.text("#nodes tr:last-child", text -> text.matches("(?s).* of .* of .*"));
    assertThat(browser.all("#nodes tr")).allMatch(row -> row.getRect().height < 50, "one line");
    assertThat(browser.run(OVERFLOW_WITH_LONG_TEXTS)).as("pixels to scroll").isEqualTo(0L);
  }

  @Test
  void memoryAccountOfAnotherNodeOpensAndStaysCurrent() {
    String account = "#accounts details:nth-child(3) ";
    String tracked = account + "[data-use=tracking]";
    browser.text(account + "summary", text -> text.startsWith("node-2 data "));
    assertThat(browser.isShown(tracked)).isFalse();

    browser.click(account + "summary");
    browser.text(tracked, text -> text.matches("(?s)tracking.*0 B [\\d.]+ [MG]iB 0 0"));
    ChildAccount tracking = MemoryAccount.of(cluster.node(2).system()).child(Use.TRACKING);
    tracking.waited();
    tracking.waited();
    tracking.refused();
    browser.text(tracked, text -> text.endsWith("iB 2 1"));

    assertThat(
            browser.all(account + "tbody tr").stream().map(row -> row.getDomAttribute("data-use")))
        .as("the page has a row with a hint for each child")
        .containsExactlyElementsOf(
            Stream.concat(Stream.of("data"), Stream.of(Use.values()).map(Use::label)).toList());
    browser.resize(390);
    assertThat(
            browser.run(
                "const card = document.querySelector('#accounts'); return card.scrollWidth - card.clientWidth"))
        .as("pixels to scroll on a phone")
        .isEqualTo(0L);
  }

  @Test
  void storageEnginesAreShownOnlyIfThereAreAny(@TempDir Path data) throws Exception {
    assertThat(browser.run("return document.querySelector('#engines').hidden")).isEqualTo(true);
    browser.closeTabs();
    cluster.close();
    cluster =
        new ConsoleCluster(
            "memdi.cluster { durability = sync, engine = rocksdb }",
            node -> "memdi.node.data = \"%s\"".formatted(data.resolve("n" + node)));
    browser.openTab(cluster.console(0, ""));
    browser.text("#engine-rows tr", text -> text.matches("node-0 all( [\\d.]+ \\w*B){2,4}"));
    browser.text("#engine-rows tr:last-child", text -> text.startsWith("node-2 default (rocksdb)"));
    cluster.close(); // before its directories are deleted
  }

  /** A transfer may come to nothing, so it is retried until the page shows the new leader. */
  @Test
  void anotherNodeTakesOverAShard() {
    String leader = "#shards tbody tr:nth-child(%d) td:nth-child(2) .leader";
    boolean done;
    do {
      done =
          browser.run(CLICK_A_FOLLOWER) instanceof Long row
              && confirm().matches(".*was asked to transfer.*shard 0.*")
              && browser.appears(leader.formatted(row), Duration.ofSeconds(10));
    } while (!done);
  }

  @Test
  void anotherNodeBecomesThePrimary() {
    int next =
        browser.text("#nodes tr:has(.role:not(:empty)) .name", _ -> true).equals("node-1") ? 2 : 1;
    browser.click("#nodes button[aria-label='Promote node-%d']".formatted(next));
    assertThat(confirm()).isEqualTo("node-%d is the primary.".formatted(next));
    browser.text("#nodes tr:nth-child(%d) .role".formatted(next + 1), "primary"::equals);
    browser.text("#operation-rows", text -> text.contains("new-primary node-%d ".formatted(next)));
  }

  @Test
  void crashOfThePrimaryAndItsSuccessorAreAmongTheOperations() {
    String primary = browser.text("#nodes tr:has(.role:not(:empty)) .name", _ -> true);
    int killed = Integer.parseInt(primary.substring("node-".length()));
    browser.openTab(cluster.console((killed + 1) % 3, ""));
    browser.text("#operation-rows", text -> text.contains("join " + primary));

    cluster.kill(killed);

    browser.text("#operation-rows", text -> text.contains("crash " + primary));
    assertThat(browser.text("#operation-rows", text -> text.contains("replaces " + primary)))
        .doesNotContain("leave");
  }

  @Test
  void removingANodeRequiresTypingItsName() {
    String answer;
    do {
      browser.click("#nodes button[aria-label='Remove node-2']");
      browser.type("#dialog-typed", "node-1");
      assertThat(browser.isEnabled("#dialog-yes")).isFalse();
      browser.type("#dialog-typed", "node-2");
      answer = confirm();
    } while (answer.contains("has no leader now"));
    assertThat(answer).contains("node-2");
  }

  /** Confirms a command, and returns its answer. */
  private String confirm() {
    browser.run("document.getElementById('answer').hidden = true"); // that of an earlier command
    browser.click("#dialog-yes");
    return browser.text("#answer-text", text -> !text.isEmpty() && !text.equals("…"));
  }

  @Test
  void newPageHasChartsFromBeforeItWasOpened() {
    browser.closeTabs();
    browser.open(cluster.console(1, "/icon.svg")); // a page that takes no samples
    Await.that(
        "a sample that is two seconds old", () -> Boolean.TRUE.equals(browser.run(HAS_OLD_SAMPLE)));
    cluster.kill(2);
    browser.openTab(cluster.console(1, ""));
    browser.text("#nodes tr:last-child .state", "no answer"::equals);
    assertThat(browser.appears(".chart:last-child path:nth-child(3)[d^=M]", Duration.ofSeconds(60)))
        .as("the line of a node that this page has never seen alive")
        .isTrue();
    assertThat(browser.all("#load").getFirst().getRect().y)
        .isLessThan(browser.all("#nodes").getFirst().getRect().y);
  }

  @Test
  void keyspaceIsCreatedAfterAMistakeAndRecorded() {
    browser.click("#new-keyspace");
    browser.type("#keyspace-form [name=name]", "carts");
    browser.type("#keyspace-form [name=shards]", "2");
    browser.type("#keyspace-form [name=bytes]", "<b>lots");
    browser.press(Keys.ENTER);
    browser.text("#keyspace-news", "Quota: '<b>lots' is not a size such as 1GiB"::equals);
    browser.type("#keyspace-form [name=bytes]", "8MiB");
    browser.click("#keyspace-form [name=eviction] option:nth-child(3)");
    browser.click("#keyspace-create");
    browser.text("#answer-text", text -> text.contains("carts"));
    browser.text(
        "#keyspace-rows",
        text -> text.contains("carts leader memory memory allkeys-lru 0 0 B of 8 MiB"));
    browser.text("#shards", text -> text.contains("carts, 2 shards"));
    browser.text("#operation-rows", text -> text.contains("create-keyspace carts"));
    browser.click("#answer-close"); // it may lie over the table
    cluster.node(0).keyspace("carts").texts().set("ada", "tea");
    browser.resize(390);
    browser.click("#keyspace-rows button[aria-label='Freeze carts']");
    browser.type("#dialog-typed", "carts");
    browser.click("#dialog-yes");
    browser.text("#keyspace-rows", text -> text.contains("carts\nleader, frozen"));
    browser.text("#sentence", text -> text.startsWith("Not well: keyspace carts is frozen"));
    browser.text("#answer-text", text -> text.contains("carts"));
    browser.click("#answer-close");
    startAndCancelResharding();
    browser.resize(1400);
    browser.click("#keyspace-rows button[aria-label='Thaw carts']");
    browser.click("#dialog-yes");
    browser.text("#keyspace-rows", text -> text.contains("carts leader memory"));
    browser.click("#answer-close");
    browser.click("#erase");
    browser.click("#dialog-yes");
    browser.text("#answer-text", text -> text.contains("is erased"));
    reshardAndCountLeaders();
    browser.click("#to-keys");
    browser.text("#keyspace", text -> text.contains("carts"));
  }

  /** The old shards keep their leaders for a minute after the switch. */
  private void reshardAndCountLeaders() {
    browser.click("#answer-close");
    browser.click("#keyspace-rows button[aria-label='Reshard carts']");
    browser.type("#reshard-form [name=shards]", "1");
    browser.click("#reshard-start");
    browser.text("#shards", text -> text.contains("carts, 1 shard"));
    assertThat(browser.run(LEADS_WITHOUT_A_LISTED_SHARD)).isEqualTo(0L);
  }

  private void startAndCancelResharding() {
    browser.click("#keyspace-rows button[aria-label='Reshard carts']");
    browser.type("#reshard-form [name=shards]", "3");
    browser.text("#reshard-verdict", "Keyspace carts can go from 2 shards to 3"::equals);
    browser.text("#reshard-needs", text -> text.matches("(?s).*node-2 needs .* of memory.*"));
    browser.click("#reshard-start");
    browser.text("#reshardings", text -> text.contains("from 2 shards to 3; it is frozen"));
    browser.text("#reshardings small", "0 %"::equals);
    browser.click("#answer-close");
    browser.click("#reshardings button");
    browser.click("#dialog-yes");
    browser.text("#answer-text", text -> text.contains("is cancelled"));
    browser.click("#answer-close");
    changeGrowth("#reshard-postpone", "is postponed until");
    changeGrowth("#reshard-auto", "grows by itself");
  }

  private void changeGrowth(String button, String answer) {
    browser.click("#keyspace-rows button[aria-label='Reshard carts']");
    browser.click(button);
    browser.text("#answer-text", text -> text.contains(answer));
    browser.click("#answer-close");
  }

  @Test
  void nodeIsDrainedAndUsedAgain() throws Exception {
    browser.closeTabs();
    cluster.close();
    cluster =
        new ConsoleCluster(
            """
            memdi.cluster { replicas = 2, expect = 2 }
            memdi.placement.report-interval = 1s
            memdi.node.resp.redirect = on
            """);
    browser.openTab(cluster.console(0, ""));
    browser.text("#operation-rows", text -> text.contains("join node-2"));
    browser.click("#nodes button[aria-label='Drain node-1']");
    browser.text("#dialog-title", "Drain node-1?"::equals);
    assertThat(confirm()).doesNotContain("done:");
    browser.text("#drains li", text -> text.startsWith("node-1 is drained"));
    browser.awaitValue("#drains progress", "1");
    browser.text("#nodes tr:nth-child(2) .state", "drained"::equals);
    browser.text("#operation-rows", text -> text.contains("drain-node node-1"));

    browser.click("#answer-close"); // in a low window, it lies over the end of the page
    browser.click("#drains button");
    assertThat(confirm()).startsWith("node-1 keeps its replicas");
    browser.text("#nodes tr:nth-child(2) .state", "up"::equals);

    browser.click("#to-terminal"); // the console is not redirected, as other clients are here
    browser.type("#command", "MSET a 1 b 2 c 3" + Keys.ENTER);
    assertThat(browser.text("#replies pre", _ -> true)).isEqualTo("OK");
  }

  @Test
  void aStoppedNodeIsMissed() {
    browser.click("#nodes button[aria-label='Stop node-2']");
    browser.click("#dialog-yes");
    browser.text("#answer-text", text -> text.startsWith("node-2 transfers its leaderships"));
    browser.text("#operation-rows", text -> text.contains("leave node-2"));
    browser.openTab(cluster.console(0, "")); // it has never seen the node as a member
    browser.text("#sentence", text -> text.startsWith("Not well: node-2 does not answer"));
    browser.text("#nodes tr:nth-child(3) .state", "no answer"::equals);
    browser.text("#shards tbody tr:nth-child(3)", text -> text.matches("(?s)node-2\\s+\\?.*"));
  }
}
