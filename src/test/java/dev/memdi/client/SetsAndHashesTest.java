package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Hashes;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.Sets;
import dev.memdi.TextHashes;
import dev.memdi.TextSets;
import dev.memdi.Texts;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sets and hashes are the same with and without leaders, over the network and in a node. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class SetsAndHashesTest {

  private static ClientCluster cluster;
  private static MemdiClient client;

  /** Where a store is; each has keys of its own. */
  enum Place {
    CLIENT,
    NODE,
    CLIENT_LEADERLESS,
    NODE_LEADERLESS;

    KeyValues store() {
      return switch (this) {
        case CLIENT -> client.keyValues();
        case NODE -> cluster.nodes().keyValues(1);
        case CLIENT_LEADERLESS -> client.keyspace("carts");
        case NODE_LEADERLESS -> cluster.nodes().node(1).keyspace("carts");
      };
    }

    Key key(String name) {
      return Key.utf8(this + name);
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

  private static List<Bytes> bytes(String... texts) {
    return List.of(texts).stream().map(Bytes::utf8).toList();
  }

  @ParameterizedTest
  @EnumSource
  void setHasEachMemberOnce(Place place) {
    Sets sets = place.store().sets();
    Key key = place.key("set");
    Bytes tea = Bytes.utf8("tea");
    assertThat(await(sets.add(key, tea))).isTrue();
    assertThat(await(sets.add(key, tea))).isFalse();
    assertThat(await(sets.addAll(key, bytes("milk", "tea", "bread")))).isEqualTo(2);
    assertThat(await(sets.addAll(key, List.of()))).isZero();
    assertThat(await(sets.members(key))).containsExactlyElementsOf(bytes("bread", "milk", "tea"));
    assertThat(await(sets.contains(key, tea))).isTrue();
    assertThat(await(sets.size(key))).isEqualTo(3);

    assertThat(await(sets.remove(key, tea))).isTrue();
    assertThat(await(sets.remove(key, tea))).isFalse();
    assertThat(await(sets.contains(key, tea))).isFalse();
    assertThat(await(sets.removeAll(key, bytes("milk", "tea", "bread")))).isEqualTo(2);
    assertThat(await(sets.members(key))).isEmpty();
    assertThat(await(sets.size(key))).isZero();
    assertThat(await(place.store().contains(key))).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void hashHasAValueForEachField(Place place) {
    Hashes hashes = place.store().hashes();
    Key key = place.key("hash");
    Bytes name = Bytes.utf8("name");
    Bytes visits = Bytes.utf8("visits");
    assertThat(await(hashes.set(key, name, Bytes.utf8("Ada")))).isTrue();
    assertThat(await(hashes.set(key, name, Bytes.utf8("Bob")))).isFalse();
    assertThat(await(hashes.setAll(key, Map.of(name, Bytes.utf8("Eve"), visits, Bytes.utf8("1")))))
        .isOne();
    assertThat(await(hashes.increment(key, visits, 2))).isEqualTo(3);
    assertThat(await(hashes.increment(key, Bytes.utf8("a"), -1))).isEqualTo(-1);
    assertThat(await(hashes.get(key, name))).contains(Bytes.utf8("Eve"));
    assertThat(await(hashes.get(key, Bytes.utf8("none")))).isEmpty();
    assertThat(await(hashes.getMany(key, bytes("visits", "none", "visits"))))
        .containsExactly(
            Optional.of(Bytes.utf8("3")), Optional.empty(), Optional.of(Bytes.utf8("3")));
    assertThat(await(hashes.getAll(key)).toString()).isEqualTo("{a=-1, name=Eve, visits=3}");
    assertThat(await(hashes.size(key))).isEqualTo(3);

    assertThat(await(hashes.remove(key, name))).isTrue();
    assertThat(await(hashes.remove(key, name))).isFalse();
    assertThat(await(hashes.removeAll(key, bytes("a", "name", "visits")))).isEqualTo(2);
    assertThat(await(hashes.getAll(key))).isEmpty();
    assertThat(await(hashes.size(key))).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void keysExpireWithAllElements(Place place) throws Exception {
    KeyValues store = place.store();
    Duration hour = Duration.ofHours(1);
    Key set = place.key("mortal set");
    assertThat(await(store.sets().addAll(set, bytes("a", "b"), hour))).isEqualTo(2);
    assertThat(await(store.ttl(set)).orElseThrow()).isBetween(hour.minusMinutes(1), hour);
    assertThat(await(store.sets().add(set, Bytes.utf8("c")))).isTrue();
    assertThat(await(store.ttl(set))).as("other changes keep it").isPresent();
    assertThat(await(store.persist(set))).isTrue();
    assertThat(await(store.persist(set))).isFalse();
    assertThat(await(store.ttl(set))).isEmpty();
    assertThat(await(store.expire(set, hour))).isTrue();
    assertThat(await(store.ttl(set))).isPresent();
    assertThat(await(store.expire(place.key("none"), hour))).isFalse();

    Key hash = place.key("mortal hash");
    Bytes field = Bytes.utf8("f");
    assertThat(await(store.hashes().set(hash, field, field, hour))).isTrue();
    assertThat(await(store.ttl(hash))).isPresent();
    assertThat(await(store.hashes().setAll(hash, Map.of(field, field), Duration.ofMillis(1))))
        .isZero();
    Await.that("the hash expires", () -> !await(store.contains(hash)));
    assertThat(await(store.hashes().getAll(hash))).isEmpty();

    Key value = place.key("immortal value");
    await(store.set(value, field));
    assertThat(refusal(store.sets().add(value, field, hour))).isInstanceOf(Refusal.Invalid.class);
    assertThat(refusal(store.sets().addAll(value, List.of(), hour)))
        .isInstanceOf(Refusal.Invalid.class);
    assertThat(await(store.ttl(value))).as("of a value, which no set method changes").isEmpty();

    Texts texts = store.texts();
    assertThat(texts.sets().add(place + "text set", "a", hour)).isTrue();
    assertThat(texts.hashes().set(place + "text hash", "a", "b", hour)).isTrue();
    assertThat(texts.ttl(place + "text set")).isPresent();
    assertThat(texts.persist(place + "text set")).isTrue();
    assertThat(texts.expire(place + "text set", hour)).isTrue();
    assertThat(texts.ttl(place + "text hash")).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void endlessDurationIsRefusedAndTheStoreContinues(Place place) {
    KeyValues store = place.store();
    Key key = place.key("endless");
    Duration forever = ChronoUnit.FOREVER.getDuration();
    assertThatThrownBy(() -> store.expire(key, forever)).isInstanceOf(ArithmeticException.class);
    assertThatThrownBy(() -> store.within(forever)).isInstanceOf(ArithmeticException.class);
    await(store.set(key, Bytes.EMPTY));
    assertThat(await(store.ttl(key))).isEmpty();
  }

  private static Refusal refusal(CompletionStage<?> stage) {
    try {
      await(stage);
      throw new AssertionError("it was done");
    } catch (CompletionException e) {
      assertThat(e).hasCauseInstanceOf(RefusedException.class);
      return ((RefusedException) e.getCause()).refusal();
    }
  }

  @ParameterizedTest
  @EnumSource
  void keyOfAnotherTypeIsRefused(Place place) {
    KeyValues store = place.store();
    Key value = place.key("value");
    Key hash = place.key("a hash");
    Bytes field = Bytes.utf8("field");
    await(store.set(value, Bytes.EMPTY));
    await(store.hashes().set(hash, field, Bytes.utf8("text")));
    assertThat(
            List.of(
                store.sets().add(hash, field),
                store.sets().removeAll(hash, List.of(field)),
                store.sets().members(hash),
                store.hashes().increment(value, field, 1),
                store.hashes().get(value, field),
                store.get(hash)))
        .allSatisfy(stage ->
            assertThat(refusal(stage))
                .isInstanceOfSatisfying(
                    Refusal.Invalid.class, why -> assertThat(why.isWrongType()).isTrue()));
    assertThat(refusal(store.hashes().increment(hash, field, 1)))
        .isInstanceOf(Refusal.NotAnInteger.class);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void viewsKeepTheOptionsOfTheirStore(Place place) {
    Key key = place.key("options");
    assertThat(refusal(place.store().with(Ack.DISK).sets().add(key, Bytes.EMPTY)))
        .isInstanceOf(Refusal.AckUnavailable.class);
    Consistency other =
        place.name().endsWith("LEADERLESS") ? Consistency.LINEARIZABLE : Consistency.QUORUM;
    assertThat(refusal(place.store().with(other).sets().size(key)))
        .isInstanceOf(Refusal.Invalid.class);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void largeCollectionsAreReadInPages(Place place) {
    KeyValues store = place.store();
    Key key = place.key("large");
    Bytes value = Bytes.wrap(new byte[1024 * 1024]);
    for (int i = 0; i < 5; i++) {
      await(store.hashes().set(key, Bytes.utf8("f" + i), value));
    }
    assertThat(refusal(store.hashes().getAll(key))).isInstanceOf(Refusal.TooLarge.class);

    List<Bytes> found = new ArrayList<>();
    Optional<Bytes> after = Optional.empty();
    Result.Elements page;
    do {
      page = await(store.hashes().scan(key, after, 2));
      assertThat(page.elements()).hasSizeBetween(1, 2);
      page.elements().stream().map(Element::name).forEach(found::add);
      after = Optional.of(found.getLast());
    } while (page.more());
    assertThat(found).containsExactlyElementsOf(bytes("f0", "f1", "f2", "f3", "f4"));

    Map<String, Integer> texts = new LinkedHashMap<>();
    store
        .texts()
        .hashes()
        .forEach(key.toString(), (field, text) -> texts.put(field, text.length()));
    assertThat(texts).hasSize(5).containsEntry("f4", value.length());
    await(store.delete(key));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void pagesReachEveryName(Place place) {
    Key key = place.key("odd");
    List<Bytes> names = bytes("", "\0", "\0\0", "\0a", "a");
    await(place.store().sets().addAll(key, names));
    List<Bytes> found = new ArrayList<>();
    Result.Elements page;
    do {
      Optional<Bytes> after = found.isEmpty() ? Optional.empty() : Optional.of(found.getLast());
      page = await(place.store().sets().scan(key, after, 1));
      page.elements().stream().map(Element::name).forEach(found::add);
    } while (page.more());
    assertThat(found).isEqualTo(names);
  }

  /** For an embedded node, only the memory is a limit. */
  @Test
  void clientsMayAddWhatMayBeAValue() {
    Hashes hashes = client.keyValues().hashes();
    Key key = Key.utf8("too large");
    Bytes large = Bytes.wrap(new byte[1024 * 1024 + 1]);
    assertThat(
            List.of(
                hashes.set(key, Bytes.EMPTY, large),
                hashes.set(key, large, Bytes.EMPTY),
                hashes.increment(key, large, 1)))
        .allSatisfy(write -> assertThat(refusal(write)).isInstanceOf(Refusal.TooLarge.class));
    assertThat(await(hashes.size(key))).isZero();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void textsHaveThemToo(Place place) {
    Texts texts = place.store().texts();
    TextSets sets = texts.sets();
    TextHashes hashes = texts.hashes();
    String set = place + "texts";
    List<String> many = IntStream.range(1000, 3500).mapToObj(Integer::toString).toList();
    assertThat(sets.addAll(set, many)).isEqualTo(many.size());
    List<String> seen = new ArrayList<>();
    sets.forEach(set, seen::add);
    assertThat(seen).isEqualTo(many);
    assertThat(sets.members(set)).containsExactlyElementsOf(many);
    assertThat(sets.removeAll(set, many)).isEqualTo(many.size());
    assertThat(sets.add(set, "Grüße")).isTrue();
    assertThat(sets.contains(set, "Grüße")).isTrue();
    assertThat(sets.size(set)).isOne();
    assertThat(sets.remove(set, "Grüße")).isTrue();
    sets.forEach(set, member -> assertThat(member).as("a member of nothing").isNull());

    String hash = place + "text fields";
    assertThat(hashes.set(hash, "a", "b")).isTrue();
    assertThat(hashes.setAll(hash, Map.of("a", "c", "n", "1"))).isOne();
    assertThat(hashes.increment(hash, "n", 1)).isEqualTo(2);
    assertThat(hashes.get(hash, "a")).contains("c");
    assertThat(hashes.getMany(hash, List.of("n", "none")))
        .containsExactly(Optional.of("2"), Optional.empty());
    assertThat(hashes.getAll(hash)).isEqualTo(Map.of("a", "c", "n", "2"));
    assertThat(hashes.size(hash)).isEqualTo(2);
    assertThatThrownBy(() -> hashes.increment(hash, "a", 1)).isInstanceOf(RefusedException.class);
    assertThat(hashes.remove(hash, "a")).isTrue();
    assertThat(hashes.removeAll(hash, List.of("a", "n"))).isOne();
  }
}
