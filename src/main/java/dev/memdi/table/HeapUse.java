package dev.memdi.table;

import dev.memdi.api.Footprint;

/** Estimates the heap that a key takes with its place in the tree, and that of a large array. */
public final class HeapUse {
  /** A reference and four bytes of the key, in a leaf that is about two thirds full. */
  private static final int PLACE = 12;

  private static final int ARRAY_HEADER = 16;
  private static final long REGION = region();

  private HeapUse() {}

  public static long of(StoredValue stored) {
    int key = Cell.keyLength(stored.cell());
    boolean hasDeadline = stored.nextDeadline() != StoredValue.NO_DEADLINE;
    return PLACE + inRegions(Footprint.of(key, stored.length(), hasDeadline), REGION);
  }

  /**
   * The heap for a byte array of that length. With G1, a value of 1 MiB takes 2 MiB in a small
   * heap, and only two of 350 KiB fit into a region.
   */
  public static long ofArray(long length) {
    return ofArray(length, REGION);
  }

  static long ofArray(long length, long region) {
    if (region == 1 || length < region / 8) {
      return length;
    }
    long size = length + ARRAY_HEADER;
    return size < region / 2 ? region / (region / size) : inRegions(size, region);
  }

  /** G1 gives an array of half a region or more whole regions of its own. */
  static long inRegions(long array, long region) {
    return array < region / 2 ? array : Math.ceilDiv(array, region) * region;
  }

  /** The size of G1's regions; 1 for other collectors, which has no effect. */
  private static long region() {
    return JvmOptions.isOn("UseG1GC")
        ? JvmOptions.value("G1HeapRegionSize").map(Long::parseLong).orElse(1L)
        : 1;
  }
}
