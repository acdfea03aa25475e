package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.clients.NpmPrograms;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The README's example of BullMQ. It is a Sentinel client, so its own node is the primary. */
final class ReadmeQueue implements AutoCloseable {
  private static final Pattern EXAMPLE =
      Pattern.compile("(?s)```js\n(.*?)```\\s+It prints `(.*?)`");
  private static final String PORTS = "[6381, 6382, 6383]";

  private final String line;
  private final Path output;
  private final Process process;

  ReadmeQueue(List<Node> nodes, Path logs) throws IOException {
    Matcher example = EXAMPLE.matcher(Files.readString(Path.of("README.md")));
    assertThat(example.find()).as("an example in JavaScript").isTrue();
    assertThat(example.group(1)).contains(PORTS);
    String source =
        example.group(1).replace(PORTS, nodes.stream().map(Node::respPort).toList().toString());
    line = example.group(2);
    output = logs.resolve("readme.txt");
    process =
        NpmPrograms.node(List.of("--input-type=module", "--eval", source))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  long jobs() throws IOException {
    return Files.readAllLines(output).stream().filter(line::equals).count();
  }

  void awaitJobs(long count) {
    Await.until(line, () -> Await.unless(jobs() >= count, "it says: " + Files.readString(output)));
    assertThat(output).content().as("no stack trace").doesNotContain("\n    at ");
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
