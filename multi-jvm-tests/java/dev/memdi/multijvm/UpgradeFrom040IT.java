package dev.memdi.multijvm;

/** A {@link RollingUpgrade} from release 0.4.0, whose search lacks the later options. */
class UpgradeFrom040IT extends RollingUpgrade {
  UpgradeFrom040IT() {
    super(Release.V0_4_0);
  }
}
