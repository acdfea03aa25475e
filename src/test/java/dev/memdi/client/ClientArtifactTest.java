package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** What client/pom.xml packs works with Java 21, and without anything of a node. */
@Tag("cluster")
@Tag("long")
@Tag("ci")
class ClientArtifactTest {
  private static final Path SOURCES = Path.of("src/main/java");

  @TempDir private Path classes;

  @Test
  void clientNeedsOnlyTheJdk() throws Exception {
    compile();
    try (ClientCluster cluster = ClientCluster.start(1)) {
      Process program =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  classes.toString(),
                  "client/SmokeTest.java",
                  "memdi://127.0.0.1:" + cluster.ports().getFirst())
              .redirectErrorStream(true)
              .start();
      assertThat(new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .isEqualTo("smoke test passed\n");
    }
  }

  @Test
  void versionIsThatOfTheNode() throws IOException {
    assertThat(first("client/pom.xml", "<version>(.*?)</version>"))
        .isEqualTo(first("pom.xml", "<version>(.*?)</version>"));
  }

  private void compile() throws Exception {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter complaints = new StringWriter();
    String release = first("client/pom.xml", "<maven.compiler.release>(.*?)<");
    StringJoiner provided = new StringJoiner(File.pathSeparator); // none is there to run it
    for (Class<?> type :
        List.of(
            NullMarked.class,
            Cache.class,
            ApplicationContext.class,
            BeanFactory.class,
            Environment.class)) {
      provided.add(jar(type).toString());
    }
    List<String> options =
        List.of(
            "--release",
            release,
            "-proc:none",
            "-implicit:none",
            "-sourcepath",
            classes.toString(),
            "-d",
            classes.toString(),
            "-classpath",
            provided.toString());
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      var sources = files.getJavaFileObjectsFromPaths(sources());
      assertThat(compiler.getTask(complaints, files, null, options, null, sources).call())
          .as("%s", complaints)
          .isTrue();
    }
  }

  private static Path jar(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private static List<Path> sources() throws IOException {
    List<PathMatcher> included =
        all("client/pom.xml", "<include>(.*?)</include>").stream()
            .map(pattern -> FileSystems.getDefault().getPathMatcher("glob:" + pattern))
            .toList();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .filter(file -> included.stream().anyMatch(i -> i.matches(SOURCES.relativize(file))))
          .toList();
    }
  }

  private static String first(String file, String pattern) throws IOException {
    return all(file, pattern).getFirst();
  }

  private static List<String> all(String file, String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(Path.of(file)))
        .results()
        .map((MatchResult result) -> result.group(1))
        .toList();
  }
}
