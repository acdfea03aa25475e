package dev.memdi.node.startup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.CannotStartException;
import dev.memdi.access.FirstAdmin;
import dev.memdi.access.Secrets;
import dev.memdi.config.DurableFile;
import dev.memdi.config.Settings;
import dev.memdi.durable.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first user of a new node, if {@code memdi.access.create-admin} is on. A node that has
 * served without users gets none, since its clients have no secret. So it needs {@code
 * memdi.access.anonymous} or a password of the cluster to serve other machines.
 */
public final class InitialAccess {
  /** The environment variable with the secret of the first user. */
  static final String SECRET = "MEMDI_ADMIN_SECRET";

  private static final Logger LOG = LoggerFactory.getLogger(InitialAccess.class);
  private static final String FILE = "memdi.access.file";

  private InitialAccess() {}

  /**
   * Returns the configuration to start with. If the node has had users and their file is missing,
   * it still names the file, so that the node refuses to start: without users it would let everyone
   * in.
   *
   * @throws CannotStartException if no client could authenticate with the secret in the environment
   */
  public static Config prepare(Config config, Map<String, String> environment) {
    Settings settings = Settings.from(config);
    Optional<Config> ready = preview(config, settings, environment, LOG::warn);
    Path users = Path.of(settings.access().file());
    if (ready.isEmpty()) {
      create(users, settings, secret(environment));
    }
    if (settings.access().createAdmin() && Files.exists(users)) {
      mark(Path.of(settings.node().storage().data()), settings);
    }
    return ready.orElse(config);
  }

  /** Like {@link #prepare}, but changes nothing. Empty if the first user has to be made. */
  static Optional<Config> preview(
      Config config,
      Settings settings,
      Map<String, String> environment,
      Consumer<String> warnings) {
    if (!settings.access().createAdmin()) {
      if (settings.access().file().isEmpty() && secret(environment).isPresent()) {
        warnings.accept(SECRET + " has no effect without " + FILE + " and create-admin = on");
      }
      return Optional.of(config);
    }
    Path users = Path.of(settings.access().file());
    Path data = Path.of(settings.node().storage().data());
    if (Files.exists(users)) {
      secret(environment).flatMap(secret -> ignored(secret, users)).ifPresent(warnings);
      return Optional.of(config);
    }
    if (!DataDirectory.isClaimed(data)) {
      secret(environment)
          .flatMap(Secrets::flaw)
          .ifPresent(flaw -> {
            throw new CannotStartException(List.of(SECRET + " " + flaw));
          });
      return Optional.empty();
    }
    if (Files.exists(data.resolve(DataDirectory.HAD_USERS))) {
      return Optional.of(config);
    }
    warnings.accept(
        "this node has data from a time without users, so it still has none. Create one with:"
            + " memdi user add admin --role admin --file %s, and restart the node"
                .formatted(users));
    return Optional.of(
        config
            .withValue(FILE, ConfigValueFactory.fromAnyRef(""))
            .withValue("memdi.access.create-admin", ConfigValueFactory.fromAnyRef(false)));
  }

  static Optional<String> secret(Map<String, String> environment) {
    return Optional.ofNullable(environment.get(SECRET)).filter(secret -> !secret.isEmpty());
  }

  /**
   * Warns of a secret that the file lacks. Adding it could bring back one that an operator has
   * removed on purpose.
   */
  private static Optional<String> ignored(String secret, Path users) {
    try {
      return FirstAdmin.hasSecret(users, secret)
          ? Optional.empty()
          : Optional.of(
              ("%1$s is no secret of the user admin in %2$s, and has no effect: only a new node"
                      + " takes it. To add it, run: printenv %1$s | memdi user secret admin"
                      + " --stdin --file %2$s")
                  .formatted(SECRET, users));
    } catch (IOException e) {
      return Optional.empty(); // PreflightChecks names what is wrong with the file
    }
  }

  private static void mark(Path data, Settings settings) {
    if (!settings.storesOnDisk()
        || !settings.cluster().keyspaces().areOnDisk()
        || Files.exists(data.resolve(DataDirectory.HAD_USERS))) {
      return;
    }
    try {
      DurableFile.createPrivateDirectory(data);
      DurableFile.replace(
          data.resolve(DataDirectory.HAD_USERS), "This node does not start without its users.\n");
    } catch (IOException e) {
      LOG.debug("cannot write to {}", data, e); // PreflightChecks says what to do
    }
  }

  private static void create(Path users, Settings settings, Optional<String> given) {
    try {
      Path data = Path.of(settings.node().storage().data()).toAbsolutePath();
      if (users.toAbsolutePath().startsWith(data)) {
        DurableFile.createPrivateDirectory(data); // before it is created as a plain parent
      }
      if (given.isPresent()) {
        FirstAdmin.create(users, given.get());
        LOG.info("created the user {} with the secret in {}", FirstAdmin.NAME, SECRET);
      } else {
        FirstAdmin.create(users);
        LOG.info(
            "created the user {}: its secret is in {}",
            FirstAdmin.NAME,
            FirstAdmin.secretFile(users));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the first user (" + FILE + ")", e);
    }
  }
}
