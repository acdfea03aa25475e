package dev.memdi.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.CannotStartException;
import dev.memdi.access.FirstAdmin;
import dev.memdi.access.Secrets;
import dev.memdi.access.UserFileEditor;
import dev.memdi.config.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitialAccessTest {
  @TempDir private Path directory;

  private Path users() {
    return directory.resolve("access").resolve("users.conf");
  }

  private Config config(String more) {
    return ConfigFactory.parseString(
            """
            memdi.node { name = a, data = "%s" }
            memdi.access { file = "%s", create-admin = on }
            memdi.cluster.durability = sync
            %s
            """
                .formatted(directory, users(), more))
        .withFallback(ConfigFactory.load());
  }

  private static void assertOneAdmin(Path file) throws IOException {
    assertThat(new UserFileEditor(file).users())
        .singleElement()
        .satisfies(user -> assertThat(user.roles()).containsExactly("admin"));
  }

  @Test
  void aNewNodeMakesAnAdminWhoseSecretIsInAFile() throws IOException {
    Config whole = config("");

    assertThat(InitialAccess.prepare(whole, Map.of())).isEqualTo(whole);

    assertOneAdmin(users());
    String secret = Files.readString(FirstAdmin.secretFile(users())).strip();
    assertThat(Files.readString(users())).contains(Secrets.storedGenerated(secret));
  }

  @Test
  @Tag("long")
  void theOperatorMayChooseTheSecret() throws IOException {
    var _ = InitialAccess.prepare(config(""), Map.of("MEMDI_ADMIN_SECRET", "correct horse"));

    assertOneAdmin(users());
    assertThat(FirstAdmin.secretFile(users())).doesNotExist();
    assertThat(Files.readString(users())).doesNotContain("correct").contains("pbkdf2-sha256:");
    assertThat(FirstAdmin.hasSecret(users(), "correct horse")).isTrue();
  }

  @Test
  void usersThatAreThereStay() throws IOException {
    Files.createDirectories(users().getParent());
    Files.writeString(users(), "users.ada { roles = [reader], secrets = [] }\n");

    var _ = InitialAccess.prepare(config(""), Map.of("MEMDI_ADMIN_SECRET", "correct horse"));

    assertThat(users()).hasContent("users.ada { roles = [reader], secrets = [] }");
  }

  @Test
  void changedSecretIsNamedInAWarningAndNotAdded() throws IOException {
    Map<String, String> first = Map.of("MEMDI_ADMIN_SECRET", Secrets.generate());
    String changed = Secrets.generate();
    var _ = InitialAccess.prepare(config(""), first);
    String users = Files.readString(users());
    List<String> warnings = new ArrayList<>();

    InitialAccess.preview(config(""), Settings.from(config("")), first, warnings::add);
    assertThat(warnings).isEmpty();
    InitialAccess.preview(
        config(""),
        Settings.from(config("")),
        Map.of("MEMDI_ADMIN_SECRET", changed),
        warnings::add);
    var _ = InitialAccess.prepare(config(""), Map.of("MEMDI_ADMIN_SECRET", changed));

    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("MEMDI_ADMIN_SECRET is no secret of the user admin in " + users())
        .doesNotContain(changed);
    assertThat(Files.readString(users())).isEqualTo(users);
  }

  @Test
  void aNodeThatHasServedWithoutUsersGetsNoneAndServesOnlyItsOwnMachine() throws IOException {
    Files.writeString(directory.resolve("memdi.properties"), "node=a\nformat=2\n");

    Config whole = InitialAccess.prepare(config(""), Map.of("MEMDI_ADMIN_SECRET", "correct"));

    assertThat(whole.getString("memdi.access.file")).isEmpty();
    assertThat(users()).doesNotExist();
    assertThat(refusals("", whole)).isEmpty();
    for (String host : List.of("node.http.host = 0.0.0.0", "cluster.host = 192.0.2.1")) {
      assertThat(refusals("memdi." + host, whole)).singleElement().asString().contains(host);
    }
    Settings exposed =
        Settings.from(
            ConfigFactory.parseString("memdi.cluster.host = 192.0.2.1").withFallback(whole));
    Map<String, String> secret = Map.of("MEMDI_CLUSTER_SECRET", Secrets.generate());
    Files.delete(directory.resolve("memdi.properties"));
    assertThat(PreflightChecks.ofUsers(exposed, secret, _ -> {})).isEmpty();
  }

  private static List<String> refusals(String line, Config config) {
    return PreflightChecks.ofUsers(
        Settings.from(ConfigFactory.parseString(line).withFallback(config)), Map.of(), _ -> {});
  }

  @Test
  void aNodeThatHadUsersDoesNotContinueWithoutThem() throws IOException {
    var _ = InitialAccess.prepare(config(""), Map.of());
    Files.writeString(directory.resolve("memdi.properties"), "node=a\nformat=2\n");
    Files.delete(users()); // as if its volume was not mounted

    Config whole = InitialAccess.prepare(config(""), Map.of());

    assertThat(whole.getString("memdi.access.file")).isEqualTo(users().toString());
    assertThat(users()).doesNotExist(); // so the node refuses to start
  }

  @Test
  void usersThatWereAddedLaterAreRememberedToo() throws IOException {
    Files.writeString(directory.resolve("memdi.properties"), "node=a\nformat=2\n");
    Files.createDirectories(users().getParent());
    Files.writeString(users(), "users.ada { roles = [reader], secrets = [] }\n");
    var _ = InitialAccess.prepare(config(""), Map.of());
    Files.delete(users());

    Config whole = InitialAccess.prepare(config(""), Map.of());

    assertThat(whole.getString("memdi.access.file")).isEqualTo(users().toString());
  }

  @Test
  void aSecretThatNoClientCouldSendIsRefused() {
    for (String secret :
        List.of(
            Secrets.generate() + "\n", "correct\thorse", "\uFEFFcorrect horse", "x".repeat(1025))) {
      assertThatThrownBy(
              () -> InitialAccess.prepare(config(""), Map.of("MEMDI_ADMIN_SECRET", secret)))
          .isInstanceOf(CannotStartException.class)
          .hasMessageStartingWith("MEMDI_ADMIN_SECRET ")
          .hasMessageNotContaining(secret.strip());
    }
    assertThat(users()).doesNotExist();
  }

  @Test
  void nothingIsMadeUnlessAsked() {
    var _ = InitialAccess.prepare(config("memdi.access.create-admin = off"), Map.of());

    assertThat(users()).doesNotExist();
  }

  @Test
  void secretWithoutAUserFileIsNamedInAWarning() {
    Config config = config("memdi.access { file = \"\", create-admin = off }");
    List<String> warnings = new ArrayList<>();

    InitialAccess.preview(config, Settings.from(config), Map.of(), warnings::add);
    InitialAccess.preview(
        config, Settings.from(config), Map.of("MEMDI_ADMIN_SECRET", "word"), warnings::add);

    assertThat(warnings).singleElement().asString().startsWith("MEMDI_ADMIN_SECRET has no effect");
  }

  @Test
  void nodesThatShareADirectoryFindTheSameSecret() throws Exception {
    Path shared = directory.resolve("shared").resolve("users.conf");
    Thread[] nodes = new Thread[8];
    for (int i = 0; i < nodes.length; i++) {
      nodes[i] =
          Thread.ofPlatform()
              .start(() -> {
                try {
                  FirstAdmin.create(shared);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    }
    for (Thread node : nodes) {
      node.join();
    }

    assertOneAdmin(shared);
    assertThat(Files.readString(shared))
        .contains(Secrets.storedGenerated(Files.readString(FirstAdmin.secretFile(shared)).strip()));
  }

  @Test
  void firstUserDoesNotOpenTheDataDirectoryToOthers() throws IOException {
    directory = directory.resolve("new");

    var _ = InitialAccess.prepare(config(""), Map.of());

    assertThat(Files.getPosixFilePermissions(directory))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }
}
