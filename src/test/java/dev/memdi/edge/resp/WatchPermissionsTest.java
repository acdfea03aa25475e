package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.Texts;
import dev.memdi.Watch;
import dev.memdi.testing.SharesClusters;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the watches of a Java client tell if the permissions of its user change. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class WatchPermissionsTest {
  private static final GuardedRespNode node = new GuardedRespNode();

  private final BlockingQueue<Texts.Change> seen = new LinkedBlockingQueue<>();

  @BeforeEach
  void prepare() {
    node.access().reset();
    node.access().with("shop", "secret", "read default/a:");
  }

  private MemdiClient shop() {
    return MemdiClient.connect("memdi://shop:secret@127.0.0.1:" + node.port());
  }

  private static void assertEndsRefused(Watch watch) {
    assertThatThrownBy(() -> watch.ended().toCompletableFuture().get())
        .hasCauseInstanceOf(RefusedException.class)
        .hasMessageContaining("denied");
  }

  @Test
  void userSeesChangesOfTheKeysThatItMayRead() throws Exception {
    try (MemdiClient client = shop();
        RawRespClient admin = node.admin();
        Watch watch = client.watch("", seen::add, gap -> {})) {
      admin.call("SET", "b:1", "hidden");
      admin.call("SET", "a:1", "seen");
      assertThat(seen.take().key()).isEqualTo("a:1");
      assertThat(watch.ended().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void watchEndsWhenItsUserMayNotReadTheKeysAnyMore() {
    try (MemdiClient client = shop();
        Watch watch = client.watch("a:", seen::add, gap -> {})) {
      node.access().with("shop", "secret", "read default/b:");
      assertEndsRefused(watch);
    }
  }

  @Test
  void watchEndsWhenItsUserIsRemoved() {
    try (MemdiClient client = shop();
        Watch watch = client.watch("a:", seen::add, gap -> {})) {
      node.access().remove("shop");
      assertEndsRefused(watch);
    }
  }
}
