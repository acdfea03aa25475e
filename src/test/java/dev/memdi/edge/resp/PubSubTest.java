package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("cluster")
@SharesClusters
class PubSubTest {
  private static RespNode nodes;

  @BeforeAll
  static void start() {
    nodes = RespNode.sharedThree();
  }

  /** Those of the test before may still be leaving, and would be counted. */
  @BeforeEach
  void awaitNobody() {
    for (int node = 0; node < 3; node++) {
      try (RawRespClient client = nodes.raw(node)) {
        Await.that(
            "no subscribers",
            () ->
                client.call("PUBSUB", "CHANNELS").equals("[]")
                    && client.call("PUBSUB", "SHARDCHANNELS").equals("[]")
                    && client.call("PUBSUB", "NUMPAT").equals(":0"));
      }
    }
  }

  @Test
  void messageReachesSubscribersAtEveryNode() {
    try (RawRespClient one = nodes.raw(0);
        RawRespClient other = nodes.raw(1);
        RawRespClient publisher = nodes.raw(2)) {
      assertThat(one.call("SUBSCRIBE", "news")).isEqualTo("[subscribe, news, :1]");
      assertThat(other.call("PSUBSCRIBE", "n*s")).isEqualTo("[psubscribe, n*s, :1]");
      for (int i = 0; i < 100; i++) {
        assertThat(publisher.call("PUBLISH", "news", "message " + i)).isEqualTo(":2");
      }
      for (int i = 0; i < 100; i++) {
        assertThat(one.read()).isEqualTo("[message, news, message " + i + "]");
        assertThat(other.read()).isEqualTo("[pmessage, n*s, news, message " + i + "]");
      }
      String large = "x".repeat(500_000); // takes another route
      assertThat(publisher.call("PUBLISH", "news", large)).isEqualTo(":2");
      assertThat(one.read()).isEqualTo("[message, news, " + large + "]");
      assertThat(other.read()).isEqualTo("[pmessage, n*s, news, " + large + "]");
    }
  }

  /** With 100 receivers each, about 130 messages fill the queue of the subscriber's thread. */
  @Test
  void pausedPublisherThatHasClosedItsOutputLosesNoCommand() throws IOException {
    try (RawRespClient subscriber = nodes.raw(0);
        RawRespClient publisher = nodes.raw(0)) {
      for (int i = 0; i < 100; i++) {
        subscriber.call("PSUBSCRIBE", "[n" + i + "]");
      }
      publisher.write("PUBLISH n x\r\n".repeat(500));
      publisher.closeOutput();

      for (int i = 0; i < 500; i++) {
        assertThat(publisher.read()).as("reply %d", i).isEqualTo(":100");
      }
    }
  }

  @Test
  void laterPublishArrivesLaterWhateverItsNode() {
    String script = "return redis.call('publish', 'order', ARGV[1])";
    try (RawRespClient subscriber = nodes.raw(0);
        RawRespClient a = nodes.raw(0);
        RawRespClient b = nodes.raw(1);
        RawRespClient c = nodes.raw(2)) {
      subscriber.call("SUBSCRIBE", "order");
      for (int i = 0; i < 120; i++) {
        RawRespClient client = List.of(c, b, a).get(i % 3);
        if (i % 4 == 0) {
          assertThat(client.call("EVAL", script, "1", "key" + i, "m" + i)).isEqualTo(":1");
        } else if (i % 4 == 2) {
          client.call("MULTI");
          client.call("PUBLISH", "order", "m" + i);
          assertThat(client.call("EXEC")).isEqualTo("[:1]");
        } else {
          assertThat(client.call("PUBLISH", "order", "m" + i)).isEqualTo(":1");
        }
      }
      for (int i = 0; i < 120; i++) {
        assertThat(subscriber.read()).isEqualTo("[message, order, m" + i + "]");
      }
    }
  }

  @Test
  void scriptInAPipelinePublishesAfterTheCommandsBeforeIt() {
    String script = "EVAL \"return redis.call('publish', 'order', 'second')\" 1 key";
    try (RawRespClient subscriber = nodes.raw(0);
        RawRespClient client = nodes.raw(1)) {
      subscriber.call("SUBSCRIBE", "order");
      for (int i = 0; i < 10; i++) {
        client.write("PUBLISH order first\r\n" + script + i + "\r\n");
        assertThat(client.read() + client.read()).isEqualTo(":1:1");
        assertThat(subscriber.read()).endsWith("first]");
        assertThat(subscriber.read()).endsWith("second]");
      }
    }
  }

  @Test
  void subscriptionCountsAtOtherNodesRightAfterItsReply() {
    String numsub = "return redis.call('pubsub', 'numsub', 'now')";
    try (RawRespClient subscriber = nodes.raw(0);
        RawRespClient publisher = nodes.raw(1)) {
      for (int i = 0; i < 20; i++) {
        subscriber.call("SUBSCRIBE", "now");
        assertThat(publisher.call("PUBLISH", "now", "x")).isEqualTo(":1");
        assertThat(subscriber.read()).isEqualTo("[message, now, x]");
        assertThat(publisher.call("EVAL", numsub, "1", "key" + i)).isEqualTo("[now, :1]");
        subscriber.call(i % 2 == 0 ? "UNSUBSCRIBE" : "RESET");
        assertThat(publisher.call("PUBLISH", "now", "x")).isEqualTo(":0");
      }
    }
  }

