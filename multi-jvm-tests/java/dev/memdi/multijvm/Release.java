package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.projection.Projection;

/**
 * The last release, built from the history of this clone, with the libraries and the JVM options
 * that it had. The build stays in {@code ~/.cache/memdi/releases} for all clones.
 *
 * <p>It has no start cache: a run starts three nodes of the release, which is too few to pay for
 * one.
 */
public record Release(String version, String commit) {
  static final Release LAST = new Release("0.6.0", "a9f348651b6935b6aaa8c76a0492a7eb3f98295c");

  private static final List<String> SHORT_LIVED =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  /** A build may run at a low priority beside the tests. */
  private static final Duration PATIENCE = Duration.ofMinutes(20);

  /** Builds the last release. Run it in the root folder of the clone. */
  public static void main(String[] arguments) throws Exception {
    LAST.build();
  }

  private Path home() {
    String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    Path root =
        cache.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(cache);
    return root.resolve("memdi/releases").resolve(commit).toAbsolutePath();
  }

  /** Has the sources and the classes during a build. */
  private Path work() {
    return home().resolve("work");
  }

  private Path jar() {
    return home().resolve("memdi.jar");
  }

  /** Returns a process that runs the command {@code memdi} of this release. */
  ProcessBuilder memdi(List<String> arguments) {
    String classes = jar() + File.pathSeparator + home().resolve("lib") + File.separator + "*";
    String options = "@" + home().resolve("conf/jvm.options");
    return java(List.of(options, "-Xmx320m", "-cp", classes, "dev.memdi.Main"), arguments);
  }

  /** Returns a process that compiles and runs a program with the Java client, and no library. */
  ProcessBuilder client(Path source, List<String> arguments) {
    return java(List.of("-Xmx320m", "-cp", jar().toString(), source.toString()), arguments);
  }

  private static ProcessBuilder java(List<String> program, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(MemdiProcess.JAVA.toString()));
    command.addAll(SHORT_LIVED);
    command.addAll(program);
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectErrorStream(true);
  }

  /**
   * Builds the release, unless another run has. The jar appears last, so a build that was
   * interrupted starts again. The file lock excludes other JVMs, and the monitor other threads.
   */
  synchronized Release build() throws IOException, InterruptedException, URISyntaxException {
    Files.createDirectories(home().getParent());
    try (FileChannel lock = FileChannel.open(Path.of(home() + ".lock"), CREATE, WRITE)) {
      lock.lock();
      if (!Files.exists(jar())) {
        buildAnew();
      }
    }
    return this;
  }

  /** Maven only copies the libraries and runs protoc: the release's own build takes minutes. */
  private void buildAnew() throws IOException, InterruptedException, URISyntaxException {
    delete(home());
    Files.createDirectories(work());
    checkOut();
    List<String> goals = new ArrayList<>();
    goals.add("dependency:copy-dependencies");
    goals.addAll(List.of("-DincludeScope=runtime", "-DoutputDirectory=" + home().resolve("lib")));
    goals.add("protobuf:generate");
    TestCommand.run(Maven.in(work(), Maven.REPOSITORY, goals.toArray(String[]::new)), PATIENCE);
    compile();
    Files.writeString(work().resolve("manifest"), "Implementation-Version: " + version + "\n");
    tool("jar", "c0fm ../unfinished.jar manifest -C classes . -C src/main/resources .");
    Files.move(work().resolve("conf"), home().resolve("conf"));
    delete(work());
    Files.move(home().resolve("unfinished.jar"), jar());
  }

  private static void delete(Path folder) throws IOException, InterruptedException {
    TestCommand.run(Path.of("."), List.of("rm", "-rf", folder.toString()));
  }

  private void checkOut() throws IOException, InterruptedException {
    String tar = work().resolve("sources.tar").toString();
    Process git =
        new ProcessBuilder(
                "git",
                "-c",
                "core.autocrlf=false",
                "archive",
                "-o",
                tar,
                commit,
                "pom.xml",
                ".mvn",
                "conf",
                "src/main")
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertThat(git.waitFor())
        .withFailMessage(
            "This test builds release %s from commit %s, so it needs a clone with its history."
                + " In a shallow clone, run: git fetch --unshallow%n%s",
            version, commit, output)
        .isZero();
    TestCommand.run(work(), List.of("tar", "xf", tar));
  }

  /**
   * Leaves out the JCache provider and the test kit, whose APIs are not among the libraries of a
   * node. The adapters need Pekko Projections, which a node lacks too.
   */
  private void compile() throws IOException, InterruptedException, URISyntaxException {
    Path sources = work().resolve("src/main/java/dev/memdi");
    try (Stream<Path> all = Files.walk(work())) {
      Files.write(
          work().resolve("sources"),
          all.filter(file -> file.toString().endsWith(".java"))
              .filter(file -> !file.startsWith(sources.resolve("jcache")))
              .filter(file -> !file.startsWith(sources.resolve("testkit")))
              .map(file -> work().relativize(file).toString())
              .toList());
    }
    Files.copy(jarOf(Projection.class), work().resolve("projection.jar"));
    tool("javac", "-g -parameters -proc:none -nowarn -cp ../lib/*:* -d classes @sources");
  }

  private static Path jarOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private void tool(String name, String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(MemdiProcess.JAVA.resolveSibling(name).toString());
    SHORT_LIVED.forEach(option -> command.add("-J" + option));
    command.add("-J-Xms512m");
    command.addAll(List.of(arguments.split(" ")));
    TestCommand.run(new ProcessBuilder(command).directory(work().toFile()), PATIENCE);
  }
}
