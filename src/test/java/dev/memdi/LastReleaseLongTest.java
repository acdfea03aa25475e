package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Keyspace;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the samples of the last release. */
@Tag("cluster")
@Tag("long")
@Tag("ci")
class LastReleaseLongTest {
  private static final String RELEASE = "0.4.0";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"stopped.tar.zst", "killed.tar.zst"})
  void directoriesAreOpened(String sample) throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertOpensWhole(cluster, RELEASE, sample);

      assertThat(keyspace(cluster, "default").shards()).isEqualTo(1);
      assertThat(keyspace(cluster, "default").isCreated()).as("as the upgrade notes say").isTrue();
      assertThat(keyspace(cluster, "cache").shards()).as("after its resharding").isEqualTo(3);
    }
  }

  @Test
  void backupIsRestored() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertRestoresBackup(cluster, RELEASE, "version-6.backup");
    }
  }

  @Test
  void archiveIsRestored() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertRestoresArchive(cluster, RELEASE);
    }
  }

  private static Keyspace keyspace(SampleCluster cluster, String name) {
    return cluster.node(1).routers().named(name).orElseThrow().keyspace();
  }
}
