package dev.memdi.config;

/** Limits that do not depend on the heap or the cluster. */
public final class FixedLimits {
  private static final long MEMORY = 1 << 30;

  private FixedLimits() {}

  /** Messages may be as large as what a connection may have pending. */
  public static Limits of(int key, int value, int batchOperations, int scan, long pendingBytes) {
    return new Limits(
        key,
        value,
        batchOperations,
        scan,
        pendingBytes,
        MEMORY,
        pendingBytes,
        MEMORY,
        false,
        false);
  }
}
