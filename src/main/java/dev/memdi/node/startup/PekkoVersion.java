package dev.memdi.node.startup;

import dev.memdi.CannotStartException;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Version;

/** Judges the version of Pekko. Even a patch release may change the internals that a node uses. */
public final class PekkoVersion {
  static final String TESTED = "1.7.0";

  private PekkoVersion() {}

  /** Throws {@link CannotStartException} for a version with which a node can't run. */
  static void require() {
    require(Version.current());
  }

  static void require(String version) {
    if (version.matches("1\\.[01]\\..*")) {
      throw new CannotStartException(
          List.of(
              ("a memdi node can't run with Pekko %s. Use Pekko %s, or depend on memdi-pekko and name"
                      + " a separate cluster with memdi-adapters.url")
                  .formatted(version, TESTED)));
    }
  }

  public static Optional<String> warning() {
    return warning(Version.current());
  }

  static Optional<String> warning(String version) {
    return version.equals(TESTED)
        ? Optional.empty()
        : Optional.of(
            "Pekko %s is untested: memdi uses Pekko's internal APIs, so membership changes and storage may fail. Use Pekko %s"
                .formatted(version, TESTED));
  }
}
