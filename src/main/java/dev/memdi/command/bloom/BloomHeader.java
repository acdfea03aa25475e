package dev.memdi.command.bloom;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The parameters of a filter, its number of items and its sub-filters.
 *
 * <p>The stored form is big-endian: the error rate (8 bytes), the first capacity (8), the expansion
 * (4) and the number of items (8), then each sub-filter's blocks (4) and slices (1).
 */
final class BloomHeader {
  static final double MIN_ERROR_RATE = 1e-20;
  static final long MAX_CAPACITY = 1L << 32; // of each sub-filter
  static final int MAX_EXPANSION = 32_768;
  static final int NON_SCALING = 0;

  /** Bounds the work for an item, since a lookup reads one block of each sub-filter. */
  static final int MAX_SUB_FILTERS = 1024;

  /** The rest of the error rate is a margin for filters that are fuller than expected. */
  private static final double PLANNED_SHARE = 0.75;

  private static final int FIXED_BYTES = 28;
  private static final int SUB_FILTER_BYTES = 5;

  private final double errorRate;
  private final long firstCapacity;
  private final int expansion;
  private final List<SubFilter> subFilters = new ArrayList<>();
  private long items;
  private long capacity;
  private long nextCapacity;

  /** A header without sub-filters. */
  BloomHeader(double errorRate, long firstCapacity, int expansion) {
    this.errorRate = errorRate;
    this.firstCapacity = firstCapacity;
    this.expansion = expansion;
    this.nextCapacity = firstCapacity;
  }

  /** Throws {@link CommandException} for an invalid header, which only a dump can contain. */
  static BloomHeader decode(Bytes stored) {
    require(
        stored.length() > FIXED_BYTES && (stored.length() - FIXED_BYTES) % SUB_FILTER_BYTES == 0);
    ByteBuffer in = ByteBuffer.wrap(stored.array());
    BloomHeader header = new BloomHeader(in.getDouble(), in.getLong(), in.getInt());
    header.items = in.getLong();
    require(header.errorRate >= MIN_ERROR_RATE && header.errorRate < 1);
    require(header.firstCapacity > 0 && header.firstCapacity <= MAX_CAPACITY);
    require(header.expansion >= 0 && header.expansion <= MAX_EXPANSION);
    while (in.hasRemaining()) {
      SubFilter next = new SubFilter(header.subFilters.size(), in.getInt(), in.get());
      require(header.canGrow() && next.blocks() > 0 && next.slices() > 0);
      header.append(next);
    }
    require(header.items >= 0 && header.items <= header.capacity);
    return header;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw CommandException.badData("the header of a Bloom filter is invalid");
    }
  }

  Bytes encode() {
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + SUB_FILTER_BYTES * subFilters.size());
    out.putDouble(errorRate).putLong(firstCapacity).putInt(expansion).putLong(items);
    subFilters.forEach(each -> out.putInt(each.blocks()).put((byte) each.slices()));
    return Bytes.wrap(out.array());
  }

  boolean canGrow() {
    return nextCapacity > 0 && subFilters.size() < MAX_SUB_FILTERS;
  }

  /**
   * Adds a sub-filter. The shares of the error rate are 1/2, 1/6, 1/12 and so on, whose sum stays
   * below 1. Halving them each time would soon need rates that no block can reach.
   */
  SubFilter grow() {
    int number = subFilters.size();
    double rate = errorRate * PLANNED_SHARE / ((number + 1.0) * (number + 2.0));
    append(SubFilter.sized(number, nextCapacity, rate));
    return subFilters.getLast();
  }

  private void append(SubFilter next) {
    subFilters.add(next);
    capacity += nextCapacity;
    nextCapacity = Math.min(MAX_CAPACITY, nextCapacity * expansion);
  }

  void countItem() {
    items++;
  }

  List<SubFilter> subFilters() {
    return subFilters;
  }

  long items() {
    return items;
  }

  long capacity() {
    return capacity;
  }

  int expansion() {
    return expansion;
  }

  /** The size of all bit arrays, including the blocks that are not stored yet. */
  long bytes() {
    return subFilters.stream().mapToLong(SubFilter::blocks).sum() * SubFilter.BLOCK_BYTES;
  }
}
