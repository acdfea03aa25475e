package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Documents and Bloom filters give the replies that Redis documents and its clients expect. */
@Tag("cluster")
@SharesClusters
class DocumentedRepliesTest {
  private static final Path REPLIES =
      Path.of("src/test/resources/dev/memdi/command/document/replies.txt");

  @ParameterizedTest(name = "RESP{0}, in MULTI: {1}")
  @CsvSource({"2, false", "3, false", "2, true", "3, true"})
  void commandsGiveTheDocumentedReplies(int protocol, boolean inMulti) throws IOException {
    List<String> differences = new ArrayList<>();
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      client.call("HELLO", "" + protocol);
      client.call("FLUSHALL");
      for (String line : Files.readAllLines(REPLIES)) {
        if (line.isEmpty() || line.startsWith("#")) {
          continue;
        }
        List<String> columns = List.of(line.split(" => "));
        List<String> command = List.of(columns.getFirst().split(" "));
        String expected = protocol == 2 ? columns.get(1) : columns.getLast();
        String actual = text(inMulti ? inMulti(client, command) : client.exactly(command));
        if (expected.startsWith("-") ? !actual.startsWith(expected) : !actual.equals(expected)) {
          differences.add("\n" + line + ", but was " + actual);
        }
      }
    }
    assertThat(differences).isEmpty();
  }

  private static WireReply inMulti(RawRespClient client, List<String> command) {
    List<WireReply> replies = client.pipeline(List.of(List.of("MULTI"), command, List.of("EXEC")));
    return replies.get(1).kind() == '-' ? replies.get(1) : replies.getLast().items().getFirst();
  }

  static String text(WireReply reply) {
    String items =
        reply.items().stream()
            .map(DocumentedRepliesTest::text)
            .collect(Collectors.joining(" ", "(", ")"));
    return switch (reply.kind()) {
      case '"' -> reply.text();
      case '$', '_' -> "nil";
      case '*' -> reply.text().equals("-1") ? "nil" : items;
      case '%' -> "%" + items;
      default -> reply.toString();
    };
  }
}
