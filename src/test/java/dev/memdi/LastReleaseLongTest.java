package dev.memdi;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the samples of the last release that {@link EarlierReleasesTest} has no time for. */
@Tag("cluster")
@Tag("long")
class LastReleaseLongTest {
  private static final String RELEASE = "0.3.0";

  @TempDir private Path folder;

  @Test
  void directoriesOfStoppedNodesAreOpened() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      RedisTypeSamples.assertOpensWhole(cluster, RELEASE, "stopped.tar.zst");
    }
  }

  @Test
  void backupIsRestored() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(1, RedisTypeSamples.SETTINGS);
      cluster.restore(RELEASE + "/version-5.backup");

      RedisTypeSamples.assertKeyspacesAreIn(cluster.node(0), RELEASE);
    }
  }

  @Test
  void archiveIsRestored() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.unpack(RELEASE + "/archive.tar.zst");
      cluster.start(1, RedisTypeSamples.SETTINGS);
      cluster.restore(cluster.file("archive").toString(), "--time", "latest");

      RedisTypeSamples.assertKeyspacesAreIn(cluster.node(0), RELEASE);
    }
  }
}
