package dev.memdi.node.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The share of time in which a Linux machine was busy, except with work of low priority. The JVM's
 * own figure misses the time that a hypervisor steals, and within a container that of the other
 * containers.
 */
public final class HostLoad {
  private final Path procStat;
  private long lastBusy;
  private long lastTotal;

  public HostLoad(Path procStat) {
    this.procStat = procStat;
  }

  /** From 0 to 1, since the last call; negative if it is unknown. */
  public double sample() {
    try (Stream<String> lines = Files.lines(procStat)) {
      // cpu user nice system idle iowait irq softirq steal
      long[] ticks =
          Stream.of(lines.findFirst().orElse("").split(" +", -1))
              .skip(1)
              .limit(8)
              .mapToLong(Long::parseLong)
              .toArray();
      long total = LongStream.of(ticks).sum();
      long busy = ticks.length < 8 ? total : total - ticks[1] - ticks[3] - ticks[4];
      double load = total > lastTotal ? (double) (busy - lastBusy) / (total - lastTotal) : -1;
      lastBusy = busy;
      lastTotal = total;
      return load;
    } catch (IOException e) {
      return -1;
    }
  }
}
