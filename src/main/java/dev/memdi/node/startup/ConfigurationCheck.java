package dev.memdi.node.startup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.CannotStartException;
import dev.memdi.config.Address;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.Settings;
import dev.memdi.node.engine.NodeEngines;
import dev.memdi.node.storage.DataClaim;
import dev.memdi.node.storage.StorageCheck;
import dev.memdi.node.storage.UnusedInitialShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Makes the checks of a node's start without starting it, for {@code memdi node --check}. It writes
 * and locks nothing, so the node may be running meanwhile.
 */
public final class ConfigurationCheck {
  private final Config config;
  private final Settings settings;
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private ConfigurationCheck(Config config) {
    this.config = config;
    this.settings = Settings.from(config);
  }

  /**
   * Returns the warnings about a configuration with which a node can start.
   *
   * @throws InvalidConfigException lists the wrong settings
   * @throws CannotStartException lists all problems of the files and addresses that they name
   */
  public static List<String> run(Config config, Map<String, String> environment) {
    ConfigurationCheck check = new ConfigurationCheck(config);
    check.warnings.addAll(Settings.warnings(config));
    check.checkSeeds();
    check.collect(check::checkMachine);
    check.collect(() -> NodeEngines.check(check.settings));
    check.collect(() -> check.checkProof(environment));
    check.collect(() -> check.checkUsers(environment));
    if (!check.problems.isEmpty()) {
      throw new CannotStartException(check.problems);
    }
    return check.warnings;
  }

  private void collect(Runnable step) {
    try {
      step.run();
    } catch (InvalidConfigException e) {
      problems.addAll(e.problems());
    } catch (CannotStartException e) {
      problems.addAll(e.problems());
    }
  }

  /** Only warns, because a seed's host name may be registered later. */
  private void checkSeeds() {
    settings.cluster().seeds().stream()
        .filter(seed -> Address.resolve(seed.host()).isEmpty())
        .map("the seed %s cannot be resolved now (memdi.cluster.seeds)"::formatted)
        .forEach(warnings::add);
  }

  private void checkMachine() {
    problems.addAll(PreflightChecks.ofMachine(config, warnings::add));
    DataClaim.check(
        Settings.from(
            UnusedInitialShards.keep(config.withFallback(ConfigFactory.load()).resolve())),
        warnings::add);
    if (settings.node().storage().restored()) {
      warnings.add("memdi.node.restored is on, so an older copy of the data goes unnoticed");
    }
    StorageCheck.preview(
        NodeConfig.withData(config, settings.node().storage()), settings, warnings::add);
  }

  /** Reads the certificates, or the secret. */
  private void checkProof(Map<String, String> environment) {
    new NodeProof(NodeConfig.preview(config, environment), settings)
        .warning()
        .ifPresent(warnings::add);
  }

  private void checkUsers(Map<String, String> environment) {
    InitialAccess.preview(config, settings, environment, warnings::add)
        .map(Settings::from)
        .ifPresent(
            whole -> problems.addAll(PreflightChecks.ofUsers(whole, environment, warnings::add)));
  }
}
