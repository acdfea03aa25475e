package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Makes each change of the API show in a diff. japicmp only finds incompatible changes. */
class ApiSignaturesTest {
  private static final Path FILE = Path.of("src/test/compat/api.txt");
  private static final List<String> PACKAGES =
      List.of(
          "dev.memdi",
          "dev.memdi.api",
          "dev.memdi.api.admin",
          "dev.memdi.engine",
          "dev.memdi.jcache",
          "dev.memdi.pekko",
          "dev.memdi.testkit");
  private static final List<String> OTHER_TYPES =
      List.of(
          "dev.memdi.routing.Administration",
          "dev.memdi.routing.Router",
          "dev.memdi.routing.Routers");

  @Test
  void fileListsThePublicSignatures() throws IOException {
    String signatures = ApiSignatures.of(topLevelTypes());
    if (Boolean.getBoolean("api.rewrite")) {
      Files.writeString(FILE, signatures);
    }
    assertThat(FILE)
        .as("if the API should change, run: mvn test -Dtest=ApiSignaturesTest -Dapi.rewrite=true")
        .hasContent(signatures);
  }

  private static List<String> topLevelTypes() throws IOException {
    List<String> names = new ArrayList<>(OTHER_TYPES);
    for (String name : PACKAGES) {
      Path folder = Path.of("src/main/java", name.replace('.', '/'));
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "[A-Z]*.java")) {
        files.forEach(
            file -> names.add(name + "." + file.getFileName().toString().replace(".java", "")));
      }
    }
    return names;
  }
}
