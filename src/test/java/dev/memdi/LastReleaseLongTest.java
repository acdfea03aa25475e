package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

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
  private static final String RELEASE = "0.5.0";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"stopped.tar.zst", "killed.tar.zst"})
  void directoriesAreOpened(String sample) throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertOpensWhole(cluster, RELEASE, sample);

      assertThat(cluster.keyspace("default").shards()).isEqualTo(1);
      assertThat(cluster.keyspace("default").isCreated()).as("as the upgrade notes say").isTrue();
      assertThat(cluster.keyspace("cache").shards()).as("after its resharding").isEqualTo(3);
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
}
