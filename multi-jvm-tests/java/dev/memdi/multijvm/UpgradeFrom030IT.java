package dev.memdi.multijvm;

/** A {@link RollingUpgrade} from release 0.3.0, with its default of eight shards. */
class UpgradeFrom030IT extends RollingUpgrade {
  UpgradeFrom030IT() {
    super(Release.V0_3_0);
  }
}
