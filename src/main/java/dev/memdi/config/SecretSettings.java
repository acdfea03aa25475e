package dev.memdi.config;

/**
 * The settings by which nodes prove the cluster's secret to each other.
 *
 * @param file {@code memdi.cluster.secret-file}; empty for the default places
 */
public record SecretSettings(Authentication authentication, String file) {
  /** Whether a node proves a secret. */
  public enum Authentication {
    /** If it has one, unless its data directory has run in a cluster without. */
    AUTO,
    ON,
    OFF
  }

  static SecretSettings read(ConfigReader reader) {
    return new SecretSettings(
        reader.choice("memdi.cluster.authentication", Authentication.class),
        reader.text("memdi.cluster.secret-file"));
  }
}
