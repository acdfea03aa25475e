package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Texts;
import dev.memdi.testing.SharedClusters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The form of the web console shows what a save has stored, in whatever order answers arrive. */
@Tag("console")
@Tag("programs")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ConsoleSavingTest {
  /**
   * Holds back the answer to the first request for which {@code isLate(path, method)} is true, and
   * gives the page the class {@code holding}. {@code release()} resolves once the page has used it.
   */
  private static final String HOLD_BACK =
      """
      const send = window.fetch;
      let found = false;
      window.fetch = async (url, options) => {
        const isHeld = !found && (found = isLate(url.pathname, options.method ?? 'GET'));
        const response = await send(url, options);
        if (!isHeld) return response;
        const { ok, status, headers } = response;
        const body = await response.arrayBuffer();
        await new Promise((goOn) => {
          window.release = () => new Promise((used) => { goOn(); setTimeout(used); });
          document.documentElement.classList.add('holding');
        });
        return { ok, status, headers, arrayBuffer: async () => body, json: async () => ({}) };
      };
      """;

  /** The script's argument is the path of the key. */
  private static final String READ_AFTER_A_SAVE =
      """
      let hasSaved = false;
      const isLate = (path, method) => {
        hasSaved ||= method === 'PUT';
        return hasSaved && method === 'GET' && path === arguments[0];
      };
      """;

  private static Browser browser;
  private static ConsoleCluster cluster;
  private static Texts store;

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start();
    cluster = new ConsoleCluster(SharedClusters.STEADY);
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
  void forgetWhatWasTyped() {
    browser.closeTabs();
  }

  private static void open(String key) {
    browser.openTab(cluster.console(0, "#keys/default//" + key));
  }

  /** Returns the value and the news, before the page can read the key again. */
  private static Object release() {
    return browser.run(
        """
        const byId = (id) => document.getElementById(id);
        return release().then(() => `${byId('value').value}|${byId('news').textContent}`);
        """);
  }

  @Test
  void aLateAnswerDoesNotUndoASave() {
    store.set("late", "first");
    open("late");
    browser.awaitValue("#value", "first");
    browser.type("#value", "mine");
    browser.run(
        HOLD_BACK
            + """
            let reads = 0; // the first one belongs to the save
            const isLate = (path, method) => method === 'GET' && path === arguments[0] && ++reads > 1;
            const other = new XMLHttpRequest();
            other.open('PUT', '/kv/late', false);
            other.send('theirs');
            document.getElementById('save').click();
            """,
        "/kv/late");
    browser.text(".holding", _ -> true);
    store.set("late-neighbour", "makes the page read again");
    browser.click("#keep-mine");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);

    assertThat(release()).isEqualTo("mine|Saved.");
    assertThat(store.get("late")).contains("mine");
  }

  @Test
  void aSaveThatEndsLateLeavesTheNextKeyAlone() {
    store.set("slow", "first");
    store.set("slow-next", "next");
    open("slow");
    browser.awaitValue("#value", "first");
    browser.type("#value", "mine");
    browser.run(HOLD_BACK + "const isLate = (path, method) => method === 'PUT';");
    browser.click("#save");
    browser.text(".holding", _ -> true);
    browser.click("tr[data-key=slow-next] a");
    browser.awaitValue("#value", "next");

    assertThat(release()).isEqualTo("next|");
    browser.type("#value", "changed");
    browser.click("#save");
    browser.text("#news", "Saved."::equals);
    assertThat(store.get("slow-next")).contains("changed");
  }

  @Test
  void aSavedTimeToLiveIsShownAndKept() {
    store.set("mortal", "first");
    open("mortal");
    browser.awaitValue("#value", "first");
    browser.type("#value", "the second");
    browser.type("#ttl", "7d");
    browser.click("#save");
    browser.text("#facts", text -> text.startsWith("10 B") && text.contains("expires in"));

    browser.type("#value", "3rd");
    browser.click("#save");
    browser.text("#facts", text -> text.startsWith("3 B") && text.contains("expires in"));
  }

  @Test
  void whatIsTypedAfterASaveOutlastsTheNextRead() {
    store.set("again", "first");

    open("again");
    browser.awaitValue("#value", "first");
    browser.type("#value", "second");
    browser.run(HOLD_BACK + READ_AFTER_A_SAVE, "/kv/again");
    browser.click("#save");
    browser.text(".holding", _ -> true);
    browser.type("#ttl", "7d");
    release();
    browser.awaitValue("#ttl", "7d");
  }

  @Test
  void aDeletionIsForTheKeyThatItsQuestionNames() {
    store.set("spared", "stays");
    store.set("spared-next", "next");
    open("spared-next");
    browser.awaitValue("#value", "next");
    browser.click("#delete");
    browser.run("location.hash = '#keys/default//spared'"); // as the browser's Back does
    browser.awaitValue("#value", "stays");
    browser.click("#dialog-yes");
    browser.text("#news", "Nothing is deleted, since another key is open now."::equals);
    assertThat(store.get("spared")).contains("stays");
  }

  @Test
  void aDeletionSparesWhatIsWrittenWhileItAsks() {
    store.set("asked", "first");
    open("asked");
    browser.awaitValue("#value", "first");
    browser.click("#delete");
    store.set("asked", "theirs");
    browser.awaitValue("#value", "theirs");
    browser.click("#dialog-yes");
    browser.text("#news", "Somebody else has changed this key. It is not deleted."::equals);
    assertThat(store.get("asked")).contains("theirs");
  }
}
