package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Key;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the samples of earlier releases that {@link EarlierReleasesTest} has no time for. */
@Tag("cluster")
@Tag("long")
@Tag("ci")
class EarlierReleasesLongTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"stopped.tar.zst", "killed.tar.zst"})
  void directoriesOfFormat2AreOpened(String sample) throws IOException {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.unpack(sample);
      cluster.start(3, StringSamples.SETTINGS);

      StringSamples.assertKeysAreIn(cluster);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0/stopped.tar.zst", "0.1.0/killed.tar.zst"})
  void directoriesOfFormat3AreOpened(String sample) throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      CollectionSamples.assertOpensWhole(cluster, sample);
    }
  }

  /** These directories have no cluster ID, and get none until all nodes are there. */
  @Test
  void javaClientWritesWhileANodeIsMissingAfterAnUpgrade() throws IOException {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.unpack("0.1.0/stopped.tar.zst");
      Config resp = ConfigFactory.parseString("memdi.node.resp { enabled = on, port = 0 }");
      cluster.launch(2, 3, resp.withFallback(CollectionSamples.SETTINGS));
      Key counter = Key.utf8("counter");
      SampleCluster.await(cluster.node(0).keyValues().get(counter));

      int port = cluster.node(0).serveResp().orElseThrow().getPort();
      try (MemdiClient client = MemdiClient.connect("memdi://127.0.0.1:" + port)) {
        assertThat(SampleCluster.await(client.keyValues().increment(counter, 1))).isEqualTo(4201);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"0.2.0, stopped", "0.2.0, killed", "0.3.0, stopped", "0.3.0, killed"})
  void directoriesOfFormat4AreOpened(String release, String end) throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertOpensWhole(cluster, release, end + ".tar.zst");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0.4.0, stopped", "0.4.0, killed",
    "0.5.0, stopped", "0.5.0, killed",
    "0.6.0, stopped", "0.6.0, killed"
  })
  void directoriesOfFormat5AreOpened(String release, String end) throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertOpensWhole(cluster, release, end + ".tar.zst");

      assertThat(cluster.keyspace("default").shards()).isEqualTo(1);
      assertThat(cluster.keyspace("default").isCreated()).as("as the upgrade notes say").isTrue();
      assertThat(cluster.keyspace("cache").shards()).as("after its resharding").isEqualTo(3);
    }
  }

  @ParameterizedTest
  @CsvSource({"0.2.0, 5", "0.3.0, 5", "0.4.0, 6", "0.5.0, 6", "0.6.0, 7"})
  void backupIsRestoredWithAllTypesAndScripts(String release, int version) throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertRestoresBackup(cluster, release, "version-" + version + ".backup");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
  void archiveIsRestored(String release) throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertRestoresArchive(cluster, release);
    }
  }

  @Test
  void backupOfVersion4IsRestoredWithItsCreatedKeyspaces() {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(3, CollectionSamples.SETTINGS);
      cluster.restore("0.1.0/version-4.backup");

      CollectionSamples.assertKeyspacesAreIn(cluster);
      assertThat(CollectionSamples.siblings(cluster))
          .as("a backup has the last one")
          .containsExactly("2 l");
    }
  }
}
