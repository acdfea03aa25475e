package dev.memdi.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The replies of a server to a fixed series of requests. Those of a real Redis are recorded in a
 * file, which {@code zcat} shows. It has a line for each reply, after the name of its command.
 */
public final class Transcript {
  private static final Path FOLDER = Path.of("src/test/resources/dev/memdi/command/replies");
  private static final CommandTable TABLE = StandardCommands.table();
  private static final int MAX_LINE = 120;
  private static final int SHOWN_REQUESTS = 8;

  private final Path file;
  private final List<String> requests = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();

  public Transcript(String name) {
    this.file = FOLDER.resolve(name + ".gz");
  }

  public void add(List<String> arguments, WireReply reply) {
    add(String.join(" ", arguments), commandOf(arguments) + " " + reply);
  }

  void addEvents(String channel, List<String> events) {
    add("the notifications", channel + " " + events);
  }

  private void add(String request, String line) {
    requests.add(shortened(request));
    lines.add(shortened(line));
  }

  /** The name of a request's row in the command table. */
  static String commandOf(List<String> arguments) {
    return TABLE
        .find(arguments.stream().limit(2).map(Bytes::utf8).toList())
        .map(Command::name)
        .orElse("unknown");
  }

  private static String shortened(String text) {
    String line = text.replace("\r", "\\r").replace("\n", "\\n");
    return line.length() <= MAX_LINE
        ? line
        : "%s... %08x".formatted(line.substring(0, MAX_LINE), line.hashCode());
  }

  /** Only for the replies of a real Redis. Writes the file if {@code -Dreplies.rewrite=true}. */
  public void recordOrCheck() throws IOException {
    if (Boolean.getBoolean("replies.rewrite")) {
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
        out.write((String.join("\n", lines) + "\n").getBytes(UTF_8));
      }
    }
    assertIsAsRecorded();
  }

  public void assertIsAsRecorded() throws IOException {
    List<String> recorded = recorded();
    for (int i = 0; i < Math.min(lines.size(), recorded.size()); i++) {
      if (!lines.get(i).equals(recorded.get(i))) {
        String last =
            String.join("\n", requests.subList(Math.max(0, i + 1 - SHOWN_REQUESTS), i + 1));
        throw new AssertionError(
            "line %d of %s, the reply to the last of:%n%s%nrecorded: %s%nreceived: %s"
                .formatted(i + 1, file, last, recorded.get(i), lines.get(i)));
      }
    }
    assertThat(lines.size()).as("the number of replies in %s", file).isEqualTo(recorded.size());
  }

  /** The recorded lines. */
  public List<String> recorded() throws IOException {
    assertThat(file)
        .as("to record it, run RedisRecordingTest with -Dreplies.rewrite=true")
        .exists();
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }
}
