package dev.memdi.cli.local;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command line for another JVM with the same options as this one. */
final class ThisJvm {
  /** Options that two JVMs cannot share: a debugger's port, and the names of output files. */
  private static final List<String> OWN =
      List.of("-agentlib:jdwp", "-Xrunjdwp", "-XX:AOTCacheOutput", "-XX:AOTMode", "-Xlog:gc");

  private ThisJvm() {}

  /** Returns a command that runs {@code mainClass}. The caller appends the arguments. */
  static List<String> running(Class<?> mainClass) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(shared(ManagementFactory.getRuntimeMXBean().getInputArguments()));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(mainClass.getName());
    return command;
  }

  static List<String> shared(List<String> options) {
    return options.stream().filter(o -> OWN.stream().noneMatch(o::startsWith)).toList();
  }
}
