package dev.memdi.edge.resp.command.server;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The figures of this process and its machine for {@code INFO}, from {@code /proc} on Linux. */
public final class ProcessFigures {
  public record Cpu(long userMillis, long systemMillis) {}

  private ProcessFigures() {}

  /**
   * Never contains "Windows": Redisson would then assume other sizes for Lua's {@code struct},
   * which are the same on all machines here.
   */
  static String os(String name) {
    return String.join(
        " ",
        name.replace("Windows", "Win"),
        System.getProperty("os.version"),
        System.getProperty("os.arch"));
  }

  /**
   * Only Linux tells the two times apart, in hundredths of a second. Elsewhere all is user time.
   */
  public static Cpu cpu() {
    Optional<String> stat = read("/proc/self/stat");
    if (stat.isEmpty()) {
      return new Cpu(
          ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis(), 0);
    }
    String[] fields = stat.get().substring(stat.get().lastIndexOf(')') + 2).split(" ", -1);
    return new Cpu(10 * Long.parseLong(fields[11]), 10 * Long.parseLong(fields[12]));
  }

  static void cpu(Map<String, Object> lines) {
    Cpu used = cpu();
    lines.put("used_cpu_sys", InfoSections.format("%.6f", used.systemMillis / 1e3));
    lines.put("used_cpu_user", InfoSections.format("%.6f", used.userMillis / 1e3));
  }

  /** Outside Linux, this is only the size of the heap. */
  static long residentBytes() {
    return bytes("/proc/self/status", "VmRSS:").orElseGet(Runtime.getRuntime()::totalMemory);
  }

  /** JMX comes second, since loading it would block the thread's other clients. */
  static long machineBytes() {
    return bytes("/proc/meminfo", "MemTotal:")
        .orElseGet(() ->
            ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean machine
                ? machine.getTotalMemorySize()
                : 0L);
  }

  private static Optional<Long> bytes(String file, String name) {
    return read(file).stream()
        .flatMap(String::lines)
        .filter(line -> line.startsWith(name))
        .findFirst()
        .map(line -> 1024 * Long.parseLong(line.replaceAll("[^0-9]", "")));
  }

  private static Optional<String> read(String file) {
    try {
      return Optional.of(Files.readString(Path.of(file), StandardCharsets.ISO_8859_1));
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }
}
