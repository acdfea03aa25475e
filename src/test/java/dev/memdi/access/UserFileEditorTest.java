package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** Single lines can be edited in the first layout, but not in the others. */
  @ParameterizedTest
  @ValueSource(strings = {"%s\n", "%s", "{ %s }"})
  void removedUserTakesItsSecretAndItsGrantsAlong(String layout) throws IOException {
    Files.writeString(file(), layout.formatted("users.ada { roles = [admin] }"));
    UserFileEditor editor = new UserFileEditor(file());
    String secret = secret();
    editor.add("shop", List.of(), List.of(Grant.parse("read default/a:")), secret);
    editor.add("till", List.of(), List.of(Grant.parse("write default/b:")), secret());
    assertThat(account("shop").user().grants().list())
        .containsExactly(Grant.parse("read default/a:"));

    editor.remove("shop");

    assertThat(editor.users())
        .extracting(UserFileEditor.Entry::name)
        .containsExactly("ada", "till");
    assertThat(file()).content().doesNotContain(secret, "default/a:");
    assertThatThrownBy(() -> editor.remove("shop")).hasMessageContaining("there is no user shop");
  }

  @Test
  void userThatIsWrittenTwiceIsRemovedCompletely() throws IOException {
    add("shop");
    Files.writeString(file(), Files.readString(file()) + "users.shop.roles = [admin]\n");

    new UserFileEditor(file()).remove("shop");

    assertThat(new UserFileEditor(file()).users()).isEmpty();
  }

  /** HOCON would merge the two, and so give one the permissions of the other. */
  @Test
  void newUserReplacesNoUserAndNoRole() throws IOException {
    String text = "roles.grants-of-till = [read]\nusers.shop.roles = [grants-of-till]\n";
    Files.writeString(file(), text);
    UserFileEditor editor = new UserFileEditor(file());

    assertThatThrownBy(() -> editor.add("shop", List.of("admin"), List.of(), secret()))
        .hasMessageContaining("there is a user shop");
    assertThatThrownBy(() -> editor.add("till", List.of(), List.of(Grant.parse("write")), secret()))
        .hasMessageContaining("there is a role grants-of-till");
    assertThatThrownBy(() -> editor.addSecret("shpo", secret()))
        .hasMessageContaining("there is no user shpo");
    assertThatThrownBy(() -> editor.keepNewestSecret("shpo"))
        .hasMessageContaining("there is no user shpo");
    assertThat(file()).hasContent(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"users.shop { secrets = [\"%s\"] }", "users.shop.secrets = [\"%s\"]"})
  void rotationLeavesOnlyTheNewestSecret(String layout) throws IOException {
    String old = secret();
    String newest = secret();
    Files.writeString(file(), layout.formatted(old));
    UserFileEditor editor = new UserFileEditor(file());

    editor.addSecret("shop", newest);
    assertThat(account("shop").secrets()).map(StoredSecret::text).containsExactly(old, newest);
    assertThat(editor.keepNewestSecret("shop")).isOne();
    assertThat(account("shop").secrets()).map(StoredSecret::text).containsExactly(newest);
  }

  private UserList.Account account(String name) throws IOException {
    return UserFile.read(Files.readString(file()), "users.conf", "").account(name).orElseThrow();
  }

  /** Otherwise a node of the file's group could no longer read it, and would keep its old users. */
  @Test
  void changeKeepsThePermissionsOfTheFile() throws IOException {
    add("admin");
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r-----"));

    add("shop");

    assertThat(permissionsOf(file())).isEqualTo("rw-r-----");
    assertThat(permissionsOf(UserFileLock.fileOf(file()))).isEqualTo("rw-------");
  }

  private static String permissionsOf(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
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
    Files.setAttribute(file(), "unix:gid", 4713);
    add("shop");
    assertThat(ownerOf("users.conf")).isEqualTo(4712);
    assertThat(Files.getAttribute(file(), "unix:gid")).isEqualTo(4713);
    assertThat(ownerOf(".users.conf.lock")).isEqualTo(4712);
  }

  private Object ownerOf(String name) throws IOException {
    return Files.getAttribute(directory.resolve(name), "unix:uid");
  }
}
