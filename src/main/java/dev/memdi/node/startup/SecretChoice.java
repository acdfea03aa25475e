package dev.memdi.node.startup;

import com.typesafe.config.Config;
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
import org.slf4j.LoggerFactory;

/**
 * Decides at a node's start whether it proves a secret, and which. Only its own settings and files
 * count, so nothing on the network can turn the proof off.
 */
record SecretChoice(Settings settings, Map<String, String> environment) {
  private static final String NAME = "cluster-secret";
  private static final String GIVE_SECRET =
      "set " + ClusterSecret.VARIABLE + " or memdi.cluster.secret-file, the same on all nodes";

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
    Optional<Path> file = Optional.empty();
    if (environment.getOrDefault(ClusterSecret.VARIABLE, "").isEmpty()) {
      file = places().filter(Files::exists).findFirst();
      if (file.isEmpty()) {
        return withoutSecret(past)
            .map(missing -> {
              if (creates) {
                create(missing);
              }
              return ClusterSecret.readFrom(Optional.of(missing), config);
            });
      }
    }
    var _ = ClusterSecret.read(file, environment);
    return Optional.of(ClusterSecret.readFrom(file, config));
  }

  /** Returns the file to create; empty if the node may run without a secret. */
  private Optional<Path> withoutSecret(SecretMark.Past past) {
    if (past == SecretMark.Past.WITH_SECRET) {
      throw refusal(
          "this node has run with the cluster's secret, which is missing now: "
              + GIVE_SECRET
              + ". To trust the network instead, set memdi.cluster.authentication = off on all");
    }
    if (path(settings.access().file())
        .filter(users -> Files.exists(users) || settings.access().createAdmin())
        .isPresent()) {
      return Optional.of(
          ownPlaces()
              .filter(SecretChoice::canCreate)
              .findFirst()
              .orElseThrow(() ->
                  refusal(
                      "a node with users needs the cluster's secret, and this one can't create %s: %s"
                          .formatted(ownPlaces().findFirst().orElseThrow(), GIVE_SECRET))));
    }
    if (!settings.access().file().isEmpty()) {
      return Optional.empty(); // it does not start without its users
    }
    if (!settings.secret().file().isEmpty()) {
      throw refusal(
          "memdi.cluster.secret-file = %s: there is no such file; copy it from another node"
              .formatted(settings.secret().file()));
    }
    if (settings.secret().authentication() == Authentication.ON) {
      throw refusal("memdi.cluster.authentication = on needs a secret: " + GIVE_SECRET);
    }
    return Optional.empty();
  }

  private Stream<Path> places() {
    return settings.secret().file().isEmpty()
        ? Stream.concat(
            ownPlaces(),
            data().map(data -> data.resolveSibling(NAME)).filter(SecretChoice::isOwn).stream())
        : ownPlaces();
  }

  /** The data directory serves if the users are in a directory that is read-only. */
  private Stream<Path> ownPlaces() {
    return path(settings.secret().file())
        .map(Stream::of)
        .orElseGet(() ->
            Stream.concat(
                path(settings.access().file()).map(users -> users.resolveSibling(NAME)).stream(),
                data().map(data -> data.resolve(NAME)).stream()));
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
    try {
      return Files.getOwner(file).getName().equals(processUser());
    } catch (IOException e) {
      return false;
    }
  }

  /** A user without a name, as in a container, owns files by its number, and Java calls it "?". */
  private static String processUser() throws IOException {
    Path process = Path.of("/proc/self");
    return Files.exists(process)
        ? Files.getOwner(process).getName()
        : System.getProperty("user.name");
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
          ClusterSecret secret = ofAdmin.map(ClusterSecret::new).orElseGet(ClusterSecret::random);
          DurableFile.replace(file, secret.derivedText() + "\n");
          LoggerFactory.getLogger(SecretChoice.class)
              .info(
                  "created the cluster's secret in {}, {}",
                  file,
                  ofAdmin.isPresent()
                      ? "from " + InitialAccess.SECRET
                      : "at random: copy it to the other nodes");
        }
      }
    } catch (IOException e) {
      throw refusal(
          "can't create the cluster's secret in %s (%s): %s".formatted(file, e, GIVE_SECRET));
    }
  }

  private static InvalidConfigException refusal(String why) {
    return new InvalidConfigException(List.of(why));
  }
}
