package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstAdminTest {
  @TempDir private Path directory;

  /** As on many network disks. A ZIP file has none either. */
  @Test
  void aDiskWithoutHardLinksWillDo() throws IOException {
    try (FileSystem disk =
        FileSystems.newFileSystem(directory.resolve("disk.zip"), Map.of("create", "true"))) {
      Path users = disk.getPath("/access/users.conf");
      FirstAdmin.create(users);

      String secret = Files.readString(FirstAdmin.secretFile(users)).strip();
      assertThat(Files.readString(users)).contains(Secrets.storedGenerated(secret));
      assertThat(Files.list(users.getParent()))
          .containsExactlyInAnyOrder(
              users, FirstAdmin.secretFile(users), UserFileLock.fileOf(users));
    }
  }

  /** Without hard links, nothing else keeps it from replacing the other node's secret. */
  @Test
  void secretWaitsWhileAnotherNodeMakesTheUsers() throws IOException {
    Path users = directory.resolve("users.conf");
    UserFileEditor editor = new UserFileEditor(users, Duration.ZERO);
    try (UserFileLock _ = UserFileLock.of(users, Duration.ZERO)) {
      assertThatThrownBy(() -> FirstAdmin.create(users, editor)).isInstanceOf(IOException.class);
      assertThat(FirstAdmin.secretFile(users)).doesNotExist();
    }
    FirstAdmin.create(users, editor);
    assertThat(FirstAdmin.secretFile(users)).exists();
  }

  @Test
  void adminHasTheChosenSecretAndNoOther() throws IOException {
    Path users = directory.resolve("users.conf");
    String chosen = Secrets.generate();
    String ofShop = Secrets.generate();
    FirstAdmin.create(users, chosen);
    new UserFileEditor(users).add("shop", List.of("reader"), List.of(), Secrets.stored(ofShop));

    assertThat(FirstAdmin.hasSecret(users, chosen)).isTrue();
    assertThat(FirstAdmin.hasSecret(users, ofShop)).isFalse();
  }

  /** It would open nothing. */
  @Test
  void usersThatAreThereGetNoOtherSecret() throws IOException {
    Path users = directory.resolve("users.conf");
    Files.writeString(users, "users.ada { roles = [reader], secrets = [] }\n");
    FirstAdmin.create(users);
    assertThat(users).hasContent("users.ada { roles = [reader], secrets = [] }");
    assertThat(FirstAdmin.secretFile(users)).doesNotExist();
  }
}
