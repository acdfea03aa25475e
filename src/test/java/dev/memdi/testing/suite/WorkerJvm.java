package dev.memdi.testing.suite;

import dev.memdi.testing.suite.TestClass.Kind;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A JVM that runs test classes of one kind. A class that hangs or crashes ends only this JVM. */
final class WorkerJvm implements AutoCloseable {
  private static final Path PROGRAMS = Path.of(System.getProperty("java.home"), "bin");

  /** Leaves only the limit of {@link #run}. JUnit's timeouts also count while a JVM is starved. */
  static final String NO_TIMEOUTS = "-Djunit.jupiter.execution.timeout.mode=disabled";

  /** With the default inlining, the optimising compiler takes 40 % of a simulation's CPU time. */
  private static final List<String> FOR_SIMULATIONS =
      List.of(
          "-Xms2g",
          "-XX:TieredStopAtLevel=4",
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=500",
          "-XX:MaxInlineLevel=6",
          NO_TIMEOUTS);

  private final Kind kind;
  private final Path output;
  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Process process;
  private final FutureTask<Connection> connection = new FutureTask<>(this::connect);

  private record Connection(
      Socket socket, ObjectOutputStream requests, ObjectInputStream results) {}

  /**
   * Starts the JVM.
   *
   * @param output the file for what the JVM prints past the logs of its classes
   */
  WorkerJvm(Kind kind, List<String> options, Path output) throws IOException {
    this.kind = kind;
    this.output = output;
    List<String> command = new ArrayList<>();
    if (kind == Kind.VIRTUAL_TIME) {
      command.addAll(List.of("nice", "-n", "19"));
    }
    command.addAll(List.of(PROGRAMS.resolve("java").toString(), "@src/test/jvm.options"));
    command.addAll(
        switch (kind) {
          case VIRTUAL_TIME -> FOR_SIMULATIONS;
          case REAL_TIME, NODES, PROCESSES -> List.of("-Xms1g");
        });
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(Worker.class.getName(), Integer.toString(server.getLocalPort())));
    ProcessBuilder builder = new ProcessBuilder(command).redirectInput(new File("/dev/null"));
    builder.environment().put("SE_OFFLINE", "true"); // Selenium downloads no browser
    process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(output.toFile()))
            .start();
    Thread.startVirtualThread(connection);
  }

  private Connection connect() throws IOException {
    Socket socket = server.accept();
    ObjectOutputStream requests = new ObjectOutputStream(socket.getOutputStream());
    return new Connection(socket, requests, new ObjectInputStream(socket.getInputStream()));
  }

  boolean canRun(TestClass test) {
    return test.kind() == kind && process.isAlive();
  }

  /**
   * Runs a class, whose output goes to the log.
   *
   * @param starved while this holds, time does not count against the limit
   */
  ClassResult run(String name, Path log, Duration limit, BooleanSupplier starved)
      throws IOException, InterruptedException {
    FutureTask<ClassResult> result = new FutureTask<>(() -> ask(name, log));
    Thread.startVirtualThread(result);
    long counted = 0;
    long seconds = 0;
    for (; counted < limit.toSeconds() && process.isAlive(); seconds++) {
      try {
        return result.get(1, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        counted += starved.getAsBoolean() ? 0 : 1;
      } catch (ExecutionException e) {
        process.waitFor(10, TimeUnit.SECONDS); // for its exit code
        break;
      }
    }
    String reason =
        process.isAlive()
            ? "no result after %d s; the threads are in %s".formatted(seconds, dumpThreads(log))
            : "the JVM ended with exit code %d; see %s".formatted(process.exitValue(), output);
    kill();
    return ClassResult.broken(name, reason, seconds);
  }

  private ClassResult ask(String name, Path log) throws Exception {
    Connection worker = connection.get();
    worker.requests().writeUTF(name);
    worker.requests().writeUTF(log.toString());
    worker.requests().flush();
    return (ClassResult) worker.results().readObject();
  }

  /** Dumps the threads of this JVM and of the nodes that it has started, and returns the file. */
  private Path dumpThreads(Path log) throws IOException, InterruptedException {
    Path dump = Path.of(log + ".threads");
    for (ProcessHandle jvm : family()) {
      if (jvm.info().command().orElse("").endsWith("/java")) {
        Process jcmd =
            new ProcessBuilder(PROGRAMS.resolve("jcmd").toString(), "" + jvm.pid(), "Thread.print")
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(dump.toFile()))
                .start();
        jcmd.waitFor(30, TimeUnit.SECONDS); // a paused node never answers
        jcmd.destroyForcibly();
      }
    }
    return dump;
  }

  private List<ProcessHandle> family() {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
  }

  private void kill() {
    family().forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }

  /** Lets the JVM stop its shared clusters and run its shutdown hooks. */
  @Override
  public void close() throws IOException {
    server.close();
    List<ProcessHandle> family = family();
    try {
      connection.get().socket().close();
      process.waitFor(1, TimeUnit.MINUTES);
    } catch (ExecutionException e) {
      // the JVM has never connected
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    family.forEach(ProcessHandle::destroyForcibly);
  }
}
