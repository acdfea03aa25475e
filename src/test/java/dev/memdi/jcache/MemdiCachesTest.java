package dev.memdi.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testkit.MemdiTestKit;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryListener;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What memdi adds to the specification, with the nodes of a test kit. */
@Tag("cluster")
@SharesClusters
class MemdiCachesTest {
  private static MemdiTestKit cluster;

  @BeforeAll
  static void start() {
    cluster = SharedClusters.threeNodes().nodes();
  }

  private static <K, V> Cache<K, V> cache(int node, String name, Class<K> keys, Class<V> values) {
    return caches(node, Map.of())
        .createCache(name, new MutableConfiguration<K, V>().setTypes(keys, values));
  }

  private static MemdiCaches caches(int node, Map<String, String> settings) {
    Properties properties = new Properties();
    properties.putAll(settings);
    return MemdiCachingProvider.over(cluster.keyValues(node), properties);
  }

  @Test
  void errorsShowNoSecretThatHasASlash() {
    URI uri = URI.create("memdi://shop:top/secret@127.0.0.1:1");
    MemdiCaches caches = new MemdiCachingProvider().getCacheManager(uri, null);
    caches.close();

    assertThatThrownBy(caches::getCacheNames)
        .hasMessage("the caches at memdi://127.0.0.1:1 are closed");
  }

  @Test
  void errorForAMalformedUriShowsNoSecret() {
    System.setProperty(MemdiCachingProvider.URI_PROPERTY, "memdi://shop:hidden^@127.0.0.1:1");
    try {
      assertThatThrownBy(new MemdiCachingProvider()::getDefaultURI)
          .hasMessageContaining("Percent-encode")
          .hasMessageNotContaining("hidden")
          .hasNoCause();
    } finally {
      System.clearProperty(MemdiCachingProvider.URI_PROPERTY);
    }
  }

