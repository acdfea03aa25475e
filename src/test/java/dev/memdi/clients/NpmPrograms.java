package dev.memdi.clients;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the programs in {@code src/test/node}, which use client libraries of npm. */
public final class NpmPrograms {
  private static final Path SOURCE = Path.of("src", "test", "node");
  private static final Path WORK = Path.of("target", "node");
  private static final Path LOCK_FILE = SOURCE.resolve("package-lock.json");

  /** Exists only after a complete installation. */
  private static final Path INSTALLED_LOCK_FILE = WORK.resolve("node_modules/.installed-lock.json");

  private static boolean installed;

  private NpmPrograms() {}

  /** Gets the packages. Returns false where there is no Node.js, or where they can't be had. */
  public static synchronized boolean install() throws IOException, InterruptedException {
    if (!installed && Programs.isInstalled("node") && Programs.isInstalled("npm")) {
      Files.createDirectories(WORK);
      // Other test JVMs share the directory, and npm ci first deletes all packages.
      try (FileChannel file = FileChannel.open(WORK.resolve("install.lock"), CREATE, WRITE);
          FileLock _ = file.lock()) {
        copyChangedFiles();
        installed = isCopy(LOCK_FILE, INSTALLED_LOCK_FILE) || installPackages();
      }
    }
    return installed;
  }

  /** Gets the packages, or fails the test. */
  public static void require() throws IOException, InterruptedException {
    if (!install()) {
      throw new AssertionError("there is no Node.js, or no package: see target/node/npm.log");
    }
  }

  private static void copyChangedFiles() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(SOURCE, "*.{json,mjs}")) {
      for (Path file : files) {
        Path copy = WORK.resolve(file.getFileName());
        if (!isCopy(file, copy)) {
          Files.copy(file, copy, REPLACE_EXISTING);
        }
      }
    }
  }

  private static boolean isCopy(Path original, Path copy) throws IOException {
    return Files.exists(copy) && Files.mismatch(original, copy) < 0;
  }

  private static boolean installPackages() throws IOException, InterruptedException {
    Process npm =
        new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
            .directory(WORK.toFile())
            .redirectErrorStream(true)
            .redirectOutput(WORK.resolve("npm.log").toFile())
            .start();
    if (npm.waitFor() != 0) {
      return false;
    }
    Files.copy(LOCK_FILE, INSTALLED_LOCK_FILE, REPLACE_EXISTING);
    return true;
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
