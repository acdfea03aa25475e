package dev.memdi.multijvm;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The Maven that runs these tests, for builds of other projects. */
final class Maven {
  /** The user's local repository. */
  static final Path REPOSITORY =
      Path.of(
          System.getProperty(
              "memdi.repository", System.getProperty("user.home") + "/.m2/repository"));

  static final Path HOME = Path.of(System.getProperty("memdi.maven", "/usr/share/maven"));

  private static final Path PROGRAM = HOME.resolve("bin/mvn");

  private Maven() {}

  /** Returns a process that runs Maven in the folder {@code project}. */
  static ProcessBuilder in(Path project, Path repository, String... arguments) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(PROGRAM.toString(), "-B", "-ntp", "-Dmaven.repo.local=" + repository));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(project.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("MAVEN_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    return builder;
  }
}