  @Test
  void noChangeIsLostWhenTwoServersProcessAnEntryAtOnce() {
    List<CompletableFuture<Void>> servers = new ArrayList<>();
    for (int node : List.of(0, 1, 0, 1)) {
      Cache<String, Long> counters = cache(node, "counters", String.class, Long.class);
      servers.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 25; i++) {
              counters.invoke(
                  "visits",
                  (entry, arguments) -> {
                    entry.setValue(entry.exists() ? entry.getValue() + 1 : 1);
                    return null;
                  });
            }
          }));
    }
    servers.forEach(CompletableFuture::join);

    assertThat(cache(0, "counters", String.class, Long.class).get("visits")).isEqualTo(100);
  }

  @Test
  @Tag("long")
  void unknownKeyspaceLeavesNoConnectionBehind() {
    Properties properties = new Properties();
    properties.put(MemdiCaches.KEYSPACE, "none");
    try (RespNode node = RespNode.start(1);
        RawRespClient observer = node.raw(0)) {
      URI uri = URI.create("memdi://127.0.0.1:" + node.port(0));
      try (var caches = new MemdiCaches(new MemdiCachingProvider(), uri, null, properties, null)) {
        for (int attempt = 0; attempt < 2; attempt++) {
          assertThatThrownBy(caches::connect).hasMessageContaining("no keyspace 'none'");
        }
      }

      Await.that("one client", () -> observer.call("INFO").contains("connected_clients:1\r"));
    }
  }

  @Test
  void textIsStoredAsText() {
    cache(0, "a/b", String.class, String.class).put("tea", "grün");

    assertThat(cluster.keyValues(1).texts().get("jcache/a%2Fb/tea")).contains("grün");
  }

  @Test
  @Tag("long")
  void destroyedCacheIsEmptyAndOthersAreNot() {
    Cache<Integer, String> small = cache(0, "small", Integer.class, String.class);
    Cache<Integer, String> large = cache(0, "smaller", Integer.class, String.class);
    for (int i = 0; i < 250; i++) {
      small.put(i, "x");
    }
    large.put(1, "y");
    assertThat(small).hasSize(250);

    small.getCacheManager().destroyCache("small");

    assertThat(cache(1, "small", Integer.class, String.class)).isEmpty();
    assertThat(large).hasSize(1);
  }

  @Test
  void unknownClassIsRefusedWhenItIsWrittenAndWhenItIsRead() throws IOException {
    Cache<String, Object> cache = cache(0, "any", String.class, Object.class);
    assertThatThrownBy(() -> cache.put("file", new File("x")))
        .isInstanceOf(CacheException.class)
        .hasMessage("this cache does not know java.io.File: name it in " + MemdiCaches.CLASSES);

    KeyValues store = cluster.keyValues(0);
    store.set(Key.utf8("jcache/any/file"), serialized(new File("x"))).toCompletableFuture().join();
    assertThatThrownBy(() -> cache.get("file"))
        .isInstanceOf(CacheException.class)
        .hasMessageContaining("REJECTED");

    Cache<String, Object> knowing =
        caches(0, Map.of(MemdiCaches.CLASSES, "java.io.File"))
            .createCache(
                "any",
                new MutableConfiguration<String, Object>().setTypes(String.class, Object.class));
    assertThat(knowing.get("file")).isEqualTo(new File("x"));
  }

  private record Route(String from, String to) implements Serializable {}

  private static final Route ONE_OBJECT = new Route("Rome", "Rome");
  private static final Route TWO_OBJECTS = new Route("Rome", new StringBuilder("Rome").toString());

  @Test
  void equalKeysFindEachOther() {
    Cache<Route, Integer> fares = cache(0, "fares", Route.class, Integer.class);

    fares.put(TWO_OBJECTS, 1);
    assertThat(fares.getAndPut(ONE_OBJECT, 2)).isEqualTo(1);
    assertThat(fares).hasSize(1);
    assertThat(fares.remove(TWO_OBJECTS)).isTrue();
    assertThat(fares.get(ONE_OBJECT)).isNull();
  }

  @Test
  void entriesOfTheEarlierReleaseAreReadAndChangedWhereTheyAre() throws IOException {
    KeyValues store = cluster.keyValues(0);
    List<Object> keys = List.of(TWO_OBJECTS, List.of("a"), Set.of("a", "b"));
    for (Object key : keys) {
      Key plain = new Key(Bytes.utf8("jcache/old/").concat(serialized(key)));
      store.set(plain, Bytes.utf8("old"), Duration.ofHours(1)).toCompletableFuture().join();
    }
    Cache<Object, String> cache =
        caches(0, Map.of(MemdiCaches.CLASSES, Route.class.getName()))
            .createCache("old", new MutableConfiguration<>());
    assertThat(cache.getAll(Set.copyOf(keys))).hasSize(3);
    assertThat(cache.get(TWO_OBJECTS)).isEqualTo("old");
    assertThat(cache.containsKey(TWO_OBJECTS)).isTrue();
    assertThat(cache.putIfAbsent(TWO_OBJECTS, "other")).isFalse();

    assertThat(cache.replace(TWO_OBJECTS, "old", "new")).isTrue();
    Key former = new Key(Bytes.utf8("jcache/old/").concat(serialized(TWO_OBJECTS)));
    assertThat(store.get(former).toCompletableFuture().join().map(found -> found.value()))
        .contains(Bytes.utf8("new"));
    var stored = store.scan(Bytes.utf8("jcache/old/"), Optional.empty(), 9).toCompletableFuture();
    assertThat(stored.join().entries())
        .hasSize(3)
        .allMatch(entry -> store.ttl(entry.key()).toCompletableFuture().join().isPresent());

    cache.put(ONE_OBJECT, "newest");
    assertThat(cache.remove(TWO_OBJECTS, "newest")).isTrue();
    assertThat(cache.get(TWO_OBJECTS)).as("the hidden entry").isNull();

    assertThat(cache.remove(List.of("a"))).isTrue();
    cache.removeAll();
    assertThat(cache).isEmpty();
  }

  private static Bytes serialized(Object object) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream output = new ObjectOutputStream(bytes)) {
      output.writeObject(object);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  /** Numbers as text. */
  public static final class Decimal implements CacheSerializer {
    @Override
    public byte[] serialize(Object object) {
      return object.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Object deserialize(byte[] bytes) {
      return Integer.valueOf(new String(bytes, StandardCharsets.UTF_8));
    }
  }

  @Test
  void applicationCanReplaceTheSerializer() {
    Cache<Integer, Integer> squares =
        caches(0, Map.of(MemdiCaches.SERIALIZER, Decimal.class.getName()))
            .createCache(
                "squares",
                new MutableConfiguration<Integer, Integer>()
                    .setTypes(Integer.class, Integer.class));
    squares.put(12, 144);

    assertThat(squares.get(12)).isEqualTo(144);
    assertThat(cluster.keyValues(0).texts().get("jcache/squares/12")).contains("144");
  }

  @Test
  void listenerOfExpiryAloneIsRefused() {
    Cache<String, String> cache = cache(0, "expiring", String.class, String.class);
    CacheEntryExpiredListener<String, String> listener = events -> {};
    var configuration =
        new MutableCacheEntryListenerConfiguration<String, String>(
            () -> (CacheEntryListener<String, String>) listener, null, false, true);

    assertThatThrownBy(() -> cache.registerCacheEntryListener(configuration))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("KeyValues.watch");
  }
}
