package dev.memdi.multijvm;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A {@link RollingUpgrade} from release 0.2.0. */
@Tag("long")
class UpgradeFrom020IT {
  private static final Release RELEASE = Release.V0_2_0;

  @RegisterExtension static final RealCluster CLUSTER = RollingUpgrade.clusterOf(RELEASE);

  @BeforeAll
  static void buildRelease() throws Exception {
    RELEASE.build();
  }

  @Test
  void upgradeLosesNoWriteAndFailsNoClientOfTheRelease() throws Exception {
    new RollingUpgrade(RELEASE, CLUSTER).run();
  }
}
