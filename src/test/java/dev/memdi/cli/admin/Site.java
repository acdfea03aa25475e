package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.command.KeyspaceState;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A cluster with its client ports, and the commands that an operator runs against it. */
public final class Site implements AutoCloseable {
  /** A command that runs until it is closed. */
  public static final class Running implements AutoCloseable {
    private final StringWriter output = new StringWriter();
    private final CompletableFuture<Integer> code = new CompletableFuture<>();
    private final Thread thread;

    private Running(CommandLine parent, String... arguments) {
      parent.setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true));
      thread = Thread.ofPlatform().daemon().start(() -> code.complete(parent.execute(arguments)));
    }

    public String output() {
      return output.toString();
    }

    public void awaitOutput(String text) {
      Await.value("the command prints " + text, this::output, it -> it.contains(text));
    }

    public int awaitExit() {
      Await.that("the command ends", code::isDone);
      return code.join();
    }

    @Override
    public void close() {
      thread.interrupt();
      awaitExit();
    }
  }

  public final RespNode nodes;
  private final String urls;
  private Map<String, String> variables = Map.of();

  public Site(int size, String settings) {
    this(size, _ -> settings);
  }

  public Site(int size, IntFunction<String> settings) {
    nodes =
        RespNode.startEach(
            size, n -> settings.apply(n) + "\nmemdi.node.http { enabled = on, port = 0 }");
    urls =
        IntStream.range(0, size)
            .mapToObj(n -> nodes.cluster().httpUri(n).toString())
            .collect(Collectors.joining(","));
  }

  /** One node on disk, which can have users. */
  public static Site onDisk(Path directory, String settings) {
    return new Site(
        1,
        "memdi.cluster.durability = async\nmemdi.node.data = \"%s\"\n%s"
            .formatted(directory, settings));
  }

  public String urls() {
    return urls;
  }

  /** All further commands and clients authenticate so. */
  public void signIn(String user, String secret) {
    variables = Map.of("MEMDI_USER", user, "MEMDI_SECRET", secret);
  }

  public RawRespClient client() {
    RawRespClient client = nodes.raw(0);
    if (!variables.isEmpty()) {
      assertThat(client.call("AUTH", variables.get("MEMDI_USER"), variables.get("MEMDI_SECRET")))
          .isEqualTo("+OK");
    }
    return client;
  }

  /** Runs commands whose words are separated by spaces, and returns the last reply. */
  public String call(String... commands) {
    try (RawRespClient client = client()) {
      return Stream.of(commands)
          .map(it -> client.call(it.split(" ")))
          .reduce((_, last) -> last)
          .orElseThrow();
    }
  }

  public KeyspaceState state() {
    try (RawRespClient client = client()) {
      return KeyspaceState.read(client);
    }
  }

  private CommandLine parent(Object command) {
    Map<String, String> all = new HashMap<>(variables);
    all.put("MEMDI_URL", urls);
    return Ended.with(all, command);
  }

  public Ended run(Object command, Object... arguments) {
    return Ended.run(
        parent(command), Stream.of(arguments).map(Object::toString).toArray(String[]::new));
  }

  /** Returns all that the command has printed. */
  public String succeed(Object command, Object... arguments) {
    Ended ended = run(command, arguments);
    assertThat(ended.code()).as(ended.out() + ended.err()).isZero();
    return ended.out() + ended.err();
  }

  /** Returns the complaint. */
  public String fail(Object command, Object... arguments) {
    Ended ended = run(command, arguments);
    assertThat(ended.code()).as(ended.out() + ended.err()).isOne();
    return ended.err();
  }

  public Running start(Object command, Object... arguments) {
    CommandLine parent = parent(command);
    var words = Stream.concat(parent.getSubcommands().keySet().stream(), Stream.of(arguments));
    return new Running(parent, words.map(Object::toString).toArray(String[]::new));
  }

  /** Starts an archiver, and waits for its first base. */
  public Running archive(Path target, String every) {
    Running archiver = start(new ArchiveCommand(), target, "--every", every);
    archiver.awaitOutput("default: stored a base");
    return archiver;
  }

  /** Waits until the archive has all earlier writes. */
  public void awaitArchived(Path target) {
    String name = "archived:" + System.nanoTime();
    assertThat(call("SET " + name + " yes", "DEL " + name)).isEqualTo(":1");
    Await.that(
        "a point with the last write",
        () ->
            run(new ArchiveCommand(), "--changes", target, "--key", name).out().contains(": del"));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
