package dev.memdi.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The Maven that runs these tests, for builds of other projects. */
final class Maven {
  /** The user's local repository. */
  static final Path REPOSITORY =
      Path.of(
          System.getProperty(
              "test.repository", System.getProperty("user.home") + "/.m2/repository"));

  static final Path HOME = Path.of(System.getProperty("test.maven", "/usr/share/maven"));

  static final String VERSION = System.getProperty("test.version");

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

  /**
   * Makes a repository in that folder: the user's own, and in it the memdi that was built, as
   * {@code mvn install} would put it there.
   */
  static Path repositoryWithMemdi(Path folder) throws IOException {
    Path repository = Files.createDirectories(folder.resolve("repository"));
    link(REPOSITORY, repository, "dev");
    Path dev = Files.createDirectories(repository.resolve("dev"));
    link(REPOSITORY.resolve("dev"), dev, "memdi");
    Path memdi = Files.createDirectories(dev.resolve("memdi/memdi").resolve(VERSION));
    Files.copy(MemdiProcess.JAR, memdi.resolve("memdi-" + VERSION + ".jar"));
    Files.copy(Path.of("pom.xml"), memdi.resolve("memdi-" + VERSION + ".pom"));
    return repository;
  }

  private static void link(Path from, Path to, String except) throws IOException {
    if (Files.isDirectory(from)) {
      try (Stream<Path> all = Files.list(from)) {
        for (Path path : all.filter(path -> !path.endsWith(except)).toList()) {
          Files.createSymbolicLink(to.resolve(path.getFileName().toString()), path);
        }
      }
    }
  }

  static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
    return to;
  }
}
