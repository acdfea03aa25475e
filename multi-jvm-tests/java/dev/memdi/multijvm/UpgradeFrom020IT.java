package dev.memdi.multijvm;

/** A {@link RollingUpgrade} from release 0.2.0. */
class UpgradeFrom020IT extends RollingUpgrade {
  UpgradeFrom020IT() {
    super(Release.V0_2_0);
  }
}
