package dev.memdi.multijvm;

import dev.memdi.Ports;
import dev.memdi.documents.ShellPage;
import dev.memdi.testing.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Runs the commands of a page, each once, in a directory where {@code ./memdi} is this build. The
 * real ports and pids differ from those on the page, so it translates them.
 */
final class PageRunner implements ShellPage.Shell, AutoCloseable {
  /**
   * A long backup or restore prints its progress, so on a slow machine a small one does as well.
   */
  private static final Pattern PROGRESS =
      Pattern.compile("(?m)^.*: (.* in total so far|\\d+ of \\d+ keys? written)\n");

  /** The pages omit this header of HTTP responses. */
  private static final Pattern DATE = Pattern.compile("(?m)^Date: .*\n");

  /** Commands that do not end, and so need their own terminal. */
  private static final Pattern GOES_ON =
      Pattern.compile("(\\./memdi local|curl -N|while ).*|.* &", Pattern.DOTALL);

  private static final String LOCAL = "./memdi local";

  private static final String KILL = "kill ";
  private static final int NODES = 3;

  private static final Pattern PORT = Pattern.compile("(?<=:|-p |port )\\d{4,5}\\b");
  private static final Pattern PID = Pattern.compile("\\b\\d{2,}\\b");

  private final Path directory;
  private final Map<String, String> ports = new LinkedHashMap<>();
  private final Map<String, String> pids = new LinkedHashMap<>();
  private final List<Terminal> terminals = new ArrayList<>();

  /** The length of each terminal's output before the last command. */
  private final Map<Terminal, Integer> read = new HashMap<>();

  /** Makes the shell's output look as it does in a terminal. */
  private static final String SHELL =
      """
      curl() { command curl -s "$@"; }
      redis-cli() { command redis-cli --no-raw "$@"; }
      """;

  private record Terminal(String command, Process process, Path output) {
    void end() {
      List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
      all.add(process.toHandle());
      all.forEach(ProcessHandle::destroyForcibly);
      all.forEach(one -> one.onExit().join());
    }
  }

  PageRunner(Path directory) throws IOException {
    this.directory = directory;
    List<Integer> shown = List.of(3001, 6381, 7381, 25521, 8381);
    List<Integer> first = shown.stream().map(_ -> Ports.free(NODES)).toList();
    for (int i = 0; i < shown.size(); i++) {
      for (int node = 0; node < NODES; node++) {
        ports.put("" + (shown.get(i) + node), "" + (first.get(i) + node));
      }
    }
    copy(Path.of("conf"), Files.createDirectory(directory.resolve("conf")));
    Path memdi = directory.resolve("memdi");
    Files.writeString(memdi, launcher(first));
    if (!memdi.toFile().setExecutable(true)) {
      throw new IOException("can't make " + memdi + " a program");
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(from, "*.*")) {
      for (Path file : files) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  private static String launcher(List<Integer> first) throws IOException {
    String java = String.join("' '", MemdiProcess.of(List.of(), List.of()).command());
    return """
    #!/bin/sh
    export MEMDI_COMMAND=./memdi
    export MEMDI_URL=http://127.0.0.1:%d
    if [ "$1" = local ]; then
      shift
      set -- local --base-http-port %d --base-resp-port %d --base-grpc-port %d \\
        --base-cluster-port %d --base-replica-port %d "$@"
    fi
    exec '%s' "$@"
    """
        .formatted(
            first.get(0),
            first.get(0),
            first.get(1),
            first.get(2),
            first.get(3),
            first.get(4),
            java);
  }

  @Override
  public String answer(String command, String shown) throws Exception {
    if (command.isEmpty()) {
      awaitWhatGoesOn(shown);
      return shown;
    }
    read(terminals);
    Terminal terminal = command.startsWith(LOCAL) ? local(command) : type(command);
    boolean continues = GOES_ON.matcher(command).matches();
    ExpectedOutput expected = new ExpectedOutput(continues ? shown + "…" : shown);
    Await.until(
        command,
        () ->
            Await.unless(
                continues
                    ? expected.match(printed(terminal)).isPresent()
                    : !terminal.process.isAlive(),
                "it says: " + printed(terminal)));
    Optional<Map<String, String>> match = expected.match(printed(terminal));
    match.ifPresent(pids::putAll);
    if (command.startsWith(KILL)) {
      awaitEnd(ofOurs(command));
      // discard the earlier output of clients that run in a loop
      read(terminals.stream().filter(one -> one.command.startsWith("while ")).toList());
    }
    return match.isPresent() ? shown : printed(terminal);
  }

  private void read(List<Terminal> some) throws IOException {
    for (Terminal one : some) {
      read.put(one, printed(one).length());
    }
  }

  private static void awaitEnd(String kill) {
    PID.matcher(kill)
        .results()
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.group())).stream())
        .forEach(process -> Await.until(kill, () -> Await.unless(!process.isAlive(), "it lives")));
  }

  /** A cluster that runs already, or in its place another, for they have the same ports. */
  private Terminal local(String command) throws IOException {
    for (Terminal one : terminals) {
      if (one.command.startsWith(LOCAL) && one.process.isAlive()) {
        if (one.command.equals(command) && one.process.children().count() == NODES) {
          return one;
        }
        one.end();
      }
    }
    return type(command);
  }

  /** The answer of a command that was given before; then somebody presses Ctrl-C. */
  private void awaitWhatGoesOn(String shown) throws Exception {
    List<Terminal> open = terminals.stream().filter(one -> one.process.isAlive()).toList();
    List<Terminal> said = new ArrayList<>();
    Await.until(
        shown,
        () -> {
          for (Terminal one : open) {
            if (ExpectedOutput.isIn(printed(one).substring(read.getOrDefault(one, 0)), shown)) {
              said.add(one);
            }
          }
          return Await.unless(!said.isEmpty(), "said is " + printed(open.getLast()));
        });
    said.getFirst().end();
  }

  private Terminal type(String command) throws IOException {
    String here = command.startsWith(KILL) ? ofOurs(command) : with(ports, command);
    String script = SHELL + here.replaceFirst("^\\./memdi", "exec ./memdi").replaceFirst(" &$", "");
    Path output = directory.resolve("terminal-" + terminals.size());
    Process process =
        new ProcessBuilder("bash", "-c", script)
            .directory(directory.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    Terminal terminal = new Terminal(command, process, output);
    terminals.add(terminal);
    return terminal;
  }

  /** Ensures that only processes which this test has started are killed. */
  private String ofOurs(String kill) {
    return PID.matcher(kill)
        .replaceAll(pid ->
            Optional.ofNullable(pids.get(pid.group()))
                .orElseThrow(() -> new AssertionError(pid.group() + " was not started here")));
  }

  /**
   * Returns the output as the page shows it: with the page's ports, and the shell's line for a
   * background job.
   */
  private String printed(Terminal terminal) throws IOException {
    Map<String, String> back = new LinkedHashMap<>();
    ports.forEach((shown, here) -> back.put(here, shown));
    String all = with(back, Files.readString(terminal.output)).replace("\r", "");
    String printed =
        DATE.matcher(PROGRESS.matcher(all).replaceAll("")).replaceAll("").stripTrailing();
    return terminal.command.endsWith(" &") ? "[1] " + terminal.process.pid() + printed : printed;
  }

  private static String with(Map<String, String> others, String text) {
    return PORT.matcher(text)
        .replaceAll(number -> others.getOrDefault(number.group(), number.group()));
  }

  @Override
  public void close() {
    terminals.forEach(Terminal::end);
  }
}
