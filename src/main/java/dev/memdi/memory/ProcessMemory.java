package dev.memdi.memory;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Divides the memory that the heap leaves.
 *
 * @param total the bytes of the container, or else of the machine
 */
public record ProcessMemory(long total, long heap) {
  private static final String NETTY_LIMIT = "io.netty.maxDirectMemory";

  /** Code, classes, stacks and the collector's tables. */
  private static final long OF_JVM = 200L << 20;

  /** The links between nodes, and what Netty's pools hold unused. */
  private static final long BESIDE_CLIENTS = 192L << 20;

  /** What a busy JVM has beside its heap, without the collector's tables and clients' buffers. */
  private static final long OF_BUSY_JVM = 300L << 20;

  private static final long MIN_REPLIES = 64L << 20;
  private static final long MIN_ENGINE = 64L << 20;

  public static ProcessMemory here() {
    return new ProcessMemory(
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean machine
            ? machine.getTotalMemorySize()
            : Long.MAX_VALUE,
        Runtime.getRuntime().maxMemory());
  }

  /**
   * Limits the network's buffers, unless the operator has. Call it before Netty is loaded. The
   * JVM's own option takes no share, and a launcher does not know the heap's size.
   */
  public static void limitNetty() {
    if (System.getProperty(NETTY_LIMIT) == null
        && ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .noneMatch(option -> option.startsWith("-XX:MaxDirectMemorySize"))) {
      System.setProperty(NETTY_LIMIT, Long.toString(here().directBytes()));
    }
  }

  /**
   * The memory that is left, but enough for the clients' budget. The JVM allows the heap's size.
   */
  long directBytes() {
    return Math.min(heap, Math.max(total - heap - OF_JVM, heap / 4 + BESIDE_CLIENTS));
  }

  /**
   * The cap for unsent replies. With many slow clients nearly all of them are in the network's
   * buffers, and messages may take them to 150 %. The collector's tables take a 32nd of the heap.
   */
  long replyBytes() {
    return Math.max(MIN_REPLIES, (total - heap - heap / 32 - OF_BUSY_JVM) / 2);
  }

  /** What an engine gets of the memory that it wants. The system would kill a larger process. */
  public long engineBytes(long wanted) {
    return Math.min(wanted, Math.max(MIN_ENGINE, total - OF_JVM - heap - heap / 8));
  }

  /** Warns if an engine leaves the network's buffers less than an eighth of the heap's size. */
  public Optional<String> warningFor(long engineBytes) {
    long fittingHeap = Math.max(0, total - OF_JVM - engineBytes) / 9 * 8;
    return heap <= fittingHeap
        ? Optional.empty()
        : Optional.of(
            ("the heap (%d MiB) and the storage engine (%d MiB) leave too little of %d MiB, so the"
                    + " engine gets %d MiB. Add memory, lower memdi.engine.memory, or lower"
                    + " the heap (-Xmx) to %d MiB")
                .formatted(
                    heap >> 20,
                    engineBytes >> 20,
                    total >> 20,
                    engineBytes(engineBytes) >> 20,
                    fittingHeap >> 20));
  }
}
