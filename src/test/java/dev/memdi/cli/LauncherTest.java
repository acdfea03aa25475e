package dev.memdi.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.memdi.documents.ShellPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shell's part of the {@code memdi} command, with a program that only looks like Java. */
@Tag("long")
class LauncherTest {
  private static final String G1 = "-XX:+UseG1GC";

  @TempDir private Path home;

  /** Java takes no others than ASCII in the names of files then. */
  @Test
  void theLocaleCHasAllLetters() throws Exception {
    assertThat(localeOfJava("LC_ALL=C")).isEqualTo("C.UTF-8");
    assertThat(localeOfJava("LC_ALL= LC_CTYPE= LANG=")).isEqualTo("C.UTF-8");
    assertThat(localeOfJava("LC_ALL=de_DE.UTF-8")).isEqualTo("de_DE.UTF-8");
  }

  private String localeOfJava(String given) throws Exception {
    return launched(given, "echo $LC_ALL", "status");
  }

  /** Java 25 takes another on a machine with one processor. */
  @Test
  void aNodeUsesG1UnlessTheUserChoosesACollector() throws Exception {
    assertThat(optionsOfJava("", "node")).contains(G1);
    assertThat(optionsOfJava("-Xmx4g", "node")).contains(G1 + " -Xmx4g");
    assertThat(optionsOfJava("-Xmx4g -XX:+UseSerialGC", "node")).doesNotContain(G1);
    assertThat(optionsOfJava("@my.options", "node")).doesNotContain(G1);
    assertThat(optionsOfJava("", "local")).doesNotContain(G1);
  }

  @Test
  void nodesGetHugePagesWhereTheSystemGivesThemOnRequest() throws Exception {
    String option = "-XX:+UseTransparentHugePages";
    String path = "PATH=%s/bin:$PATH ".formatted(home);
    program("cat", "echo 'always [madvise] never'");
    assertThat(launched(path, "echo $*", "node")).contains(option);
    assertThat(launched(path, "echo $*", "local")).contains(option);
    assertThat(launched(path, "echo $*", "status")).doesNotContain(option);

    program("cat", "echo 'always madvise [never]'");
    assertThat(launched(path, "echo $*", "node")).doesNotContain(option);
  }

  @Test
  void theUsersJarsFollowMemdisOwn() throws Exception {
    assertThat(launched("MEMDI_CLASSPATH=", "echo $*", "node")).contains("/memdi.jar dev.memdi");
    assertThat(launched("MEMDI_CLASSPATH='/my jars/*'", "printf '%s|' \"$@\"", "node"))
        .contains("/memdi.jar:/my jars/*|dev.memdi.Main|");
  }

  @Test
  void everyScriptChoosesItsOptionsByTheVersionOfJava() throws Exception {
    Files.copy(
        Path.of("conf/jvm.options"),
        Files.createDirectories(home.resolve("conf")).resolve("jvm.options"));
    Files.createDirectories(home.resolve("lib"));
    program("../lib/find-java", "echo " + home);
    for (String version : List.of("25.0.3", "26", "27", "29.0.1", "31-ea")) {
      Files.writeString(home.resolve("release"), "JAVA_VERSION=\"%s\"\n".formatted(version));
      String java = "set -f; echo $JDK_JAVA_OPTIONS $*";
      String launcher = launched("JDK_JAVA_OPTIONS=", java, "node");
      String image = ShellPage.run("PATH=%s/bin:$PATH conf/container-start node".formatted(home));
      ShellPage.run("src/packaging/start-cache " + home);
      String cache = Files.readString(home.resolve("memdi-rehearsal.log"));

      for (String options : List.of(launcher, image, cache)) {
        if (version.compareTo("27") < 0) {
          assertThat(options).containsPattern("@\\S*conf/jvm.options ").doesNotContain("G1IHOP");
        } else {
          assertThat(options)
              .contains("-XX:-G1UseAdaptiveIHOP -XX:G1IHOP=85", "com.typesafe.config.*::*,100")
              .doesNotContain("@", "#", "Occupancy", "ServerClassMachine", "ReduceBulkZeroing");
        }
      }
    }
  }

  private String optionsOfJava(String chosen, String command) throws Exception {
    String others = "JDK_JAVA_OPTIONS= JAVA_TOOL_OPTIONS= _JAVA_OPTIONS=";
    return launched("MEMDI_JAVA_OPTS=\"%s\" %s".formatted(chosen, others), "echo $*", command);
  }

  /** What is printed by a Java that only does this. */
  private String launched(String environment, String java, String command) throws Exception {
    program("java", java);
    String script = "java_home=%s; home=%s; . src/packaging/launch.sh".formatted(home, home);
    return ShellPage.run("%s sh -c '%s' memdi %s".formatted(environment, script, command)).strip();
  }

  private void program(String name, String does) throws IOException {
    Path program = Files.createDirectories(home.resolve("bin")).resolve(name);
    Files.writeString(program, "#!/bin/sh\n" + does + "\n");
    assertThat(program.toFile().setExecutable(true, false)).isTrue();
  }

  @Test
  void unbuiltReadOnlyCheckoutNamesTheUserWhoCanBuildIt() throws Exception {
    Path copy = Files.createDirectories(home.resolve("copy/.mvn")).getParent();
    for (String file : List.of("memdi", ".mvn/find-jdk")) {
      Files.copy(Path.of(file), copy.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    program("java", "");
    program("javac", "");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\n");
    assertThat(home.toFile().setReadable(true, false)).isTrue();
    assertThat(home.toFile().setExecutable(true, false)).isTrue();
    assertThat(copy.toFile().setWritable(false, false)).isTrue();
    try {
      assertThat(saidToAUserWhoMayNotWrite(copy))
          .contains("cannot write to " + copy.toRealPath().resolve("target"))
          .contains("run mvn package as its owner");
    } finally {
      assertThat(copy.toFile().setWritable(true)).isTrue();
    }
  }

  private String saidToAUserWhoMayNotWrite(Path copy) throws Exception {
    List<String> command = new ArrayList<>();
    if (Files.isWritable(copy)) { // root may write everywhere
      assumeThat(Path.of("/usr/bin/setpriv")).isExecutable();
      command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    command.add(copy.resolve("memdi").toString());
    Path output = home.resolve("output");
    ProcessBuilder start = new ProcessBuilder(command).redirectErrorStream(true);
    start.environment().put("MEMDI_JAVA_HOME", home.toString());
    Process memdi = start.redirectOutput(output.toFile()).start();
    try {
      assertThat(memdi.waitFor(20, TimeUnit.SECONDS)).as("it ends").isTrue();
      assertThat(memdi.exitValue()).isEqualTo(1);
    } finally {
      memdi.destroyForcibly();
    }
    return Files.readString(output);
  }
}
