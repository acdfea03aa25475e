package dev.memdi.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs buildah in namespaces of its own, with its storage in memory and no route to the outside.
 * All processes, mounts and devices there end when this is closed, or when the JVM dies.
 */
final class Buildah implements AutoCloseable {
  private static final String SCRIPT = "/run/project/multi-jvm-tests/image.sh";

  private final Process holder;
  private final long first;

  Buildah() throws IOException {
    Assumptions.assumeTrue(
        System.getProperty("user.name").equals("root"), "to run containers takes root");
    List<String> hold =
        new ArrayList<>(
            List.of("unshare --net --pid --fork --mount-proc multi-jvm-tests/image.sh".split(" ")));
    hold.addAll(
        List.of("hold", Path.of("").toAbsolutePath().toString(), Maven.REPOSITORY.toString()));
    holder = process(hold).start();
    String said = holder.inputReader().readLine();
    if (!"ready".equals(said)) {
      close();
      Assumptions.abort("no namespaces here: " + said);
    }
    first = holder.children().findFirst().orElseThrow().pid();
  }

  private static ProcessBuilder process(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    // buildah would hand some variables on to the containers, such as those of proxies.
    environment.keySet().retainAll(List.of("PATH"));
    environment.put("CONTAINERS_STORAGE_CONF", "/run/storage.conf");
    environment.put("BUILDAH_ISOLATION", "chroot");
    return builder;
  }

  /** Returns a process that runs in the namespaces. */
  ProcessBuilder inside(List<String> command) {
    List<String> all =
        new ArrayList<>(List.of("nsenter", "--target=" + first, "--mount", "--net", "--pid"));
    all.addAll(command);
    return process(all);
  }

  /** Runs a command in the namespaces, and returns its output. */
  String run(String... command) throws Exception {
    return TestCommand.run(inside(List.of(command))).strip();
  }

  /** Builds the Dockerfile, and returns the output. */
  String build(String tag) throws Exception {
    String jdk = System.getProperty("java.home");
    return TestCommand.run(
        inside(List.of(SCRIPT, "build", tag, jdk, Maven.HOME.toString())), Duration.ofMinutes(15));
  }

  /** Returns what the Dockerfile has set: the user, the entry point, the health check. */
  JsonNode settingsOf(String image) throws Exception {
    return new ObjectMapper()
        .readTree(run("buildah", "inspect", "--type=image", image))
        .at("/Docker/config");
  }

  /** Creates a network namespace with this address in 10.0.0.0/24, and returns its file. */
  String connect(String name, String address) throws Exception {
    run(SCRIPT, "connect", name, address);
    return "/run/netns/" + name;
  }

  @Override
  public void close() throws IOException {
    holder.getOutputStream().close();
    holder.onExit().join();
  }
}
