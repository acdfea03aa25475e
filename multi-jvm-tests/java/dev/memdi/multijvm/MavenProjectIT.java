package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MemdiClient;
import dev.memdi.Ports;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Applications that get memdi from the local repository are built and run as their authors would.
 */
@Tag("long")
@Tag("release")
class MavenProjectIT {
  private static final String SHORT_LIVED = "-XX:TieredStopAtLevel=1";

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
        copyOf("plain"),
        "compile",
        "org.codehaus.mojo:exec-maven-plugin:3.6.4:exec",
        "-Dexec.executable=" + MemdiProcess.JAVA,
        "-Dexec.args=%s %s -cp %%classpath example.Counter".formatted(SHORT_LIVED, tls),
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
            "/lucene-",
            "/awssdk/",
            "/grpc-");
  }

  @Test
  void runsInSpringBoot4Application() throws Exception {
    assertCacheWorks(copyOf("spring-boot"));
  }

  @Test
  void runsInSpringBoot3Application() throws Exception {
    Path project = copyOf("spring-boot");
    Path sources = project.resolve("src/main/java/example");
    replace(project.resolve("pom.xml"), "4.2.0", "3.5.16");
    replace(sources.resolve("OnlyCache.java"), "cache.autoconfigure", "autoconfigure.cache");
    Files.delete(sources.resolve("CacheWrites.java"));
    assertCacheWorks(project);
  }

  private static void replace(Path file, String text, String replacement) throws IOException {
    assertThat(file).content().contains(text);
    Files.writeString(file, Files.readString(file).replace(text, replacement));
  }

  private void assertCacheWorks(Path project) throws Exception {
    maven(project, "package");

    String java = MemdiProcess.JAVA.toString();
    assertThat(
            TestCommand.run(
                project, List.of(java, SHORT_LIVED, "-jar", "target/spring-boot-1.jar")))
        .contains("read over HTTP: 1", "counted by two nodes: 2")
        .contains("tea: 1, then 1\n", "tea has changed: 2, then 2\n")
        .contains("all have changed: 4, milk: 5\n", "tea has a time to live: true\n")
        .contains("misses after a put: 0, evicted values: 0\n")
        .contains("a node was killed: 4\n", "milk is still there: 5\n")
        .contains("type=jcache gives MemdiCachingProvider", "Provider gives MemdiCachingProvider");
  }

  @ParameterizedTest
  @CsvSource({"3.5.16, autoconfigure.cache", "4.2.0, cache.autoconfigure"})
  void springBootApplicationThatNamesNoProviderKeepsItsCache(String boot, String cachePackage)
      throws Exception {
    Path project = copyOf("spring-jcache");
    replace(project.resolve("example/Applications.java"), "autoconfigure.cache", cachePackage);
    int port = Ports.free();
    Process node = startNode(port);
    try (MemdiClient client =
        Await.success("the node", () -> MemdiClient.connect("memdi://127.0.0.1:" + port))) {
      Await.success("a leader", () -> client.keyValues().texts().get("any"));
      maven(
          project,
          "org.codehaus.mojo:exec-maven-plugin:3.6.4:exec",
          "-Dboot.version=" + boot,
          "-Dexec.executable=" + MemdiProcess.JAVA,
          "-Dexec.args=%s -cp %%classpath example/Applications.java".formatted(SHORT_LIVED)
              + " memdi://127.0.0.1:%d memdi://127.0.0.1:%d".formatted(port, Ports.free()),
          "-Dexec.outputFile=" + folder.resolve("said"));

      assertThat(folder.resolve("said"))
          .content()
          .containsSubsequence(
              "are in memdi: it has a JCacheManagerCustomizer",
              "[customizer] dev.memdi.",
              "[customizer and library] dev.memdi.",
              "[customizer and provider] com.github.benmanes.caffeine.jcache.",
              "[customizer and type] java.util.",
              "[own manager] org.springframework.cache.support.NoOpCache",
              "are in memdi: it has spring.cache.cache-names",
              "[names] dev.memdi.",
              "[list] dev.memdi.",
              "not in memdi: Spring Boot has found another cache",
              "[names and library] com.github.benmanes.caffeine.cache.",
              "[nothing] java.util.",
              "not in memdi: it creates no cache",
              "[idle customizer] java.util.",
              "not in memdi: memdi stores by value only",
              "[unfit customizer] com.github.benmanes.caffeine.cache.",
              "[missing file] java.util.",
              "[other file] java.util.",
              "[customizer and no node] java.util.",
              "not in memdi: cannot connect",
              "[no node] java.util.",
              "[file] dev.memdi.");
      var entry = client.keyValues().get(Key.utf8("jcache/prices/customizer"));
      assertThat(entry.toCompletableFuture().get().orElseThrow().ttl()).isPresent();
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private Process startNode(int respPort) throws IOException {
    String command =
        "node --stop-with-parent --http 127.0.0.1:0 --cluster 127.0.0.1:%d --resp 127.0.0.1:%d"
                .formatted(Ports.free(), respPort)
            + " --set memdi.cluster.expect=1 --set memdi.cluster.shards=1";
    return MemdiProcess.of(List.of(), List.of(command.split(" ")))
        .redirectOutput(folder.resolve("node.log").toFile())
        .start();
  }

  private Path copyOf(String project) throws IOException {
    return Maven.copy(Path.of("multi-jvm-tests/projects", project), folder.resolve(project));
  }

  private Path maven(Path copy, String... goals) throws Exception {
    ProcessBuilder maven = Maven.in(copy, Maven.repositoryWithMemdi(folder), goals);
    maven.command().add("-Dmemdi.version=" + Maven.VERSION);
    TestCommand.run(maven);
    return copy;
  }
}
