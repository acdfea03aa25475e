package dev.memdi.api.codec;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.memdi.api.Internal;
import java.lang.management.ManagementFactory;

/**
 * The heap that a large array takes in this JVM. G1 divides the heap into regions, and gives whole
 * ones to an array of half a region or more. So a value of 1 MiB takes 2 MiB in a small heap.
 */
@Internal
public final class HeapSize {
  private static final int HEADER = 16;
  private static final long REGION = regionBytes();

  private HeapSize() {}

  /** It is the length itself for a small array, and with other collectors than G1. */
  public static long ofArray(long length) {
    return ofArray(length, REGION);
  }

  static long ofArray(long length, long region) {
    if (region == 0 || length < region / 8) {
      return length;
    }
    long size = length + HEADER;
    return size > region / 2 ? Math.ceilDiv(size, region) * region : region / (region / size);
  }

  private static long regionBytes() {
    try {
      var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      return Long.parseLong(jvm.getVMOption("G1HeapRegionSize").getValue());
    } catch (IllegalArgumentException | LinkageError notHotSpot) {
      return 0;
    }
  }
}
