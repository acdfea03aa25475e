package dev.memdi.api;

/** The policy of a shard if a majority of its voters may have lost acknowledged writes. */
@Internal
public enum OnMajorityLoss {
  /** Elects no leader, and reports that. */
  WAIT,
  /**
   * Continues from the longest remaining log, once every member has reported its own, and reports
   * that.
   */
  CONTINUE
}
