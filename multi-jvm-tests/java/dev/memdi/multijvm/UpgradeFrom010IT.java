package dev.memdi.multijvm;

/** A {@link RollingUpgrade} from release 0.1.0. */
class UpgradeFrom010IT extends RollingUpgrade {
  UpgradeFrom010IT() {
    super(Release.V0_1_0);
  }
}
