package dev.memdi.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.KeyspaceLayout;
import dev.memdi.durable.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {
  private static final KeyspaceLayout EIGHT = layout("default:8:sync");
  private static final KeyspaceLayout TWO = layout("default:8:sync,cache:4:memory");

  @TempDir private Path parent;

  private static KeyspaceLayout layout(String text) {
    return KeyspaceLayout.parse(text).orElseThrow();
  }

  private static Optional<String> claim(Path directory, String node, KeyspaceLayout keyspaces)
      throws IOException {
    try (FileDisk disk = FileDisk.open(directory)) {
      return new DataDirectory(disk).claim(node, keyspaces);
    }
  }

  private static void note(Path directory, String node, KeyspaceLayout keyspaces)
      throws IOException {
    try (FileDisk disk = FileDisk.open(directory)) {
      new DataDirectory(disk).note(node, keyspaces);
    }
  }

  private void had(KeyspaceLayout keyspaces) throws IOException {
    claim(parent, "n1", keyspaces);
    note(parent, "n1", keyspaces);
  }

  @Test
  void theFormatRisesWithTheFirstEngineAndStays() throws IOException {
    Path file = parent.resolve("memdi.properties");
    had(layout("default:8:sync"));
    assertThat(file).content().contains("format=2");
    try (FileDisk disk = FileDisk.open(parent)) {
      DataDirectory directory = new DataDirectory(disk);
      directory.noteEngines("n1", engines -> engines.put("a", "rocksdb"));
      directory.noteCreated("n1", "list", false);
      directory.note("n1", layout("default:8:sync,more:1:sync"));

      assertThat(directory.engines()).containsExactly(Map.entry("a", "rocksdb"));
      assertThat(directory.created()).hasValue("list");
    }
    assertThat(file).content().contains("format=4");
  }

  @Test
  void theFormatRisesWithAReshardingAndStays() throws IOException {
    had(layout("default:8:sync"));
    try (FileDisk disk = FileDisk.open(parent)) {
      DataDirectory directory = new DataDirectory(disk);
      directory.noteCreated("n1", "loading", true);
      directory.noteEngines("n1", engines -> engines.put("a", "rocksdb"));
      directory.noteCreated("n1", "cancelled", false);

      assertThat(directory.check("n1", layout("default:8:sync"))).isEmpty();
    }
    assertThat(parent.resolve("memdi.properties")).content().contains("format=5");
  }

  @Test
  void firstNodeOwnsTheDirectory() throws IOException {
    Path directory = parent.resolve("a/b");

    assertThat(claim(directory, "n1", EIGHT)).isEmpty();
    note(directory, "n1", EIGHT);
    assertThat(claim(directory, "n1", EIGHT)).isEmpty();
  }

  @Test
  void anotherNodeIsTurnedAway() throws IOException {
    had(EIGHT);

    assertThat(claim(parent, "n2", EIGHT))
        .hasValue(parent + " holds the data of node 'n1', not of 'n2'");
  }

  @Test
  void keysAreNotLookedForInOtherShards() throws IOException {
    had(EIGHT);

    assertThat(claim(parent, "n1", layout("default:4:sync")))
        .hasValue(
            "keyspace 1 is default:8:sync in " + parent + " and default:4:sync in memdi.keyspaces");
  }

  @Test
  void aKeyspaceMayBeAppended() throws IOException {
    had(EIGHT);

    assertThat(claim(parent, "n1", TWO)).isEmpty();
    note(parent, "n1", TWO);
    assertThat(claim(parent, "n1", TWO)).isEmpty();
  }

  @Test
  void noneIsLeftOut() throws IOException {
    had(TWO);

    assertThat(claim(parent, "n1", EIGHT))
        .hasValue("keyspace cache:4:memory is in " + parent + " and missing in memdi.keyspaces");
  }

  @Test
  void noneChangesItsDurability() throws IOException {
    had(TWO);

    assertThat(claim(parent, "n1", layout("default:8:sync,cache:4:async")))
        .hasValue(
            "keyspace 2 is cache:4:memory in "
                + parent
                + " and cache:4:async in memdi.keyspaces. Set memdi.cluster.durability = memory, or that durability for keyspace cache");
  }

  @Test
  void aListThatTheOthersDidNotShareLeavesNoTrace() throws IOException {
    had(EIGHT);

    assertThat(claim(parent, "n1", layout("default:8:sync,cahce:4:memory"))).isEmpty();
    assertThat(claim(parent, "n1", TWO)).isEmpty();
  }

  @Test
  void directoryOfAnEarlierVersionIsAccepted() throws IOException {
    Files.writeString(parent.resolve("memdi.properties"), "format=1\nnode=n1\nshards=8\n");

    assertThat(claim(parent, "n1", layout("default:4:sync")))
        .hasValue(parent + " holds keys in 8 shards, but keyspace default has 4");
    assertThat(claim(parent, "n1", TWO)).isEmpty();
    note(parent, "n1", TWO);
    assertThat(claim(parent, "n1", EIGHT)).isPresent();
  }

  /** Earlier versions refuse format 3: they would not find the data. */
  @Test
  void keyspacesThatWereCreatedAtRunTimeStayBesideTheOthers() throws IOException {
    had(EIGHT);
    assertThat(Files.readString(parent.resolve("memdi.properties"))).contains("format=2");
    try (FileDisk disk = FileDisk.open(parent)) {
      var directory = new DataDirectory(disk);
      assertThat(directory.created()).isEmpty();
      directory.noteCreated("n1", "a=1\nb=ü\n", false);
    }

    note(parent, "n1", TWO);

    assertThat(Files.readString(parent.resolve("memdi.properties"))).contains("format=3");
    assertThat(claim(parent, "n1", EIGHT)).isPresent();
    assertThat(claim(parent, "n1", TWO)).isEmpty();
    try (FileDisk disk = FileDisk.open(parent)) {
      assertThat(new DataDirectory(disk).created()).hasValue("a=1\nb=ü\n");
    }
  }

  @Test
  void directoryOfALaterVersionIsNotTouched() throws IOException {
    Files.writeString(parent.resolve("memdi.properties"), "format=6\nnode=n1\n");

    assertThat(claim(parent, "n1", EIGHT))
        .hasValue(parent + " has format 6; this version reads formats up to 5");
  }

  /** Some file systems leave zeros in place of content that was never fsynced. */
  @ParameterizedTest
  @ValueSource(strings = {"", "\0\0\0\0\0\0\0\0"})
  void emptyFileAfterAPowerLossHasNoOwner(String left) throws IOException {
    Files.writeString(parent.resolve("memdi.properties"), left);

    assertThat(claim(parent, "n1", EIGHT)).isEmpty();
    assertThat(claim(parent, "n2", EIGHT)).isPresent();
  }
}
