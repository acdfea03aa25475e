package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharesClusters
class ChannelPermissionsTest {
  private static final GuardedRespNode node = new GuardedRespNode();

  @BeforeEach
  void prepare() {
    node.access().reset();
  }

  @Test
  void userPublishesOnlyWhereItMay() {
    try (RawRespClient shop = node.user("shop", "publish news.", "subscribe news.")) {
      assertThat(shop.call("PUBLISH", "news.x", "1")).isEqualTo(":0");
      assertThat(shop.call("SPUBLISH", "news.x", "1")).isEqualTo(":0");
      String denied = "-NOPERM access denied: shop may not publish old; it may publish news.";
      assertThat(shop.call("PUBLISH", "old", "1")).isEqualTo(denied);
      assertThat(shop.call("SPUBLISH", "old", "1")).isEqualTo(denied);
    }
  }

  @Test
  void patternNeedsThePermissionToAllItsChannels() {
    try (RawRespClient shop = node.user("shop", "subscribe news.")) {
      assertThat(shop.call("SUBSCRIBE", "news.x", "old")).startsWith("-NOPERM");
      assertThat(shop.call("PSUBSCRIBE", "new*")).startsWith("-NOPERM");
      assertThat(shop.call("PSUBSCRIBE", "*")).startsWith("-NOPERM");
      assertThat(shop.call("PSUBSCRIBE", "news[.]x")).startsWith("-NOPERM");
      assertThat(shop.call("SSUBSCRIBE", "old")).startsWith("-NOPERM");
      assertThat(shop.call("PUBSUB", "NUMPAT")).isEqualTo(":0"); // nothing was done in part
      assertThat(shop.call("PUBSUB", "CHANNELS")).isEqualTo("[]");
      assertThat(shop.call("PSUBSCRIBE", "news.*")).isEqualTo("[psubscribe, news.*, :1]");
      assertThat(shop.call("SUBSCRIBE", "news.x")).isEqualTo("[subscribe, news.x, :2]");
    }
  }

  @Test
  void channelsOfOthersAreNotListed() {
    try (RawRespClient shop = node.user("shop", "subscribe news.");
        RawRespClient admin = node.admin()) {
      assertThat(admin.call("SUBSCRIBE", "secret")).startsWith("[subscribe");
      assertThat(admin.call("SUBSCRIBE", "news.x")).startsWith("[subscribe");
      assertThat(shop.call("PUBSUB", "CHANNELS")).isEqualTo("[news.x]");
      assertThat(shop.call("PUBSUB", "NUMSUB", "news.x")).isEqualTo("[news.x, :1]");
      assertThat(shop.call("PUBSUB", "NUMSUB", "secret")).startsWith("-NOPERM");
    }
  }

  @Test
  void userThatLosesThePermissionReceivesNoMore() {
    try (RawRespClient shop = node.user("shop", "subscribe");
        RawRespClient admin = node.admin()) {
      assertThat(shop.call("PSUBSCRIBE", "*")).startsWith("[psubscribe");
      assertThat(admin.call("PUBLISH", "old", "1")).isEqualTo(":1");
      assertThat(shop.read()).isEqualTo("[pmessage, *, old, 1]");
      node.access().with("shop", "secret of shop", "subscribe news.");
      assertThat(admin.call("PUBLISH", "old", "2")).isEqualTo(":0");
      assertThat(admin.call("PUBLISH", "news.x", "3")).isEqualTo(":1");
      assertThat(shop.read()).isEqualTo("[pmessage, *, news.x, 3]");
      node.access().remove("shop");
      assertThat(admin.call("PUBLISH", "news.x", "4")).isEqualTo(":0");
      assertThat(shop.read()).isEqualTo("closed");
    }
  }

  @Test
  void userIsNotifiedOnlyOfKeysThatItMayRead() {
    try (RawRespClient shop = node.user("shop", "subscribe __key", "read default/a:");
        RawRespClient admin = node.admin()) {
      assertThat(admin.call("CONFIG", "SET", "notify-keyspace-events", "KEA")).isEqualTo("+OK");
      assertThat(shop.call("PSUBSCRIBE", "__key*")).startsWith("[psubscribe");
      admin.write("SET {a:}1 x\r\nSET a:{a:} x\r\n"); // in one shard, so in this order
      assertThat(admin.read()).isEqualTo("+OK");
      assertThat(admin.read()).isEqualTo("+OK");
      assertThat(shop.read()).isEqualTo("[pmessage, __key*, __keyspace@0__:a:{a:}, set]");
      assertThat(shop.read()).isEqualTo("[pmessage, __key*, __keyevent@0__:set, a:{a:}]");
    }
  }
}
