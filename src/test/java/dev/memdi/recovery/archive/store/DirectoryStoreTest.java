package dev.memdi.recovery.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends ArchiveStoreContract {
  @TempDir private Path directory;

  @Override
  ArchiveStore open(String target) throws IOException {
    return ArchiveStores.open(directory.resolve(target).toString(), Map.of(), _ -> {});
  }

  @Test
  void readerCreatesNothing() throws IOException {
    ArchiveStore store = open("absent");

    assertThat(store.list("")).isEmpty();
    assertThatThrownBy(() -> store.read("a")).isInstanceOf(ArchiveStore.MissingException.class);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void draftOfAKilledWriterIsHiddenAndThenDeleted() throws IOException {
    Path drafts = Files.createDirectory(directory.resolve(DirectoryStore.DRAFTS));
    Path live = Files.writeString(drafts.resolve("1"), "half");
    Path left = Files.writeString(drafts.resolve("2"), "half");
    Files.setLastModifiedTime(
        left, FileTime.from(Instant.now().minus(DirectoryStore.ABANDONED).minusSeconds(5)));
    ArchiveStore store = open("");

    assertThat(store.list("")).isEmpty();
    store.create("a", Bytes.EMPTY);
    assertThat(drafts.toFile().listFiles()).containsExactly(live.toFile());
  }

  @Test
  void fileInPlaceOfTheDirectoryIsNamed() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "precious");

    assertThatThrownBy(() -> open("file").create("a", Bytes.EMPTY))
        .isInstanceOf(ArchiveStore.DeniedException.class)
        .hasMessageContaining(file + " is not a directory");
    assertThat(file).hasContent("precious");
  }
}
