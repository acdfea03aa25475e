package dev.memdi.cli.local;

import static java.util.stream.Collectors.joining;

import dev.memdi.cli.server.ParentWatch;
import dev.memdi.config.Address;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ports, log file and command line of a node in a local cluster.
 *
 * @param encrypted whether clients use TLS
 * @param program the command that runs memdi in another process
 * @param options the options of {@code memdi node}
 */
record LocalNode(
    String name,
    int httpPort,
    int respPort,
    int grpcPort,
    int clusterPort,
    boolean encrypted,
    Path log,
    List<String> program,
    List<String> options) {
  private static final int TAIL_LINES = 20;

  /** Options that two JVMs cannot share: a debugger's port, and the names of output files. */
  private static final List<String> UNSHARED =
      List.of("-agentlib:jdwp", "-Xrunjdwp", "-XX:AOTCacheOutput", "-XX:AOTMode", "-Xlog:gc");

  LocalNode {
    program = List.copyOf(program);
    options = List.copyOf(options);
  }

  /** Returns a line for each port of {@code nodes} that is in use, with its purpose. */
  static List<String> takenPorts(List<LocalNode> nodes) {
    return nodes.stream()
        .flatMap(LocalNode::uses)
        .filter(use -> isTaken(use.port))
        .map(use -> "port %d (%s) is in use".formatted(use.port, use.what))
        .toList();
  }

  private record Use(int port, String what) {}

  private Stream<Use> uses() {
    return Stream.of(
            Optional.of(new Use(httpPort, "HTTP of " + name)),
            Optional.of(new Use(respPort, "Redis protocol of " + name)),
            Optional.of(new Use(grpcPort, "gRPC of " + name)),
            Optional.of(new Use(clusterPort, "cluster port of " + name)),
            portOf("--resp-replica").map(port -> new Use(port, "replica port of " + name)),
            portOf("--sentinel").map(port -> new Use(port, "Sentinel port of " + name)))
        .flatMap(Optional::stream);
  }

  /** The port in an option that takes {@code HOST:PORT}, if the node has that option. */
  Optional<Integer> portOf(String option) {
    return options.contains(option)
        ? Address.parse(options.get(options.indexOf(option) + 1)).map(Address::port)
        : Optional.empty();
  }

  static boolean isTaken(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  URI url() {
    return URI.create((encrypted ? "https" : "http") + "://127.0.0.1:" + httpPort);
  }

  /** Starts the node with its output in its log file. Keeps the previous log as {@code .old}. */
  Process start() throws IOException {
    if (Files.exists(log)) {
      Path last = log.resolveSibling(log.getFileName() + ".old");
      Files.move(log, last, StandardCopyOption.REPLACE_EXISTING);
    }
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("node", ParentWatch.OPTION));
    command.addAll(options);
    File output = log.toFile();
    return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start();
  }

  /** The command with which a user can start this node, where {@code memdi} runs the program. */
  String commandLine(String memdi) {
    return memdi + " node" + options.stream().map(it -> " " + quote(it)).collect(joining());
  }

  /** A word as a shell reads it. */
  static String quote(String word) {
    return word.matches("[A-Za-z0-9_./:=,@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** The last lines of the node's log. */
  List<String> logTail() {
    try {
      // Latin-1 accepts any bytes, even those of a process that died within a character.
      List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
      return lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a command that runs {@code mainClass} with this JVM's options, and no arguments. */
  static List<String> jvmRunning(Class<?> mainClass) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(sharedJvmOptions(ManagementFactory.getRuntimeMXBean().getInputArguments()));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(mainClass.getName());
    return command;
  }

  static List<String> sharedJvmOptions(List<String> options) {
    return options.stream().filter(o -> UNSHARED.stream().noneMatch(o::startsWith)).toList();
  }
}
