package dev.memdi.cluster.admission;

/** Whether this node works with another one. */
enum Trust {
  /** It has not answered yet, or one of the two has yet to learn the ID of the cluster. */
  UNDECIDED,
  TRUSTED,
  /** It has another {@code memdi.cluster.name}. */
  OTHER_NAME,
  /** It runs a release that is too old. */
  OLD_RELEASE,
  /** Its directory belongs to another cluster. */
  FOREIGN,
  /** Its directory is an older copy. */
  OLDER,
  /** Another process has the same directory, and keeps running. */
  DUPLICATE,
  /** It is new in a cluster with users: see {@link Strangers}. */
  STRANGER,
  /** It has found out that it has to stop. */
  REFUSED;

  boolean isExcluded() {
    return this != UNDECIDED && this != TRUSTED;
  }
}
