package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Texts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** People see in the web console how the cluster is, and send commands. */
@Tag("console")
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
    browser.text("#leaderless-rows tr", "presence 1 11 B"::equals);
    assertThat(browser.run(OVERFLOW_WITH_LONG_TEXTS)).as("pixels to scroll").isEqualTo(0L);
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

  /** A transfer may come to nothing, so it is repeated until the page shows the new leader. */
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
  void aStoppedNodeIsMissed() {
    browser.click("#nodes button[aria-label='Stop node-2']");
    browser.click("#dialog-yes");
    browser.text("#answer-text", text -> text.startsWith("node-2 transfers its leaderships"));
    browser.text("#sentence", text -> text.startsWith("Not well:"));
  }
}
