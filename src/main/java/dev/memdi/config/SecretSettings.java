package dev.memdi.config;

/**
 * The settings by which nodes prove the cluster's secret to each other.
 *
 * @param file {@code memdi.cluster.secret-file}; empty for the default places
 */
public record SecretSettings(Authentication authentication, String file) {
  /** The remedy for a missing or different secret. */
  public static final String GIVE_SECRET =
      "give all nodes the same MEMDI_CLUSTER_SECRET, or a copy of one file cluster-secret"
          + " (memdi.cluster.secret-file)";

  /** The remedy for a cluster that runs without a secret. */
  public static final String SWITCH_OVER =
      GIVE_SECRET + ", and restart them all at once with memdi.cluster.authentication = on";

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
