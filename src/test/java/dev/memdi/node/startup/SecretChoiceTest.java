package dev.memdi.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.node.storage.SecretMark;
import dev.memdi.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretChoiceTest {
  private static final String SECRET = "mdi_" + "a".repeat(43);

  @TempDir Path directory;
  private final Map<String, Object> given = new HashMap<>();
  private final Map<String, String> environment = new HashMap<>();

  private Settings settings() {
    given.put("memdi.node.data", directory.resolve("data").toString());
    given.put("memdi.cluster.durability", "sync");
    return Settings.from(ConfigFactory.parseMap(given));
  }

  private Optional<Config> choose(boolean creates) {
    return new SecretChoice(settings(), environment).apply(ConfigFactory.empty(), creates);
  }

  /** Returns the place of the secret beside them. */
  private Path withUsers() throws IOException {
    Path users = Files.createDirectory(directory.resolve("access")).resolve("users.conf");
    given.put("memdi.access.file", Files.createFile(users).toString());
    return users.resolveSibling("cluster-secret");
  }

  private void hasRun(boolean withSecret) throws IOException {
    Path data = Files.createDirectories(directory.resolve("data"));
    Files.writeString(data.resolve("memdi.properties"), "format=2\nkeyspaces=default:1:sync\n");
    SecretMark.write(settings(), withSecret);
  }

  @Test
  void nodeWithoutUsersNeedsNoSecret() {
    assertThat(choose(true)).isEmpty();
  }

  @Test
  void newNodeWithUsersCreatesASecretButItsCheckDoesNot() throws IOException {
    Path file = withUsers();
    assertThat(choose(false)).isPresent();
    assertThat(file).doesNotExist();
    assertThat(choose(true)).isPresent();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void checkExpectsASecretOfANodeThatWillCreateItsUsers() {
    given.put("memdi.access.file", directory.resolve("data/access/users.conf").toString());
    given.put("memdi.access.create-admin", true);
    assertThat(choose(false)).isPresent();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void secretOfTheAdminGivesAllNodesOneSecretAndIsNotStored() throws IOException {
    Path file = withUsers();
    environment.put(InitialAccess.SECRET, SECRET);
    assertThat(choose(true)).isPresent();
    assertThat(file).hasContent(new ClusterSecret(SECRET).derivedText());
    assertThat(file).content().doesNotContain(SECRET.substring(4));
  }

  @Test
  void secretBesideTheDirectoryIsFound() throws IOException {
    Files.writeString(directory.resolve("cluster-secret"), SECRET);
    assertThat(choose(true)).isPresent();
  }

  @Test
  void configurationNeverHasTheSecret() {
    environment.put(ClusterSecret.VARIABLE, SECRET);
    assertThat(choose(true).orElseThrow().root().render()).doesNotContain(SECRET);
  }

  @Test
  void directoryThatRanWithoutASecretWaitsForTheSetting() throws IOException {
    withUsers();
    environment.put(ClusterSecret.VARIABLE, SECRET);
    hasRun(false);
    assertThat(choose(true)).isEmpty();
    given.put("memdi.cluster.authentication", "on");
    assertThat(choose(true)).isPresent();
  }

  @Test
  void directoryThatRanWithASecretNeitherFallsBackNorMakesAnother() throws IOException {
    hasRun(true);
    assertThatThrownBy(() -> choose(true)).hasMessageContaining("which is missing now");
    withUsers();
    assertThatThrownBy(() -> choose(true)).hasMessageContaining("which is missing now");
    given.put("memdi.cluster.authentication", "off");
    assertThat(choose(true)).isEmpty();
    hasRun(false);
    given.remove("memdi.cluster.authentication");
    assertThat(choose(true)).isEmpty();
  }

  @Test
  void directoryThatRanWithCertificatesDoesNotOpenWithoutThem() throws IOException {
    hasRun(false);
    Config withTls = ConfigFactory.parseString("pekko.remote.artery.transport = tls-tcp");
    new NodeProof(withTls, settings()).markDirectory();
    assertThatThrownBy(() -> choose(true)).hasMessageContaining("which is missing now");
    environment.put(ClusterSecret.VARIABLE, SECRET);
    assertThat(choose(true)).isPresent();
  }

  @Test
  void secretThatWasAskedForMustBeThere() {
    given.put("memdi.cluster.authentication", "on");
    assertThatThrownBy(() -> choose(true)).hasMessageContaining("needs a secret");
    given.put("memdi.cluster.secret-file", directory.resolve("typo").toString());
    assertThatThrownBy(() -> choose(true)).hasMessageContaining("there is no such file");
  }
}
