package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Documents;
import dev.memdi.KeyValues;
import dev.memdi.Lists;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.SortedSets;
import dev.memdi.SortedSets.Member;
import dev.memdi.Streams;
import dev.memdi.Wait;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.PlainShard;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lists, sorted sets, streams and commands are the same over the network and in a node. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class TypedViewsTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.wrap(new byte[] {0, -1});
  private static final Bytes C = Bytes.EMPTY;

  private static ClientCluster cluster;
  private static MemdiClient client;

  /** Where a store is; each has keys of its own, in one shard. */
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

    String name(String name) {
      return "{views" + this + "}" + name;
    }

    Key key(String name) {
      return Key.utf8(name(name));
    }
  }

  @BeforeAll
  static void start() {
    cluster = SharedClusters.threeNodes();
    client = cluster.client();
  }

  @AfterAll
  static void stop() {
    client.close();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  private static void isRefused(CompletionStage<Outcome> stage, Class<? extends Refusal> why) {
    assertThat(await(stage))
        .isInstanceOfSatisfying(
            Outcome.Refused.class, refused -> assertThat(refused.refusal()).isInstanceOf(why));
  }

  private static void isRefused(CompletionStage<?> stage, String message) {
    assertThatThrownBy(() -> await(stage))
        .cause()
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @EnumSource
  void batchesAndCommandsUseKeysOfAllShards(Place place) {
    KeyValues store = place.store();
    List<Key> keys = IntStream.range(0, 12).mapToObj(i -> Key.utf8("any" + place + i)).toList();
    List<Operation.Change> sets =
        keys.stream().<Operation.Change>map(key -> Operation.Set.of(key, A)).toList();
    List<Operation.Check> absent = List.of(new Operation.Check(keys.getLast(), Condition.ABSENT));

    List<Result> results = await(store.batch(absent, sets)).results();
    for (int i = 0; i < keys.size(); i++) {
      assertThat(await(store.get(keys.get(i))).orElseThrow().revision())
          .isEqualTo(((Result.Written) results.get(i)).revision());
    }
    assertThat(await(store.execute(new Operation.Batch(absent, sets))))
        .isEqualTo(
            new Outcome.Refused(
                new Refusal.ConditionFailed(
                    keys.getLast(), ((Result.Written) results.getLast()).revision())));

    for (String command : List.of("EXISTS", "DEL")) {
      Stream<String> names = keys.stream().map(key -> key.bytes().utf8());
      String[] arguments = Stream.concat(Stream.of(command), names).toArray(String[]::new);
      assertThat(await(store.call(arguments))).isEqualTo(ReplyValue.integer(keys.size()));
    }
  }

  @ParameterizedTest
  @EnumSource
  void messagesOfCoordinatorsAreRefused(Place place) {
    isRefused(place.store().execute(new Operation.Coordination(A)), Refusal.Invalid.class);
    isRefused(place.store().execute(new Operation.Fetch(A)), Refusal.Invalid.class);
  }

  /** Its steps could name other keys than their commands use. */
  @Test
  void clientMayNotSendStepsToACoordinator() {
    Operation.Steps steps = new Operation.Steps(List.of(), List.of(new Step.Look(Key.utf8("a"))));
    isRefused(
        Place.CLIENT.store().execute(new Operation.Exec(steps, false)), Refusal.Invalid.class);
  }

  @ParameterizedTest
  @EnumSource
  void listKeepsItsOrder(Place place) {
    Lists lists = place.store().lists();
    Key key = place.key("list");
    assertThat(await(lists.addAll(key, List.of()))).isZero();
    assertThat(await(lists.addAll(key, List.of(B, C, B, C)))).isEqualTo(4);
    assertThat(await(lists.addFirst(key, A))).isEqualTo(5);
    assertThat(await(lists.remove(key, B))).isTrue();
    await(lists.set(key, -1, A));
    assertThat(await(lists.range(key, 0, -1))).containsExactly(A, C, B, A);
    assertThat(await(lists.get(key, 2))).contains(B);
    isRefused(lists.set(key, 9, A), "index out of range");

    await(lists.trim(key, 0, 2));
    assertThat(await(lists.pollLast(key))).contains(B);
    assertThat(await(lists.pollFirst(key))).contains(A);
    assertThat(lists.takeLast(key, Duration.ZERO).join()).contains(C);
    assertThat(lists.takeFirst(key, Duration.ZERO).join()).isEmpty();
    assertThat(await(lists.pollFirst(key))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void sortedSetIsInTheOrderOfItsScores(Place place) {
    SortedSets sets = place.store().sortedSets();
    Key key = place.key("zset");
    double lowest = Double.NEGATIVE_INFINITY;
    Wait<Optional<Member>> early = sets.takeLast(key, FOREVER);
    assertThat(await(sets.add(key, A, 1e-7))).isTrue();
    assertThat(early.join()).contains(new Member(A, 1e-7));

    assertThat(await(sets.addAll(key, Map.of(A, 0.1, B, lowest, C, 3e30)))).isEqualTo(3);
    assertThat(await(sets.increment(key, A, 0.2))).isEqualTo(0.1 + 0.2);
    assertThat(await(sets.score(key, B))).contains(lowest);
    assertThat(await(sets.rank(key, C))).contains(2L);
    assertThat(await(sets.range(key, 0, 1))).extracting(Member::name).containsExactly(B, A);
    assertThat(await(sets.rangeByScore(key, 0, Double.POSITIVE_INFINITY, 1)))
        .containsExactly(new Member(A, 0.1 + 0.2));
    isRefused(sets.add(key, A, Double.NaN), "not a valid float");

    assertThat(await(sets.pollLast(key))).contains(new Member(C, 3e30));
    assertThat(await(sets.removeByScore(key, lowest, 0))).isEqualTo(1);
    assertThat(await(sets.remove(key, A))).isTrue();
    assertThat(await(sets.pollFirst(key))).isEmpty();
    assertThat(await(sets.rank(key, C))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void entryIsPendingUntilItIsAcknowledged(Place place) {
    Streams streams = place.store().streams();
    Key key = place.key("stream");
    assertThat(await(streams.createGroup(key, "streams", "$"))).isTrue();
    assertThat(await(streams.createGroup(key, "streams", "$"))).isFalse();
    Streams.Consumer ann = streams.consumer(key, "streams", "ann");
    Streams.Consumer bob = streams.consumer(key, "streams", "bob");
    Wait<List<Streams.Entry>> taken = ann.take(10, FOREVER);
    Wait<List<Streams.Entry>> read = streams.read(key, "0", 10, FOREVER);
    assertThat(bob.take(1, Duration.ofMillis(20)).join()).isEmpty();

    var entry = new Streams.Entry(await(streams.add(key, Map.of(A, B))), Map.of(A, B));
    assertThat(taken.join()).containsExactly(entry);
    assertThat(read.join()).containsExactly(entry);
    assertThat(await(streams.range(key, "-", "+", 5))).containsExactly(entry);
    assertThat(await(ann.pending("0", 5))).containsExactly(entry);
    assertThat(await(bob.claim(Duration.ZERO, "0", 5)))
        .isEqualTo(new Streams.Claimed(List.of(entry), Optional.empty()));
    assertThat(await(streams.remove(key, entry.id()))).isTrue();
    assertThat(await(bob.pending("0", 5))).containsExactly(new Streams.Entry(entry.id(), Map.of()));
    assertThat(await(bob.acknowledge(entry.id()))).isTrue();
    assertThat(await(bob.pending("0", 5))).isEmpty();

    Wait<List<Streams.Entry>> orphan = ann.take(1, FOREVER);
    assertThat(await(streams.deleteGroup(key, "streams"))).isTrue();
    assertThatThrownBy(orphan::join).hasMessageContaining("NOGROUP");
  }

  @ParameterizedTest
  @EnumSource
  void blockedCallClaimsAnEntryThatBecomesIdle(Place place) {
    KeyValues store = place.store();
    String key = place.name("idle");
    await(store.call("XGROUP", "CREATE", key, "g", "0", "MKSTREAM"));
    await(store.call("XADD", key, "1", "f", "v"));
    await(store.call("XREADGROUP", "GROUP", "g", "slow", "STREAMS", key, ">"));

    var claim =
        store.call(
            "XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "CLAIM", "300", "STREAMS", key, ">");
    assertThat(PlainShard.text(await(claim))).contains("[1-0, [f, v], ");
  }

  @ParameterizedTest
  @EnumSource
  void callRunsAnyCommand(Place place) {
    KeyValues store = place.store();
    String key = place.name("call");
    String other = place.name("other");
    var ofBoth = store.call("BLMPOP", "0", "2", other, key, "LEFT");
    assertThat(await(store.call("BLPOP", other, key, "0.02"))).isEqualTo(ReplyValue.NULL_ARRAY);
    assertThat(await(store.call("RPUSH", key, "a", "b", "c", "b")))
        .isEqualTo(ReplyValue.integer(4));
    assertThat(await(ofBoth))
        .isEqualTo(ReplyValue.array(ReplyValue.text(key), ReplyValue.array(ReplyValue.text("a"))));

    assertThat(await(store.call("LCAS", key, "0", "c", "x"))).isEqualTo(ReplyValue.flag(false));
    assertThat(await(store.call("LCAS", key, "1", "c", "x"))).isEqualTo(ReplyValue.flag(true));
    assertThat(await(store.call("LDELIFEQ", key, "3", "b"))).isEqualTo(ReplyValue.flag(false));
    assertThat(await(store.call("LDELIFEQ", other, "0", "b"))).isEqualTo(ReplyValue.flag(false));
    assertThat(await(store.call("LDELIFEQ", key, "-1", "b"))).isEqualTo(ReplyValue.flag(true));
    assertThat(await(store.call("lrange", key, "0", "-1")))
        .isEqualTo(ReplyValue.array(ReplyValue.text("b"), ReplyValue.text("x")));

    isRefused(store.call("GET", key), "holds a list");
    isRefused(store.call("NOTHING", key), "unknown command");
    isRefused(store.call("BLMPOP", "0", "9", key, "LEFT"), "syntax error");
    isRefused(place.store("carts").lists().addLast(Key.utf8(key), A), "can't merge");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aCallWaitsForKeysOfSeveralShards(Place place) {
    KeyValues store = place.store();
    String a = "{a}views" + place;
    String b = "{b}views" + place;
    var moved = store.call("BLMOVE", a, b, "LEFT", "LEFT", "0");
    var popped = store.call("BRPOP", a + "none", b, "0");
    assertThat(await(store.call("BRPOP", a, b, "0.2"))).isEqualTo(ReplyValue.NULL_ARRAY);
    assertThat(await(store.call("RPUSH", a, "job"))).isEqualTo(ReplyValue.integer(1));
    assertThat(await(moved)).isEqualTo(ReplyValue.text("job"));
    assertThat(await(popped))
        .isEqualTo(ReplyValue.array(ReplyValue.text(b), ReplyValue.text("job")));

    var read = store.call("XREAD", "BLOCK", "0", "STREAMS", a, b, "0", "0");
    assertThat(await(store.call("XREAD", "BLOCK", "200", "STREAMS", a, b, "$", "$")))
        .isEqualTo(ReplyValue.NULL_ARRAY);
    await(store.call("XADD", b, "1-1", "f", "v"));
    assertThat(await(read)).isEqualTo(await(store.call("XREAD", "STREAMS", b, "0")));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void cancelledWaitLosesNothing(Place place) {
    Lists lists = place.store().lists();
    Key key = place.key("race");
    List<Bytes> pushed =
        Stream.iterate(0, i -> i < 40, i -> i + 1).map(i -> Bytes.utf8("" + i)).toList();
    List<Bytes> all = new ArrayList<>();
    for (int i = 0; i < pushed.size(); i++) {
      Wait<Optional<Bytes>> wait =
          lists.takeFirst(key, i % 2 == 0 ? FOREVER : Duration.ofMillis(1));
      CompletionStage<Long> push = lists.addLast(key, pushed.get(i));
      if (i % 4 == 0) {
        await(push);
      }
      wait.cancel();
      wait.join().ifPresent(all::add);
      await(push);
      await(lists.pollFirst(key)).ifPresent(all::add);
    }
    assertThat(all).isEqualTo(pushed);

    Thread.currentThread().interrupt();
    assertThat(lists.takeFirst(key, FOREVER).join()).isEmpty();
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void closingTheClientEndsItsWaits() {
    Key key = Place.CLIENT.key("closed");
    Wait<Optional<Bytes>> wait;
    try (MemdiClient own = cluster.client()) {
      wait = own.keyValues().lists().takeFirst(key, FOREVER);
      assertThat(own.keyValues().lists().takeFirst(key, Duration.ofMillis(20)).join()).isEmpty();
    }
    assertThatThrownBy(wait::join).hasMessageContaining("closed");
  }

  @ParameterizedTest
  @EnumSource
  void documentIsReadAndChangedByPath(Place place) {
    Documents documents = place.store().documents();
    Key key = place.key("document");
    List<String> values = List.of("\"ä\\\",]\\\\\"", "{\"a\":[1,\"}\"]}", "[]", "1.10", "null");
    assertThat(await(documents.get(key))).isEmpty();
    assertThat(await(documents.get(key, "$"))).isEmpty();

    await(documents.set(key, "{\"n\": 1, \"list\": " + values + "}"));
    assertThat(await(documents.get(key, "$.list[*]"))).isEqualTo(values);
    assertThat(await(documents.get(key, "$.none"))).isEmpty();
    assertThat(await(documents.set(key, "$.x", "0.5"))).isTrue();
    assertThat(await(documents.set(key, "$.none.x", "1"))).isFalse();
    assertThat(await(documents.setIfAbsent(key, "$.x", "7"))).isFalse();
    assertThat(await(documents.increment(key, "$.*", 2)))
        .map(Object::toString)
        .containsExactly("3", "2.5");
    assertThat(await(documents.append(key, "$.*", "true"))).containsExactly(6L);
    assertThat(await(documents.remove(key, "$.list[:5]"))).isEqualTo(5);
    await(documents.merge(key, "$", "{\"x\":null}"));
    isRefused(documents.set(key, "{"), "JSON");
    assertThatThrownBy(() -> documents.get(key, ".n")).hasMessageContaining("starts with $");
    assertThat(await(documents.get(key))).contains("{\"n\":3,\"list\":[true]}");
  }
}
