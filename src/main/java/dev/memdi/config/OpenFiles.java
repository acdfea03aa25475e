package dev.memdi.config;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * The limit of open files of this process, which includes connections. Some are reserved: without a
 * free file descriptor, a node can neither write its log nor connect to other nodes.
 */
public final class OpenFiles {
  /** The open files of this process. */
  public static final OpenFiles OF_PROCESS = ofProcess();

  private static final long MIN_RESERVE = 64;
  private static final long MAX_RESERVE = 1024;

  private final long max;
  private final LongSupplier open;
  private long countNextAfter; // this many more clients

  /**
   * Creates a limit.
   *
   * @param max the maximum number of open files
   * @param open counts the open files, which is slow if there are many
   */
  OpenFiles(long max, LongSupplier open) {
    this.max = max;
    this.open = open;
  }

  private static OpenFiles ofProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? new OpenFiles(unix.getMaxFileDescriptorCount(), unix::getOpenFileDescriptorCount)
        : new OpenFiles(Long.MAX_VALUE, () -> 0);
  }

  /** Whether there is a file descriptor to spare for a client that has just connected. */
  public synchronized boolean haveCapacityForClient() {
    if (countNextAfter > 0) {
      countNextAfter--;
      return true;
    }
    long reserve = Math.clamp(max / 8, MIN_RESERVE, MAX_RESERVE);
    long left = max - reserve - open.getAsLong();
    countNextAfter = Math.max(0, left / 2);
    return left >= 0;
  }
}
