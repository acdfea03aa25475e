package dev.memdi.node.startup;

import static dev.memdi.config.SecretSettings.GIVE_SECRET;

import com.typesafe.config.Config;
import dev.memdi.access.Secrets;
import dev.memdi.access.UserFileLock;
import dev.memdi.config.DurableFile;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.SecretSettings.Authentication;
import dev.memdi.config.Settings;
import dev.memdi.node.storage.SecretMark;
import dev.memdi.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at a node's start whether it proves a secret, and which. Only its own settings and files
 * count, so nothing on the network can turn the proof off.
 */
record SecretChoice(Settings settings, Map<String, String> environment) {
  private static final Logger LOG = LoggerFactory.getLogger(SecretChoice.class);
  private static final String NAME = "cluster-secret";
  private static final String AT_RANDOM = "at random: copy it to the other nodes";

  /**
   * Returns the configuration of an actor system that proves the secret; empty if it proves none.
   *
   * @param creates whether to create a missing file, which a mere check does not
   * @throws InvalidConfigException if the node needs a secret, and has none that it can use
   */
  Optional<Config> apply(Config config, boolean creates) {
    Authentication mode = settings.secret().authentication();
    SecretMark.Past past = SecretMark.read(settings);
    if (mode == Authentication.OFF
        || (mode == Authentication.AUTO && past == SecretMark.Past.WITHOUT_SECRET)) {
      return Optional.empty();
    }
    boolean isInVariable = !environment.getOrDefault(ClusterSecret.VARIABLE, "").isEmpty();
    Optional<Path> file = isInVariable ? Optional.empty() : existing();
    if (isInVariable || file.isPresent()) {
      var _ = ClusterSecret.read(file, environment);
      return Optional.of(ClusterSecret.readFrom(file, config));
    }
    if (past == SecretMark.Past.WITH_SECRET) {
      throw refusal(
          "this node has run with a certificate or the cluster's secret, which is missing now (to"
              + " trust the network instead, set memdi.cluster.authentication = off on all nodes)");
    }
    Optional<Path> users = path(settings.access().file());
    if (users.isEmpty() && !settings.secret().file().isEmpty()) {
      throw refusal(settings.secret().file() + ": there is no such file");
    }
    if (users.isEmpty() && mode == Authentication.ON) {
      throw refusal("memdi.cluster.authentication = on needs a secret");
    }
    if (users.filter(it -> Files.exists(it) || settings.access().createAdmin()).isEmpty()) {
      return Optional.empty(); // it has no users, or does not start because they are missing
    }
    Optional<Path> missing = places().stream().filter(SecretChoice::canCreate).findFirst();
    if (missing.isEmpty()) {
      throw refusal("a node with users needs a secret, and can't create one in " + places());
    }
    if (creates) {
      create(missing.get());
    }
    return Optional.of(ClusterSecret.readFrom(missing, config));
  }

  private Optional<Path> existing() {
    Optional<Path> besideData = data().map(data -> data.resolveSibling(NAME));
    return places().stream()
        .filter(Files::exists)
        .findFirst()
        .or(() -> besideData.filter(file -> settings.secret().file().isEmpty() && isOwn(file)));
  }

  /** The data directory serves if the users are in a directory that is read-only. */
  private List<Path> places() {
    Optional<Path> besideUsers = path(settings.access().file()).map(it -> it.resolveSibling(NAME));
    Stream<Path> inData = data().map(data -> data.resolve(NAME)).stream();
    return path(settings.secret().file())
        .map(List::of)
        .orElseGet(() -> Stream.concat(besideUsers.stream(), inData).toList());
  }

  private Optional<Path> data() {
    return path(settings.node().storage().data());
  }

  private static Optional<Path> path(String setting) {
    return setting.isBlank()
        ? Optional.empty()
        : Optional.of(Path.of(setting).toAbsolutePath().normalize());
  }

  /** Beside a data directory, as in {@code /tmp}, another user could have planted a secret. */
  private static boolean isOwn(Path file) {
    Path process = Path.of("/proc/self"); // user.name is "?" for a container's user without a name
    try {
      return Files.exists(process)
          ? Files.getOwner(file).equals(Files.getOwner(process))
          : Files.getOwner(file).getName().equals(System.getProperty("user.name"));
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean canCreate(Path file) {
    Path parent = file.getParent();
    return parent != null && (Files.exists(parent) ? Files.isWritable(parent) : canCreate(parent));
  }

  /** Nodes that share the directory may do this at once, and get the same secret. */
  private void create(Path file) {
    Optional<String> ofAdmin = InitialAccess.secret(environment);
    try {
      DurableFile.createPrivateDirectory(Objects.requireNonNull(file.getParent()));
      try (var _ = UserFileLock.of(file, Duration.ofSeconds(30))) {
        if (!Files.exists(file)) {
          ClusterSecret secret = new ClusterSecret(ofAdmin.orElseGet(Secrets::generate));
          DurableFile.replace(file, secret.derivedText() + "\n");
          String how = ofAdmin.isPresent() ? "from " + InitialAccess.SECRET : AT_RANDOM;
          LOG.info("created the cluster's secret in {}, {}", file, how);
        }
      }
    } catch (IOException e) {
      throw refusal("can't create the cluster's secret in %s (%s)".formatted(file, e));
    }
  }

  private static InvalidConfigException refusal(String why) {
    return new InvalidConfigException(List.of(why + ": " + GIVE_SECRET));
  }
}
