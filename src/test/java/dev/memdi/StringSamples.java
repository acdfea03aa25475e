package dev.memdi;

import static dev.memdi.SampleCluster.assertHolds;
import static dev.memdi.SampleCluster.await;
import static dev.memdi.SampleCluster.bytesFrom;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;

/** The contents of the samples from before release 0.1.0: strings in two keyspaces on disk. */
final class StringSamples {
  static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          memdi.keyspaces = [
            { name = default }
            { name = later, shards = 1, durability = async, on-majority-loss = continue }
            { name = cache, shards = 1, durability = memory }
          ]
          """);

  private StringSamples() {}

  static void assertKeysAreIn(SampleCluster cluster) {
    assertHoldsOnly(cluster.node(0).keyValues(), keysOfDefault());
    assertHoldsOnly(cluster.node(1).keyspace("later"), keysOfLater());
  }

  private static void assertHoldsOnly(KeyValues store, Map<Bytes, Bytes> expected) {
    assertHolds(store, expected);
    assertThat(await(store.count(Bytes.EMPTY)))
        .as("nothing deleted is back")
        .isEqualTo(expected.size());
  }

  static Map<Bytes, Bytes> keysOfDefault() {
    Map<Bytes, Bytes> keys = new LinkedHashMap<>();
    for (int i = 0; i < 1500; i++) {
      keys.put(
          Bytes.utf8("k%04d".formatted(i)), Bytes.utf8("value " + i + " " + "x".repeat(i % 700)));
    }
    keys.put(Bytes.utf8("schlüssel/ä b%2F?"), Bytes.utf8("Grüße, 世界"));
    keys.put(Bytes.wrap(bytesFrom(1)), Bytes.wrap(bytesFrom(0)));
    keys.put(Bytes.utf8("empty"), Bytes.EMPTY);
    keys.put(Bytes.utf8("counter"), Bytes.utf8("4200"));
    keys.put(Bytes.utf8("expires"), Bytes.utf8("in ten years"));
    return keys;
  }

  static Map<Bytes, Bytes> keysOfLater() {
    Map<Bytes, Bytes> keys = new LinkedHashMap<>();
    for (int i = 0; i < 200; i++) {
      keys.put(Bytes.utf8("l%03d".formatted(i)), Bytes.utf8("later " + i));
    }
    return keys;
  }
}