  @Test
  void publishCountsTheSubscribersOfOtherNodes() {
    try (RawRespClient subscriber = nodes.raw(0);
        RawRespClient publisher = nodes.raw(1)) {
      subscriber.send("SUBSCRIBE", "a", "b");
      assertThat(subscriber.read()).isEqualTo("[subscribe, a, :1]");
      assertThat(subscriber.read()).isEqualTo("[subscribe, b, :2]");
      assertThat(subscriber.call("PSUBSCRIBE", "[ab]")).isEqualTo("[psubscribe, [ab], :3]");
      assertThat(publisher.call("PUBSUB", "CHANNELS")).isEqualTo("[a, b]");
      assertThat(publisher.call("PUBSUB", "CHANNELS", "b*")).isEqualTo("[b]");
      assertThat(publisher.call("PUBSUB", "NUMSUB", "a", "c")).isEqualTo("[a, :1, c, :0]");
      assertThat(publisher.call("PUBSUB", "NUMPAT")).isEqualTo(":1");
      assertThat(publisher.call("CLIENT", "LIST", "TYPE", "pubsub"))
          .contains("flags=P", "sub=2 psub=1");
      assertThat(publisher.call("PUBLISH", "a", "x")).isEqualTo(":2");
      assertThat(subscriber.read()).isEqualTo("[message, a, x]");
      assertThat(subscriber.read()).isEqualTo("[pmessage, [ab], a, x]");
      subscriber.send("UNSUBSCRIBE");
      assertThat(subscriber.read()).isEqualTo("[unsubscribe, a, :2]");
      assertThat(subscriber.read()).isEqualTo("[unsubscribe, b, :1]");
      assertThat(subscriber.call("RESET")).isEqualTo("+RESET");
      assertThat(publisher.call("PUBLISH", "a", "x")).isEqualTo(":0");
      assertThat(publisher.call("PUBSUB", "CHANNELS")).isEqualTo("[]");
    }
  }

  @Test
  void shardChannelsReachEveryNodeAndAreSeparate() {
    try (RawRespClient sharded = nodes.raw(0);
        RawRespClient other = nodes.raw(0);
        RawRespClient publisher = nodes.raw(1);
        RawRespClient here = nodes.raw(0)) {
      sharded.send("SSUBSCRIBE", "s", "t");
      assertThat(sharded.read()).isEqualTo("[ssubscribe, s, :1]");
      assertThat(sharded.read()).isEqualTo("[ssubscribe, t, :2]");
      assertThat(other.call("SUBSCRIBE", "s")).isEqualTo("[subscribe, s, :1]");
      assertThat(other.call("PSUBSCRIBE", "s")).isEqualTo("[psubscribe, s, :2]");
      assertThat(here.call("PUBSUB", "SHARDCHANNELS", "s*")).isEqualTo("[s]");
      assertThat(here.call("PUBSUB", "SHARDNUMSUB", "s", "u")).isEqualTo("[s, :1, u, :0]");
      assertThat(here.call("CLIENT", "LIST", "TYPE", "pubsub")).contains("sub=0 psub=0 ssub=2");
      assertThat(publisher.call("SPUBLISH", "s", "from afar")).isEqualTo(":1");
      assertThat(sharded.read()).isEqualTo("[smessage, s, from afar]");
      assertThat(here.call("PUBLISH", "s", "to others")).isEqualTo(":2");
      assertThat(other.read()).isEqualTo("[message, s, to others]");
      assertThat(other.read()).isEqualTo("[pmessage, s, s, to others]");
      assertThat(here.call("SPUBLISH", "t", "last")).isEqualTo(":1");
      assertThat(sharded.read()).isEqualTo("[smessage, t, last]");
      assertThat(sharded.call("SUNSUBSCRIBE", "s")).isEqualTo("[sunsubscribe, s, :1]");
      assertThat(sharded.call("RESET")).isEqualTo("+RESET");
      assertThat(here.call("SPUBLISH", "t", "x")).isEqualTo(":0");
    }
  }

  @Test
  void resp3DistinguishesMessagesFromReplies() {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("HELLO", "3")).contains("proto, :3");
      client.write("SUBSCRIBE a\r\n");
      assertThat(client.readRaw(">3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n")).isTrue();
      assertThat(client.call("SET", "k", "v")).isEqualTo("+OK");
      assertThat(client.call("PING")).isEqualTo("+PONG");
      assertThat(client.call("PUBLISH", "a", "me")).isEqualTo(":1");
      assertThat(client.readRaw(">3\r\n$7\r\nmessage\r\n$1\r\na\r\n$2\r\nme\r\n")).isTrue();
    }
  }

  @Test
  @Tag("long")
  void lateSubscriberGetsNoEarlierMessage() {
    int times = 500;
    try (RawRespClient client = nodes.raw(0)) {
      client.write("PUBLISH late x\r\nSUBSCRIBE late\r\nUNSUBSCRIBE late\r\n".repeat(times));
      for (int i = 0; i < times; i++) {
        assertThat(client.read()).isEqualTo(":0");
        assertThat(client.read()).isEqualTo("[subscribe, late, :1]");
        assertThat(client.read()).isEqualTo("[unsubscribe, late, :0]");
      }
    }
  }

  @Test
  void closedClientLosesItsSubscriptions() {
    try (RawRespClient publisher = nodes.raw(1)) {
      try (RawRespClient gone = nodes.raw(1)) {
        assertThat(gone.call("SUBSCRIBE", "gone")).isEqualTo("[subscribe, gone, :1]");
      }
      Await.value("no channels", () -> publisher.call("PUBSUB", "CHANNELS", "gone"), "[]"::equals);
      assertThat(publisher.call("PUBLISH", "gone", "x")).isEqualTo(":0");
    }
  }
}
