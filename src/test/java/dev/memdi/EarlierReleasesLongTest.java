package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the samples of earlier releases that {@link EarlierReleasesTest} has no time for. */
@Tag("cluster")
@Tag("long")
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

  @Test
  void directoriesOfStoppedNodesOfTheLastReleaseAreOpened() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      CollectionSamples.assertOpensWhole(cluster, "0.1.0/stopped.tar.zst");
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
