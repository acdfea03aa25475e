package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An earlier release, built from the history of this clone, with the libraries and the JVM options
 * that it had. The build stays in {@code target/releases} for later runs.
 */
record Release(String version, String commit) {
  static final Release V0_1_0 = new Release("0.1.0", "7e982930757a353fb4ef9a25134dc830a05a6c47");
  static final Release V0_2_0 = new Release("0.2.0", "8f6286a475aea635361f8e9450bdd149b7fec4e4");
  static final Release V0_3_0 = new Release("0.3.0", "b766bc89dc7de45061a79e612dc04181cfdb3884");

  private static final List<String> SHORT_LIVED =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private Path home() {
    return Path.of("target", "releases", commit).toAbsolutePath();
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
   * Builds the release, unless an earlier run has. Maven only copies the libraries and runs protoc:
   * the release's own build would spend minutes on linters and a start cache.
   */
  void build() throws IOException, InterruptedException {
    if (Files.exists(jar())) {
      return;
    }
    TestCommand.run(Path.of("."), List.of("rm", "-rf", home().toString()));
    Files.createDirectories(home());
    checkOut();
    TestCommand.run(
        Maven.in(
            home(),
            Maven.REPOSITORY,
            "dependency:copy-dependencies",
            "-DincludeScope=runtime",
            "-DoutputDirectory=lib"));
    if (Files.exists(home().resolve("src/main/proto"))) {
      TestCommand.run(Maven.in(home(), Maven.REPOSITORY, "protobuf:generate"));
    }
    compile();
    Files.writeString(home().resolve("manifest"), "Implementation-Version: " + version + "\n");
    tool("jar", "cfm unfinished.jar manifest -C classes . -C src/main/resources .");
    Files.move(home().resolve("unfinished.jar"), jar());
  }

  private void checkOut() throws IOException, InterruptedException {
    String tar = home().resolve("sources.tar").toString();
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
    TestCommand.run(home(), List.of("tar", "xf", tar));
  }

  /** Leaves out the JCache provider, whose API is not among the libraries of a node. */
  private void compile() throws IOException, InterruptedException {
    Path sources = home().resolve("src/main/java");
    try (Stream<Path> all = Files.walk(home())) {
      Files.write(
          home().resolve("sources"),
          all.filter(file -> file.toString().endsWith(".java"))
              .filter(file -> !file.startsWith(sources.resolve("dev/memdi/jcache")))
              .map(file -> home().relativize(file).toString())
              .toList());
    }
    tool("javac", "-g -parameters -proc:none -nowarn -cp lib/* -d classes @sources");
  }

  private void tool(String name, String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(MemdiProcess.JAVA.resolveSibling(name).toString());
    SHORT_LIVED.forEach(option -> command.add("-J" + option));
    command.addAll(List.of(arguments.split(" ")));
    TestCommand.run(home(), command);
  }
}
