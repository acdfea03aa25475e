package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application chooses its own version of Pekko, with memdi-pekko and with memdi. */
@Tag("long")
@Tag("ci")
@Tag("release")
@SharesClusters
class PekkoArtifactIT {
  private static final String OLDEST = "1.1.5";

  @TempDir private static Path folder;
  private static Path repository;
  private static Path application;

  @BeforeAll
  static void install() throws Exception {
    repository = Maven.repositoryWithMemdi(folder);
    application = Maven.copy(Path.of("multi-jvm-tests/projects/pekko"), folder.resolve("notes"));
    String copy =
        "cp -r --parents src/main client/pom.xml client/src pekko/pom.xml pekko/src \"$0\"";
    TestCommand.run(Path.of("."), List.of("sh", "-c", copy, "" + folder));
    for (String module : List.of("client", "pekko")) {
      TestCommand.run(Maven.in(folder.resolve(module), repository, "package", "install:install"));
    }
  }

  /** JUnit would warn of the links to outside the folder. */
  @AfterAll
  static void removeRepository() throws Exception {
    TestCommand.run(folder, List.of("rm", "-r", "repository"));
  }

  @Test
  void jarHasOnlyTheAdapters() throws Exception {
    Path jar = folder.resolve("pekko/target/memdi-pekko-" + Maven.VERSION + ".jar");
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      assertThat(zip.stream().map(ZipEntry::getName).filter(name -> name.endsWith(".class")))
          .isNotEmpty()
          .allMatch(name -> name.startsWith("dev/memdi/pekko/"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, "1.7.0"})
  void adaptersUseASeparateCluster(String pekko) throws Exception {
    int port = SharedClusters.oneNode().node(0).serveResp().orElseThrow().getPort();

    assertThat(run("memdi-pekko", pekko, "memdi-adapters.url = \"memdi://127.0.0.1:" + port + "\""))
        .contains("Pekko " + pekko + ": state xxx, lease true, projected 3");
  }

  @Test
  void nodeRefusesAnOldPekko() throws Exception {
    assertThat(
            run(
                "memdi",
                OLDEST,
                "pekko.actor.typed.extensions += dev.memdi.pekko.MemdiNode, memdi.cluster.durability = memory"))
        .contains("the JVM lives after: a memdi node can't run with Pekko " + OLDEST);
    assertThat(application.resolve("libraries"))
        .content()
        .as("what remember-entities needs")
        .contains("/lmdbjava-");
  }

  private static String run(String artifact, String pekko, String settings) throws Exception {
    TestCommand.run(
        Maven.in(
            application,
            repository,
            "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
            "-Dmdep.outputFile=libraries",
            "-Dmemdi.artifact=" + artifact,
            "-Dmemdi.version=" + Maven.VERSION,
            "-Dpekko.version=" + pekko));
    String libraries = Files.readString(application.resolve("libraries"));
    String java = MemdiProcess.JAVA.toString();
    return TestCommand.run(
        application,
        List.of(java, "-XX:TieredStopAtLevel=1", "-cp", libraries, "Notes.java", settings));
  }
}
