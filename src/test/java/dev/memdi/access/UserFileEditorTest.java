package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserFileEditorTest {
  private static final int MANY = 8;

  @TempDir private Path directory;

  private Path file() {
    return directory.resolve("users.conf");
  }

  private static String secret() {
    return Secrets.storedGenerated(Secrets.generate());
  }

  private void add(String name) {
    try {
      new UserFileEditor(file()).add(name, List.of("reader"), List.of(), secret());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void usersThatAreAddedAtTheSameTimeAllStay() throws IOException {
    try (var threads = Executors.newFixedThreadPool(MANY)) {
      CompletableFuture.allOf(
              IntStream.range(0, MANY)
                  .mapToObj(i -> CompletableFuture.runAsync(() -> add("user-" + i), threads))
                  .toArray(CompletableFuture[]::new))
          .join();
    }
    assertThat(new UserFileEditor(file()).users()).hasSize(MANY);
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder("users.conf", ".users.conf.lock");
  }

  /** Both have found no file, before one of them makes it. */
  @Test
  void fileThatAnotherNodeHasMadeStays() throws IOException {
    add("admin");
    List<UserFileEditor.Entry> before = new UserFileEditor(file()).users();
    new UserFileEditor(file()).create("root", List.of("admin"), UserFileEditorTest::secret);
    assertThat(new UserFileEditor(file()).users()).isEqualTo(before);
  }

  @Test
  void changeFailsWhileAnotherProcessDoesNotFinish() throws IOException {
    UserFileEditor editor = new UserFileEditor(file(), Duration.ZERO);
    try (UserFileLock _ = UserFileLock.of(file().toAbsolutePath(), Duration.ZERO)) {
      assertThatThrownBy(() -> editor.add("shop", List.of("reader"), List.of(), secret()))
          .isInstanceOf(IOException.class)
          .hasMessage(
              "another process is changing %s and does not finish: try again later"
                  .formatted(file()));
      assertThat(file()).doesNotExist();
    }
    editor.add("shop", List.of("reader"), List.of(), secret());
    assertThat(editor.users()).hasSize(1);
  }

  /** Otherwise only root could change the users from then on. */
  @Test
  void ownerCanChangeTheUsersAfterRootHas() throws IOException {
    assumeTrue(Files.getOwner(directory).getName().equals("root"), "only root can give files away");
    Files.setAttribute(directory, "unix:uid", 4711);
    add("admin"); // makes both files
    assertThat(ownerOf(".users.conf.lock")).isEqualTo(4711);

    Files.setAttribute(file(), "unix:uid", 4712);
    add("shop");
    assertThat(ownerOf("users.conf")).isEqualTo(4712);
    assertThat(ownerOf(".users.conf.lock")).isEqualTo(4712);
  }

  private Object ownerOf(String name) throws IOException {
    return Files.getAttribute(directory.resolve(name), "unix:uid");
  }
}
