package dev.memdi.command.bloom;

/**
 * The dimensions of one bit array. An item chooses one block, and sets one bit in each of the
 * block's equal slices.
 *
 * <p>Some blocks get more items than the average, and cause most false positives. The classic
 * formula ignores that, so the size comes from the distribution of the blocks' loads. Replicas must
 * compute the same size, so this arithmetic never changes.
 *
 * @param number the position in its filter, from 0
 */
record SubFilter(int number, int blocks, int slices) {
  static final int BLOCK_BYTES = 512;
  private static final int BLOCK_BITS = BLOCK_BYTES * Byte.SIZE;

  /** An array whose expected rate of false positives is within {@code rate} when it is full. */
  static SubFilter sized(int number, long capacity, double rate) {
    double classic = -StrictMath.log(rate) / StrictMath.log(2);
    // Fewer probes than the classic optimum suit the overloaded blocks better.
    int slices = (int) Math.max(1, Math.round(classic / (1 + classic / 300)));
    // A false positive is not counted as an item, so a full array has seen more than its capacity.
    double items = capacity / (1 - rate);
    if (rateOfBlock(items, slices) <= rate) {
      return new SubFilter(number, 1, slices);
    }
    int fits = 1;
    int exceeds = BLOCK_BITS / slices;
    while (exceeds - fits > 1) {
      int load = (fits + exceeds) / 2;
      if (rateOfArray(load, slices) <= rate) {
        fits = load;
      } else {
        exceeds = load;
      }
    }
    return new SubFilter(number, (int) Math.ceil(items / fits), slices);
  }

  private static double rateOfBlock(double items, int slices) {
    int width = BLOCK_BITS / slices;
    return StrictMath.pow(1 - StrictMath.pow(1 - 1.0 / width, items), slices);
  }

  /**
   * Averages over Poisson-distributed loads. Omitting the lightest blocks errs on the safe side.
   */
  private static double rateOfArray(int meanLoad, int slices) {
    int deviation = (int) StrictMath.sqrt(meanLoad) + 1;
    double weight = 1;
    double weights = 0;
    double sum = 0;
    for (int load = Math.max(0, meanLoad - 4 * deviation);
        load <= meanLoad + 6 * deviation + slices;
        load++) {
      sum += weight * rateOfBlock(load, slices);
      weights += weight;
      weight *= meanLoad / (load + 1.0);
    }
    return sum / weights;
  }

  int blockOf(ItemHash item) {
    return item.choose(number, 0, blocks);
  }

  boolean contains(byte[] block, ItemHash item) {
    for (int slice = 0; slice < slices; slice++) {
      int bit = bit(item, slice);
      if ((block[bit / Byte.SIZE] & (1 << (bit % Byte.SIZE))) == 0) {
        return false;
      }
    }
    return true;
  }

  void add(byte[] block, ItemHash item) {
    for (int slice = 0; slice < slices; slice++) {
      int bit = bit(item, slice);
      block[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
    }
  }

  private int bit(ItemHash item, int slice) {
    int width = BLOCK_BITS / slices;
    return slice * width + item.choose(number, slice + 1, width);
  }
}
