package dev.memdi.node.startup;

import java.util.Optional;
import org.apache.pekko.Version;

/** Warns of an untested Pekko version. Even a patch release may change Pekko's internals. */
public final class PekkoVersion {
  static final String TESTED = "1.7.0";

  private PekkoVersion() {}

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
