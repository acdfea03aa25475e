package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications that get memdi from the local repository are built and run as their authors would.
 */
@Tag("long")
class MavenProjectIT {
  private static final String VERSION = System.getProperty("memdi.version");

  @TempDir private Path folder;

  /** Removes the repository here, because JUnit would warn of its links to outside the folder. */
  @AfterEach
  void removeRepository() throws Exception {
    TestCommand.run(folder, List.of("rm", "-r", "repository"));
  }

  @Test
  void plainProjectKeepsItsCacheAndItsLoggingAndNeedsNoLibraryOfTheServer() throws Exception {
    TestCertificates.in(folder.resolve("certs"));
    String tls =
        "-Dmemdi.tls.cert-file=../certs/node.crt -Dmemdi.tls.key-file=../certs/node.key"
            + " -Dmemdi.tls.ca-file=../certs/ca.crt";
    maven(
        "plain",
        "compile",
        "org.codehaus.mojo:exec-maven-plugin:3.6.4:exec",
        "-Dexec.executable=" + MemdiProcess.JAVA,
        "-Dexec.args=" + tls + " -cp %classpath example.Counter",
        "-Dexec.outputFile=" + folder.resolve("said"));

    assertThat(folder.resolve("said"))
        .content()
        .contains("counted to 2", "test kit: 3", "BoringSSL can't be loaded")
        .contains("cache: CaffeineCachingProvider", "log: JDK14LoggerFactory", "/pekko-actor_")
        .doesNotContain(
            "/logback-",
            "/picocli-",
            "/jline-",
            "/netty-tcnative",
            "/spring-",
            "/rocksdbjni",
            "/grpc-");
  }

  @Test
  void runsInSpringBootApplication() throws Exception {
    Path project = maven("spring-boot", "package");

    assertThat(
            TestCommand.run(
                project, List.of(MemdiProcess.JAVA.toString(), "-jar", "target/spring-boot-1.jar")))
        .contains("read over HTTP: 1", "counted by two nodes: 2")
        .contains("tea: 1, then 1\n", "tea has changed: 2, then 2\n")
        .contains("all have changed: 4, milk: 5\n", "tea has a time to live: true\n")
        .contains("a node was killed: 4\n", "milk is still there: 5\n")
        .contains("type=jcache gives MemdiCachingProvider", "Provider gives MemdiCachingProvider");
  }

  private Path maven(String project, String... goals) throws Exception {
    Path copy = folder.resolve(project);
    copy(Path.of("multi-jvm-tests/projects", project), copy);
    ProcessBuilder maven = Maven.in(copy, repository(), goals);
    maven.command().add("-Dmemdi.version=" + VERSION);
    TestCommand.run(maven);
    return copy;
  }

  /**
   * The user's own, and in it the memdi that was built, as {@code mvn install} would put it there.
   */
  private Path repository() throws IOException {
    Path repository = Files.createDirectories(folder.resolve("repository"));
    link(Maven.REPOSITORY, repository, "dev");
    Path dev = Files.createDirectories(repository.resolve("dev"));
    link(Maven.REPOSITORY.resolve("dev"), dev, "memdi");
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

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }
}
