package dev.memdi.clients;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the programs in {@code src/test/node}, which use client libraries of npm. */
public final class NpmPrograms {
  private static final Path SOURCE = Path.of("src", "test", "node");
  private static final Path WORK = Path.of("target", "node");

  private static boolean installed;

  private NpmPrograms() {}

  /** Gets the packages. Returns false where there is no Node.js, or where they can't be had. */
  public static synchronized boolean install() throws IOException, InterruptedException {
    if (!installed && Programs.isInstalled("node") && Programs.isInstalled("npm")) {
      Files.createDirectories(WORK);
      try (DirectoryStream<Path> files = Files.newDirectoryStream(SOURCE, "*.{json,mjs}")) {
        for (Path file : files) {
          Files.write(WORK.resolve(file.getFileName()), Files.readAllBytes(file));
        }
      }
      Process npm =
          new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
              .directory(WORK.toFile())
              .redirectErrorStream(true)
              .redirectOutput(WORK.resolve("npm.log").toFile())
              .start();
      installed = npm.waitFor() == 0;
    }
    return installed;
  }

  /** The command that runs Node.js where it finds the programs and the packages. */
  public static ProcessBuilder node(List<String> arguments) {
    List<String> command = new ArrayList<>(List.of("node"));
    command.addAll(arguments);
    return new ProcessBuilder(command).directory(WORK.toFile());
  }

  /** The command that runs the gRPC client. */
  public static ProcessBuilder grpcClient() {
    String protos = Path.of("src", "main", "proto").toAbsolutePath().toString();
    return node(List.of("grpc.mjs", protos));
  }

  /**
   * The command that runs the Redis client.
   *
   * @param library {@code ioredis} or {@code node-redis}
   * @param mode {@code plain} or {@code cluster}
   */
  public static ProcessBuilder program(String library, String mode, List<Integer> ports) {
    List<String> arguments = new ArrayList<>(List.of("clients.mjs", library, mode));
    ports.forEach(port -> arguments.add(port.toString()));
    return node(arguments);
  }
}
