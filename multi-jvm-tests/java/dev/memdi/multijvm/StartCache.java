package dev.memdi.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The JVM's cache that {@code mvn package} makes: a node starts from it in about half the time. */
final class StartCache {
  private static final Path FILE = MemdiProcess.JAR.resolveSibling("memdi.aot");

  private StartCache() {}

  /** Returns the JVM options that use the cache. Without them, nodes only start more slowly. */
  static List<String> options() throws IOException {
    boolean fits =
        Files.exists(FILE)
            && Files.getLastModifiedTime(FILE)
                    .compareTo(Files.getLastModifiedTime(MemdiProcess.JAR))
                > 0;
    return fits ? List.of("-XX:AOTCache=" + FILE, "-Xlog:aot=off", "-Xlog:cds=off") : List.of();
  }
}
