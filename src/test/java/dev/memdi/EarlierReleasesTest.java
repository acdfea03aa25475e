package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.recovery.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * This build opens what earlier releases stored, and all of it is there. {@link
 * EarlierReleasesLongTest} has the other samples.
 */
@Tag("cluster")
class EarlierReleasesTest {
  @TempDir private Path folder;

  @Test
  void backupOfVersion2IsRead() throws IOException {
    Map<Bytes, Bytes> found = new LinkedHashMap<>();

    BackupReader.read(
        SampleCluster.SAMPLES.resolve("backup"),
        (keyspace, shard, page) -> {
          if (!keyspace.equals("cache")) {
            page.entries().forEach(entry -> found.put(entry.key().bytes(), entry.value()));
          }
        });

    Map<Bytes, Bytes> expected = StringSamples.keysOfDefault();
    expected.putAll(StringSamples.keysOfLater());
    assertThat(found).containsExactlyInAnyOrderEntriesOf(expected);
  }

  @Test
  void backupOfVersion3IsRestored() {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(1, ConfigFactory.empty());
      cluster.restore("0.1.0/version-3.backup");

      CollectionSamples.assertKeysAreIn(cluster.node(0).keyValues());
    }
  }
}
