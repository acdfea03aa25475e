package dev.memdi.table;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/** The options of the running JVM. A build may lack a collector, and OpenJ9 knows no option. */
public final class JvmOptions {
  private JvmOptions() {}

  public static boolean isOn(String flag) {
    return value(flag).map(Boolean::parseBoolean).orElse(false);
  }

  static Optional<String> value(String name) {
    try {
      return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
          .map(jvm -> jvm.getVMOption(name).getValue());
    } catch (IllegalArgumentException | UnsupportedOperationException unknown) {
      return Optional.empty();
    }
  }
}
