package dev.memdi.multijvm;

import org.junit.jupiter.api.Tag;

/** A {@link RollingUpgrade} from the last release. */
@Tag("ci")
class RollingUpgradeIT extends RollingUpgrade {
  RollingUpgradeIT() {
    super(Release.V0_5_0);
  }
}
