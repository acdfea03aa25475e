package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.durable.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginPlacesTest implements Note {
  private static final String OTHER_PLUGIN = "";

  @TempDir private Path root;
  private String noted = "";

  @Override
  public String read() {
    return noted;
  }

  @Override
  public void write(String text) {
    noted = text;
  }

  private String refusal(String journal, String snapshots) throws IOException {
    return new PluginPlaces(root.resolve("data"), place(journal), place(snapshots))
        .check(this)
        .orElse("");
  }

  private Optional<Path> place(String name) {
    return name.equals(OTHER_PLUGIN) ? Optional.empty() : Optional.of(root.resolve(name));
  }

  private void file(String directory, String name) throws IOException {
    Files.createFile(Files.createDirectories(root.resolve(directory)).resolve(name));
  }

  @Test
  void nodeDoesNotStartWithHalfOfItsDirectory() throws IOException {
    file("data", "journal-1.seg");
    file("data", "snapshot-a");

    assertThat(refusal(OTHER_PLUGIN, "data")).contains("journal files are in");
    assertThat(refusal("fast", "data")).contains("journal files are in");
    assertThat(refusal("data", OTHER_PLUGIN)).contains("snapshot files are in");
    assertThat(refusal("data", "large")).contains("snapshot files are in");
    assertThat(refusal("data", "data")).isEmpty();
    assertThat(noted).isEmpty();
  }

  @Test
  void snapshotsInADirectoryOfTheirOwnCanMoveButNotGetLost() throws IOException {
    assertThat(refusal("data", "large")).isEmpty();
    file("large", "snapshot-a");

    assertThat(refusal("data", "lrage")).contains(root.resolve("large").toString());
    assertThat(refusal("data", "data")).contains(root.resolve("large").toString());

    file("larger", "snapshot-a");
    assertThat(refusal("data", "larger")).isEmpty();
  }
}
