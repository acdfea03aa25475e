package dev.memdi;

import static dev.memdi.SampleCluster.assertHolds;
import static dev.memdi.SampleCluster.await;
import static dev.memdi.SampleCluster.bytesFrom;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Quota;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The contents of the samples of release 0.1.0. Four keyspaces have the same strings, hashes and
 * sets: with leaders and without, configured and created. A fifth has a key with two siblings. The
 * cluster also has a quota, a changed setting and a user.
 */
final class CollectionSamples {
  static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          memdi.keyspaces = [
            { name = default }
            { name = presence, mode = leaderless, durability = sync }
            { name = notes, mode = leaderless, durability = sync, merge = siblings }
          ]
          """);

  private static final Key MILK = Key.utf8("milk");

  private CollectionSamples() {}

  /** Starts three nodes on the directories of a sample, and checks all that they had. */
  static void assertOpensWhole(SampleCluster cluster, String sample) throws Exception {
    cluster.unpack(sample);
    String users = cluster.file("users.conf").toString();
    cluster.start(3, SETTINGS.withValue("memdi.access.file", ConfigValueFactory.fromAnyRef(users)));

    assertKeyspacesAreIn(cluster);
    assertThat(siblings(cluster)).containsExactlyInAnyOrder("1 l", "2 l");
    assertThat(await(cluster.node(1).clusterAdministration().settings()))
        .extracting(setting -> setting.key() + " = " + setting.value())
        .containsExactly("memdi.requests.timeout = 20s");
    String url = cluster.serveHttp();
    assertThat(statusOfRead(url, "admin:sample password")).isEqualTo(200);
    assertThat(statusOfRead(url, "admin:another password")).isEqualTo(401);
  }

  /** Checks the keys of the four keyspaces, and the settings of the created ones. */
  static void assertKeyspacesAreIn(SampleCluster cluster) {
    assertKeysAreIn(cluster.node(0).keyValues());
    assertKeysAreIn(cluster.node(1).keyspace("orders"));
    assertKeysAreIn(cluster.node(2).keyspace("presence").with(Consistency.QUORUM));
    assertKeysAreIn(cluster.node(0).keyspace("carts").with(Consistency.QUORUM));

    var orders = cluster.node(0).routers().named("orders").orElseThrow().keyspace();
    assertThat(orders.shards()).isEqualTo(2);
    assertThat(orders.quota()).isEqualTo(new Quota(0, 50_000, 0));
    assertThat(cluster.node(0).routers().named("carts").orElseThrow().leaderless()).isPresent();
  }

  static List<String> siblings(SampleCluster cluster) {
    KeyValues notes = cluster.node(2).keyspace("notes").with(Consistency.QUORUM);
    return await(notes.versions(MILK)).versions().stream().map(it -> it.value().utf8()).toList();
  }

  static void assertKeysAreIn(KeyValues store) {
    Map<Bytes, Bytes> strings = strings();
    Map<Key, Map<Bytes, Bytes>> hashes = hashes();
    Map<Key, Set<Bytes>> sets = sets();

    assertHolds(store, strings);
    hashes.forEach((key, fields) ->
        assertThat(await(store.hashes().getAll(key))).as("%s", key).isEqualTo(fields));
    sets.forEach((key, members) ->
        assertThat(await(store.sets().members(key))).as("%s", key).isEqualTo(members));
    assertThat(await(store.count(Bytes.EMPTY)))
        .as("nothing deleted is back")
        .isEqualTo(strings.size() + hashes.size() + sets.size());
    // The TTL was ten years when the samples were made.
    assertThat(await(store.ttl(Key.utf8("h05"))).orElseThrow()).isGreaterThan(Duration.ofDays(1));
    assertThat(await(store.ttl(Key.utf8("h06")))).isEmpty();
  }

  private static Map<Bytes, Bytes> strings() {
    Map<Bytes, Bytes> strings = new LinkedHashMap<>();
    for (int i = 0; i < 300; i++) {
      strings.put(
          Bytes.utf8("k%03d".formatted(i)), Bytes.utf8("value " + i + " " + "x".repeat(i * 3)));
    }
    strings.put(Bytes.utf8("counter"), Bytes.utf8("4200"));
    return strings;
  }

  private static Map<Key, Map<Bytes, Bytes>> hashes() {
    Map<Key, Map<Bytes, Bytes>> hashes = new LinkedHashMap<>();
    for (int i = 0; i < 30; i++) {
      Map<Bytes, Bytes> fields = new LinkedHashMap<>();
      for (int j = 0; j <= i; j++) {
        fields.put(Bytes.utf8("f" + j), Bytes.utf8(i + "/" + j));
      }
      hashes.put(Key.utf8("h%02d".formatted(i)), fields);
    }
    Map<Bytes, Bytes> large = new LinkedHashMap<>();
    for (int j = 0; j < 3000; j++) {
      large.put(Bytes.utf8("field " + j), Bytes.utf8("v".repeat(j % 90)));
    }
    hashes.put(Key.utf8("large hash"), large);
    Bytes all = Bytes.wrap(bytesFrom(0));
    hashes.put(new Key(all), Map.of(Bytes.EMPTY, Bytes.EMPTY, all, Bytes.wrap(new byte[1])));
    hashes.put(Key.utf8("counts"), Map.of(Bytes.utf8("n"), Bytes.utf8("21")));
    return hashes;
  }

  private static Map<Key, Set<Bytes>> sets() {
    Map<Key, Set<Bytes>> sets = new LinkedHashMap<>();
    for (int i = 0; i < 30; i++) {
      sets.put(Key.utf8("s%02d".formatted(i)), numbered("m", i + 1));
    }
    Set<Bytes> large = numbered("", 3000);
    large.add(Bytes.EMPTY);
    sets.put(Key.utf8("large set"), large);
    return sets;
  }

  private static Set<Bytes> numbered(String prefix, int count) {
    Set<Bytes> members = new HashSet<>();
    for (int j = 0; j < count; j++) {
      members.add(Bytes.utf8(prefix + j));
    }
    return members;
  }

  private static int statusOfRead(String url, String user) throws Exception {
    String basic = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/kv/counter"))
            .header("Authorization", "Basic " + basic)
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request, BodyHandlers.discarding()).statusCode();
    }
  }
}
