package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The web console, over TLS, offers what its user may do. */
@Tag("console")
@Tag("programs")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ConsoleUsersTest {
  @TempDir private static Path directory;
  private static SecureCluster cluster;
  private static Path home;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(Programs.isInstalled("certutil"), "there is no certutil here");
    cluster = new SecureCluster(directory);
    home = Browser.homeThatTrusts(cluster.ca(), directory.resolve("home"));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static String console(String user, String secret, String place) {
    return "https://%s:%s@127.0.0.1:%d/console%s"
        .formatted(user, secret, cluster.httpPort(), place);
  }

  @Test
  void userWithOnlyKeyPermissionsSeesOnlyKeys() {
    try (Browser browser = Browser.start(home)) {
      browser.open(console(SecureCluster.SHOP, SecureCluster.SHOP_SECRET, "#keys/default//+"));
      browser.type("#name", "by the shop");
      browser.type("#value", "hello");
      browser.click("#save");
      // the list follows the watch, which authenticates too
      browser.text("#rows a", "by the shop"::equals);
      assertThat(browser.isShown("#to-cluster")).isFalse();
      assertThat(browser.isShown("#cluster")).isFalse();

      browser.click("#to-terminal");
      browser.type("#command", "GET 'by the shop'" + Keys.ENTER);
      browser.text("#replies[aria-busy=false] pre", "\"hello\""::equals);
      browser.type("#command", "ACL WHOAMI" + Keys.ENTER);
      browser.text("#replies[aria-busy=false] div:nth-child(2) pre", "\"shop\""::equals);
      browser.type("#command", "CLIENT KILL ID 1" + Keys.ENTER);
      browser.text("#replies div:nth-child(3) pre", text -> text.startsWith("(error) NOPERM"));
    }
  }

  @Test
  void bulkDeletionSparesKeysThatTheUserMayOnlyRead() {
    try (Browser browser = Browser.start(home)) {
      browser.open(console(SecureCluster.SHOP, SecureCluster.SHOP_SECRET, "#commands"));
      browser.type("#command", "MSET till:own:a 1 till:own:b 2 till:other 3" + Keys.ENTER);
      browser.text("#replies[aria-busy=false] pre", "OK"::equals);
    }
    try (Browser browser = Browser.start(home)) {
      browser.open(console(SecureCluster.TILL, SecureCluster.TILL_SECRET, "#keys/default/till%3A"));
      browser.click("#delete-keys");
      browser.text("#bulk-state", text -> text.endsWith("to delete 1 other matching key."));
      browser.text("#bulk-keys", "till:own:a\ntill:own:b"::equals);
      browser.type("#bulk-typed", "delete");
      browser.click("#bulk-yes");
      browser.text("#bulk-state", "Done: 2 keys deleted."::equals);
      browser.text("#rows", "other 3 1 B"::equals);
    }
  }

  @Test
  void renamingNeedsThePermissionToWriteBothNames() {
    try (Browser browser = Browser.start(home)) {
      browser.open(console(SecureCluster.SHOP, SecureCluster.SHOP_SECRET, "#commands"));
      browser.type("#command", "EVAL \"redis.call('sadd', 'theirs:set', 1)\" 0" + Keys.ENTER);
      browser.text("#replies[aria-busy=false] pre", "(nil)"::equals);
      browser.type("#command", "SET theirs:text 1" + Keys.ENTER);
      browser.text("#replies[aria-busy=false] div:nth-child(2) pre", "OK"::equals);
    }
    try (Browser browser = Browser.start(home)) {
      browser.open(
          console(SecureCluster.TILL, SecureCluster.TILL_SECRET, "#keys/default/theirs%3A"));
      browser.click("#rows tr:first-child a");
      browser.text("#collection-facts", text -> text.startsWith("set"));
      assertThat(browser.isShown("#rename, #collection-rename")).isFalse();
      browser.click("#rows tr:last-child a");
      browser.awaitValue("#value", "1");
      assertThat(browser.isShown("#rename, #collection-rename")).isFalse();

      browser.click("#new-key");
      browser.type("#name", "till:own:x" + Keys.ENTER);
      browser.click("#rename");
      browser.type("#rename-name", "theirs:x" + Keys.ENTER);
      browser.text("#rename-news", text -> text.contains("till may not write default/theirs:x"));
      browser.type("#rename-name", "till:own:y" + Keys.ENTER);
      browser.text("#key-name", "till:own:y"::equals);
      browser.click("#delete"); // another test counts the keys of this folder
      browser.click("#dialog-yes");
      browser.text("#editor", String::isEmpty);
    }
  }

  @Test
  void userWithAPrefixEditsACollection() {
    try (Browser browser = Browser.start(home)) {
      browser.open(console(SecureCluster.TILL, SecureCluster.TILL_SECRET, "#keys/default//+"));
      browser.type("#name", "till:own:ranks");
      browser.click("#type option[value=zset]");
      browser.type("#first", "ann");
      browser.type("#value", "1");
      browser.type("#ttl", "2h" + Keys.ENTER);
      browser.click("[aria-label='Edit ann']");
      browser.type("#element-value", "2");
      browser.click("#element-save");
      browser.text("#elements .preview", "2"::equals);
      browser.click("#collection-delete"); // another test counts the keys of this folder
      browser.click("#dialog-yes");
      browser.text("#collection", String::isEmpty);
    }
  }

  @Test
  void userWithoutOperateSeesNoCommandButtons() {
    try (Browser browser = Browser.start(home)) {
      browser.open(console(SecureCluster.ADA, SecureCluster.ADA_PASSWORD, ""));
      browser.text("#sentence", text -> text.startsWith("All is well"));
      browser.text("#user", SecureCluster.ADA::equals);
      assertThat(browser.all("#nodes tr")).hasSize(3);
      assertThat(browser.all("#nodes button, #shards button")).isEmpty();
      assertThat(browser.isShown("#new-keyspace, #erase, #operations")).isFalse();
    }
  }
}
