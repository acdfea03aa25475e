package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.PubSub;
import dev.memdi.RefusedException;
import dev.memdi.Subscription;
import dev.memdi.Texts;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages and server commands are the same over the network and in a node. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class PubSubAndCallTest {
  private static final String NEED_A_CONNECTION =
      """
      auth client|ack client|caching client|getname client|getredir client|id client|info
      client|keyspace client|no-evict client|no-touch client|read client|reply client|setinfo
      client|setname client|tracking client|trackinginfo discard exec hello memdi|do memdi|hello
      monitor multi psubscribe punsubscribe quit readonly readwrite reset select ssubscribe
      subscribe sunsubscribe unsubscribe unwatch wait waitaof watch\
      """;

  private static ClientCluster cluster;
  private static MemdiClient client;

  enum Place {
    CLIENT,
    NODE;

    KeyValues store(String keyspace) {
      return this == CLIENT
          ? client.keyspace(keyspace)
          : cluster.nodes().node(1).keyspace(keyspace);
    }

    KeyValues store() {
      return store("default");
    }
  }

  @BeforeAll
  static void start() {
    cluster = SharedClusters.threeNodes();
    client = cluster.client(0);
  }

  /** Later tests count the clients, and those of the embedded node would stay for a minute. */
  @AfterAll
  static void stop() {
    client.close();
    try (RawRespClient redis = redis()) {
      assertThat(redis.call("CLIENT", "KILL", "TYPE", "normal")).startsWith(":");
    }
  }

  /** A Redis client at a third node. */
  private static RawRespClient redis() {
    return new RawRespClient(cluster.relays().get(2).target());
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  private static Refusal refusal(CompletionStage<?> stage) {
    Throwable failure = await(stage.thenRun(() -> {}).handle((_, thrown) -> thrown));
    assertThat(failure).cause().isInstanceOf(RefusedException.class);
    return ((RefusedException) failure.getCause()).refusal();
  }

  @ParameterizedTest
  @EnumSource
  void channelsAreThoseOfRedisClientsAtOtherNodes(Place place) throws Exception {
    String channel = "meet" + place;
    try (RawRespClient redis = redis()) {
      try (Heard heard = Heard.on(place.store("carts"), channel)) {
        assertThat(redis.call("PUBLISH", channel, "from Redis")).isEqualTo(":1");
        assertThat(heard.next()).isEqualTo("from Redis");
        heard.subscription().close();
        await(heard.subscription().ended());
      }
      Await.value(
          "no subscriber",
          () -> redis.call("PUBLISH", channel, "late"),
          count -> count.equals(":0"));

      redis.call("SUBSCRIBE", channel);
      assertThat(place.store().texts().publish(channel, "from Java")).isEqualTo(1);
      assertThat(redis.read()).isEqualTo("[message, " + channel + ", from Java]");
    }
  }

  @ParameterizedTest
  @EnumSource
  void patternsGetBinaryMessagesInTheOrderOfTheCalls(Place place) throws Exception {
    PubSub pubSub = place.store().pubSub();
    Bytes pattern = Bytes.utf8("order" + place + "*");
    Bytes channel = Bytes.utf8("order" + place).concat(Bytes.wrap(new byte[] {-1, '\r', '\n'}));
    List<Bytes> bodies =
        IntStream.range(0, 256).mapToObj(size -> Bytes.wrap(new byte[size])).toList();
    BlockingQueue<PubSub.Message> heard = new LinkedBlockingQueue<>();
    List<Bytes> patterns = List.of(Bytes.utf8("other*"), pattern);

    try (var _ = await(pubSub.subscribeToPatterns(patterns, heard::add, () -> {}))) {
      var counts = bodies.stream().map(body -> pubSub.publish(channel, body)).toList();
      for (Bytes body : bodies) {
        assertThat(heard.take()).isEqualTo(new PubSub.Message(channel, body, Optional.of(pattern)));
      }
      assertThat(counts).allSatisfy(count -> assertThat(await(count)).isEqualTo(1));
    }
    assertThatThrownBy(() -> pubSub.subscribe(List.of(), heard::add, () -> {}))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** The listener blocks, which would stop the publisher if it ran on an event loop. */
  @Test
  void slowListenerLosesMessagesAndLearnsOfIt() throws Exception {
    Texts texts = Place.NODE.store().texts();
    CompletableFuture<Void> mayContinue = new CompletableFuture<>();
    BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
    String large = "x".repeat(1_000_000);
    try (var _ =
        texts.subscribe(
            "slow",
            message -> sizes.add(mayContinue.thenApply(_ -> message.length()).join()),
            () -> sizes.add(-1))) {
      for (int i = 0; i < 30; i++) {
        texts.publish("slow", large);
      }
      mayContinue.complete(null);
      int beforeLoss = 0;
      while (sizes.take() > 0) {
        beforeLoss++;
      }
      assertThat(beforeLoss).isBetween(17, 18); // 16 MiB, and perhaps one in the listener

      texts.publish("slow", "end");
      Await.that("the next message", () -> sizes.contains("end".length()));
    }
  }

  @Test
  void listenerThatThrowsEndsItsSubscription() {
    Texts texts = Place.NODE.store().texts();
    Subscription subscription =
        texts.subscribeToPattern(
            "thro?s",
            (channel, message) -> {
              throw new IllegalStateException(channel + ": " + message);
            },
            () -> {});
    texts.publish("throws", "a planted fault");

    assertThatThrownBy(() -> await(subscription.ended()))
        .hasRootCauseMessage("throws: a planted fault");
    Await.that("no subscriber", () -> texts.publish("throws", "again") == 0);
  }

  @Test
  void subscriptionReportsALossWhenItIsActiveAgainAndEndsWithItsClient() throws Exception {
    MemdiClient own = cluster.client(1);
    Heard heard;
    try (own) {
      heard = Heard.on(own.keyValues(), "broken");
      Relay relay = cluster.relays().get(1);
      relay.switchTo(relay.target());

      assertThat(heard.next()).isEqualTo(Heard.LOST);
      client.keyValues().texts().publish("broken", "after");
      assertThat(heard.next()).isEqualTo("after");
    }
    assertThat(refusal(heard.subscription().ended()).message()).contains("the client is closed");
    assertThat(refusal(own.keyValues().call("PING")).message()).contains("the client is closed");
    assertThatThrownBy(() -> Heard.on(own.keyValues(), "broken")).hasMessageContaining("closed");
  }

  @Test
  void userNeedsPermissionsForItsChannels() throws Exception {
    KeyValues node = Place.NODE.store();
    await(node.call("ACL SETUSER ann on nopass &news:* +@pubsub".split(" ")));
    String url = "memdi://ann:any@127.0.0.1:" + cluster.ports().get(1);
    try (MemdiClient ann = Await.success("the user", () -> MemdiClient.connect(url));
        Heard heard = Heard.on(ann.keyValues(), "news:1")) {
      PubSub pubSub = ann.keyValues().pubSub();
      Bytes secret = Bytes.utf8("secret");
      List<Refusal> refusals =
          List.of(
              refusal(pubSub.publish(secret, secret)),
              refusal(pubSub.subscribe(List.of(Bytes.utf8("news:2"), secret), _ -> {}, () -> {})),
              refusal(pubSub.subscribeToPatterns(List.of(Bytes.utf8("*")), _ -> {}, () -> {})),
              refusal(ann.keyValues().call("FLUSHALL")));
      assertThat(refusals).allMatch(why -> ((Refusal.Invalid) why).isDenied());
      ann.keyValues().texts().publish("news:1", "allowed");
      assertThat(heard.next()).isEqualTo("allowed");

      await(node.call("ACL", "DELUSER", "ann"));
      assertThat(refusal(heard.subscription().ended()).message()).contains("access denied");
    }
  }

  /** The arguments are wrong, so that no command changes the shared cluster. */
  @ParameterizedTest
  @EnumSource
  void callKnowsEachCommandOrNamesWhatToUse(Place place) {
    KeyValues store = place.store();
    Map<String, CompletionStage<String>> errors = new TreeMap<>();
    for (Command command : StandardCommands.table().all()) {
      if (StandardCommands.table().subcommands(command).isEmpty()) {
        List<String> arguments =
            new ArrayList<>(List.of(command.name().toUpperCase(Locale.ROOT).split("\\|")));
        arguments.addAll(
            Collections.nCopies(Math.abs(command.arity()) + 2 - arguments.size(), "x"));
        errors.put(
            command.name(),
            store
                .call(arguments.toArray(String[]::new))
                .handle((_, error) -> String.valueOf(error)));
      }
    }

    assertThat(errors).hasSizeGreaterThan(300);
    assertThat(errors.keySet())
        .filteredOn(name -> await(errors.get(name)).matches(".*(unknown command|UnknownOutcome).*"))
        .isEmpty();
    assertThat(errors.keySet())
        .filteredOn(name -> await(errors.get(name)).contains("a connection of its own: use "))
        .containsExactly(NEED_A_CONNECTION.split("\\s"));
  }

  @ParameterizedTest
  @EnumSource
  void serverCommandsRunInTheKeyspaceOfTheirView(Place place) {
    KeyValues store = place.store();
    KeyValues cache = place.store("cache").with(Ack.QUORUM);
    store.texts().set("kept", "1");
    cache.texts().hashes().set("flushed", "field", "1");

    assertThat(await(store.call("PING"))).isEqualTo(new ReplyValue.Simple("PONG"));
    assertThat(await(store.call("PUBLISH", "nobody", "hi"))).isEqualTo(ReplyValue.integer(0));
    assertThat(((ReplyValue.Verbatim) await(store.call("info", "server"))).text().utf8())
        .contains("redis_version:");
    var ofStore = store.call("KEYS", "*");
    var ofCache = cache.call("KEYS", "*");
    assertThat(await(ofStore)).isEqualTo(ReplyValue.array(ReplyValue.text("kept")));
    assertThat(await(ofCache)).isEqualTo(ReplyValue.array(ReplyValue.text("flushed")));
    assertThat(refusal(cache.call("SSCAN", "flushed", "0")))
        .matches(why -> ((Refusal.Invalid) why).isWrongType());

    assertThat(refusal(store.with(Ack.DISK).call("FLUSHDB")).message()).contains("not sync");
    assertThat(await(cache.call("FLUSHDB"))).isEqualTo(ReplyValue.OK);
    assertThat(await(cache.call("DBSIZE"))).isEqualTo(ReplyValue.integer(0));
    assertThat(await(store.call("DBSIZE"))).isEqualTo(ReplyValue.integer(1));

    assertThat(refusal(store.call()).message()).contains("at least its name");
    assertThat(refusal(store.call("GET")).message()).contains("wrong number of arguments");
    assertThat(refusal(store.call("PUBLISH", "large", "x".repeat(2 << 20))).message())
        .contains("memdi.limits");
    assertThat(await(store.call("ECHO", "on"))).isEqualTo(ReplyValue.text("on"));
  }

  @ParameterizedTest
  @EnumSource
  void callFindsADocumentThatWasJustWritten(Place place) {
    KeyValues store = place.store();
    await(store.call("FT.CREATE", "teas", "PREFIX", "1", "tea:", "SCHEMA", "color", "TAG"));
    store.texts().hashes().set("tea:1", "color", "green");

    var found = (ReplyValue.Aggregate) await(store.call("FT.SEARCH", "teas", "@color:{green}"));

    assertThat(found.items())
        .containsSequence(new ReplyValue.Simple("total_results"), ReplyValue.integer(1));
    assertThat(await(store.call("FT.DROPINDEX", "teas", "DD"))).isEqualTo(ReplyValue.OK);
    assertThat(await(store.contains(Key.utf8("tea:1")))).isFalse();
  }

  @Test
  void compareAndSetFailsItsStageWhereTextsReturnFalse() {
    KeyValues store = Place.NODE.store();
    assertThat(refusal(store.compareAndSet(Key.utf8("absent"), Bytes.EMPTY, Bytes.EMPTY)))
        .isInstanceOf(Refusal.ConditionFailed.class);
    assertThat(store.texts().compareAndSet("absent", "", "")).isFalse();
  }
}
