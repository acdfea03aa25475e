package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mvn install} gives an IDE the sources, and the Javadoc of the public API. */
@Tag("long")
@Tag("release")
class InstalledJarsIT {
  @TempDir private Path folder;
  private Path repository;

  @BeforeEach
  void copyProject() throws Exception {
    repository = Maven.repositoryWithMemdi(folder);
    Files.createDirectories(folder.resolve("target"));
    String copy =
        "cp -r --parents pom.xml src/main client/pom.xml client/src client/SmokeTest.java";
    TestCommand.run(
        Path.of("."), List.of("sh", "-c", copy + " target/classes \"$0\"", "" + folder));
  }

  /** JUnit would warn of the links to outside the folder. */
  @AfterEach
  void removeRepository() throws Exception {
    TestCommand.run(folder, List.of("rm", "-r", "repository"));
  }

  @Test
  void libraryHasSourcesAndJavadoc() throws Exception {
    String compiled = "-Dmaven.main.skip=true"; // the copy has the classes
    TestCommand.run(Maven.in(folder, repository, "install", "-Dmaven.test.skip=true", compiled));

    assertThat(entries("memdi", "sources"))
        .contains("dev/memdi/Memdi.java", "dev/memdi/raft/core/RaftCore.java");
    assertThat(entries("memdi", "javadoc"))
        .contains("dev/memdi/Memdi.html", "dev/memdi/api/Key.html")
        .contains("dev/memdi/testkit/MemdiTestKit.html")
        .noneMatch(name -> name.matches("dev/memdi/(raft|client|edge|engine/rocksdb)/.*"));
  }

  @Test
  void clientHasItsOwnSourcesAndJavadoc() throws Exception {
    TestCommand.run(Maven.in(folder, repository, "-f", "client/pom.xml", "install"));

    assertThat(entries("memdi-client", "sources"))
        .contains("dev/memdi/KeyValues.java", "dev/memdi/client/ClusterClient.java")
        .noneMatch(name -> name.matches("dev/memdi/(Memdi.java|raft/.*)"));
    assertThat(entries("memdi-client", "javadoc"))
        .contains("dev/memdi/MemdiClient.html", "dev/memdi/PubSub.html", "dev/memdi/api/Key.html")
        .noneMatch(name -> name.matches("dev/memdi/(Memdi.html|client/.*)"));
  }

  private List<String> entries(String artifact, String classifier) throws IOException {
    String jar =
        "dev/memdi/%1$s/%2$s/%1$s-%2$s-%3$s.jar".formatted(artifact, Maven.VERSION, classifier);
    try (ZipFile zip = new ZipFile(repository.resolve(jar).toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }
}
