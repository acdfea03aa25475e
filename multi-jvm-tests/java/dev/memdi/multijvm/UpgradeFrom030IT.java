package dev.memdi.multijvm;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A {@link RollingUpgrade} from release 0.3.0, with its default of eight shards. */
@Tag("long")
class UpgradeFrom030IT {
  private static final Release RELEASE = Release.V0_3_0;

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
