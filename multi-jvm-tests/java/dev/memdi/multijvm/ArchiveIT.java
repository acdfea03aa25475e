package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Ports;
import dev.memdi.documents.MarkdownPages;
import dev.memdi.testing.Await;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The unpacked archive runs for any user: in any folder, without write permission, and with a Java
 * that has no compiler.
 */
@Tag("long")
@Tag("release")
class ArchiveIT {
  private static final String NOBODY = "65534";

  private final int http = Ports.free();
  private final int cluster = Ports.free();
  private final int resp = Ports.free();
  private final int grpc = Ports.free();

  @Test
  void servesAndKeepsDataForAnyUser(@TempDir Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path home = unpack(folder);
    assertThat(List.of("README.md", "docs/running.md", "docs/internals/raft.md"))
        .allMatch(page -> Files.isRegularFile(home.resolve(page)));
    assertThat(MarkdownPages.linksToMissingFiles(home)).as("see archive.xml").isEmpty();
    assertThat(home.resolve("examples/shop/run")).isExecutable();
    assertThat(home.resolve("examples/shop/deploy")).isExecutable();
    try (Stream<Path> protos = Files.list(Path.of("src/main/proto/memdi/v1"))) {
      assertThat(protos)
          .isNotEmpty()
          .allSatisfy(proto -> assertThat(home.resolve(proto)).hasSameBinaryContentAs(proto));
    }
    assertThat(home.resolve("lib"))
        .isDirectoryContaining("glob:**/grpc-netty-*")
        .isDirectoryContaining("glob:**/rocksdbjni-*-linux64.jar")
        .isDirectoryContaining("glob:**/lucene-core-*")
        .isDirectoryContaining("glob:**/lucene-analysis-common-*")
        .isDirectoryContaining("glob:**/s3-*")
        .isDirectoryContaining("glob:**/url-connection-client-*")
        .isDirectoryContaining("glob:**/logback-classic-*")
        .isDirectoryContaining("glob:**/jline-terminal-ffm-*")
        .isDirectoryContaining("glob:**/netty-tcnative-boringssl-static-*");
    assertThat(home.resolve("conf/helm/templates/_helpers.tpl")).isRegularFile();
    assertThat(home.resolve("conf/helm/prometheus-alerts.yml"))
        .hasSameBinaryContentAs(home.resolve("conf/prometheus-alerts.yml"));
    Path java = runtime(folder);
    Path data = Files.createDirectory(folder.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path notOurs = Files.createDirectory(data.resolve("lost+found"));
    Files.setPosixFilePermissions(notOurs, PosixFilePermissions.fromString("---------"));

    Path log = folder.resolve("log");
    Process first = start(home, java, data, log);
    try {
      awaitReady(first, log);
      var put = HttpRequest.newBuilder(greeting()).PUT(BodyPublishers.ofString("kept"));
      assertThat(send(put).statusCode()).isEqualTo(201);
    } finally {
      end(first);
    }
    Process second = start(home, java, data, log);
    try {
      awaitReady(second, log);
      assertThat(send(HttpRequest.newBuilder(greeting())).body()).isEqualTo("kept");
    } finally {
      end(second);
    }
  }

  /** The cache knows the jars by their sizes and times, which the archive has to keep. */
  @Test
  void startCacheFitsTheJavaThatBuiltIt(@TempDir Path folder) throws Exception {
    Path home = unpack(folder);
    assertThat(home.resolve("memdi.aot")).isNotEmptyFile();

    ProcessBuilder memdi = new ProcessBuilder(home.resolve("memdi").toString(), "--version");
    memdi.environment().put("MEMDI_JAVA_HOME", System.getProperty("java.home"));
    memdi.environment().put("MEMDI_JAVA_OPTS", "-XX:AOTMode=on"); // fails if it does not fit
    assertThat(TestCommand.run(memdi)).contains(System.getProperty("test.version"));
  }

  @Test
  void thirdPartyFileHasTheLicenceOfEachJar(@TempDir Path folder) throws Exception {
    Path home = unpack(folder);

    Packages.assertLicensesEachJar(home.resolve("THIRD-PARTY"), home.resolve("lib"));
    String content = Files.readString(home.resolve("THIRD-PARTY"));
    assertThat(content)
        .as("texts from jars")
        .contains("META-INF/LICENSE.txt in slf4j-api-", "META-INF/NOTICE in pekko-actor");
    assertThat(content)
        .as("the NOTICE that Netty's jars lack")
        .contains("This product contains a modified portion of 'Apache Harmony'");
    try (Stream<Path> files = Files.walk(Path.of("src/packaging/licenses"))) {
      for (Path kept : files.filter(file -> file.toString().endsWith(".txt")).toList()) {
        String text = Files.readString(kept).replaceFirst("^Jars: .*\n", "").strip();
        assertThat(content.contains(text)).as("%s applies to a bundled jar", kept).isTrue();
      }
    }
  }

  @Test
  void libraryWithAnUnknownLicenceOrAMissingTextFailsTheBuild(@TempDir Path folder)
      throws Exception {
    String classPath =
        String.join(
            File.pathSeparator,
            library(folder, "complete", "MIT", "META-INF/LICENSE"),
            library(folder, "copyleft", "GNU General Public License, version 2", "COPYING"),
            library(folder, "native", "Apache-2.0", "libnative.so"),
            library(folder, "textless", "MIT", "META-INF/NOTICE"));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String target = folder.toString();
    var build =
        new ProcessBuilder(java, "src/packaging/ThirdParty.java", target, target, classPath);

    assertThatThrownBy(() -> TestCommand.run(build))
        .hasMessageContainingAll(
            "copyleft-1.jar has the unknown licence \"GNU General Public License, version 2\"",
            "native-1.jar has native code",
            "textless-1.jar lacks the text of MIT")
        .hasMessageNotContaining("THIRD-PARTY: complete-1.jar");
    assertThat(folder.resolve("THIRD-PARTY")).doesNotExist();
  }

  /** Puts a jar with one entry into a Maven repository and into lib. Returns the former's path. */
  private static String library(Path folder, String name, String licence, String entry)
      throws IOException {
    Path version = Files.createDirectories(folder.resolve(name, "1"));
    Files.writeString(
        version.resolve(name + "-1.pom"),
        """
        <project>
          <url>https://example.org</url>
          <licenses><license><name>%s</name></license></licenses>
        </project>
        """
            .formatted(licence));
    Path jar = version.resolve(name + "-1.jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry(entry));
    }
    Files.copy(jar, Files.createDirectories(folder.resolve("lib")).resolve(jar.getFileName()));
    return jar.toString();
  }

  /** Unpacks the archive into a read-only folder. */
  private static Path unpack(Path folder) throws Exception {
    Path installed = Files.createDirectory(folder.resolve("installed programs"));
    String archive = Packages.archive().toString();
    TestCommand.run(installed, List.of("tar", "xzf", archive, "--no-same-owner"));
    TestCommand.run(installed, List.of("chmod", "-R", "a-w", "."));
    try (Stream<Path> all = Files.list(installed)) {
      return all.findFirst().orElseThrow();
    }
  }

  private static Path runtime(Path folder) throws Exception {
    Path java = folder.resolve("jre");
    Path jlink = Path.of(System.getProperty("java.home"), "bin", "jlink");
    String modules = "java.se,jdk.jfr,jdk.management,jdk.unsupported";
    TestCommand.run(
        folder, List.of(jlink.toString(), "--add-modules", modules, "--output", java.toString()));
    return java;
  }

  private Process start(Path home, Path java, Path data, Path log) throws IOException {
    List<String> command = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) {
      command.addAll(
          List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
    }
    command.addAll(List.of(home.resolve("memdi").toString(), "node", "--name", "a"));
    command.addAll(List.of("--config", home.resolve("conf/single-node.conf").toString()));
    command.addAll(List.of("--stop-with-parent", "--data", data.toString()));
    command.addAll(List.of("--http", "127.0.0.1:" + http, "--cluster", "127.0.0.1:" + cluster));
    command.addAll(List.of("--resp", "127.0.0.1:" + resp, "--grpc", "127.0.0.1:" + grpc));
    ProcessBuilder builder = new ProcessBuilder(command).directory(data.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().put("MEMDI_JAVA_HOME", java.toString());
    builder.environment().put("MEMDI_JAVA_OPTS", "-Xmx320m");
    return builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  private void awaitReady(Process node, Path log) throws Exception {
    URI ready = URI.create("http://127.0.0.1:" + http + "/health/ready");
    Await.until(
        "a node that is ready, or its end",
        () -> {
          if (!node.isAlive()) {
            return Optional.empty();
          }
          HttpResponse<String> answer = send(HttpRequest.newBuilder(ready));
          return Await.unless(answer.statusCode() == 200, answer.body());
        });
    assertThat(node.isAlive()).as("a node that said%n%s", Files.readString(log)).isTrue();
  }

  private URI greeting() {
    return URI.create("http://127.0.0.1:" + http + "/kv/greeting");
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request.build(), BodyHandlers.ofString());
    }
  }

  private static void end(Process node) throws InterruptedException {
    node.destroyForcibly();
    node.waitFor();
  }
}
