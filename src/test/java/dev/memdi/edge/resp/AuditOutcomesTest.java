package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Each audited command has one line, with the outcome that its client got. */
@Tag("cluster")
@SharesClusters
@ResourceLock("memdi.audit")
class AuditOutcomesTest {
  private final LogLines audit = new LogLines("memdi.audit");
  private final RawRespClient client = RespNode.sharedOne().raw(0);
  @TempDir private Path data;

  /** The logger also gets the lines of other tests. */
  @BeforeEach
  void authenticate() {
    client.call("ACL SETUSER auditor on >word ~* +@all".split(" "));
    assertThat(client.call("AUTH", "auditor", "word")).isEqualTo("+OK");
  }

  @AfterEach
  void close() {
    client.call("RESET");
    client.call("ACL", "DELUSER", "auditor");
    client.close();
    audit.close();
  }

  /** The lines of these commands, each as its action, target and outcome. */
  private List<String> linesOf(String... commands) {
    audit.lines().clear();
    for (String command : commands) {
      client.call(command.split(" "));
    }
    return lines();
  }

  private List<String> lines() {
    return audit.lines().stream()
        .filter(line -> line.contains("\"user\":\"auditor\""))
        .filter(line -> !line.contains("\"action\":\"sign-in\"")) // no command of an operator
        .map(line -> line.replaceAll(".*\"action\":|\"\\w+\":|[\"}]", ""))
        .toList();
  }

  @Test
  void refusedCommandsHaveFailed() {
    assertThat(
            linesOf(
                "ACL SETUSER typo nonsense",
                "CONFIG SET nonsense 1",
                "ACL DELUSER default",
                "CLIENT KILL 127.0.0.1:1",
                "BGSAVE now",
                "FT.CONFIG SET nonsense 1"))
        .containsExactly(
            "acl|setuser,typo,failed",
            "config|set,nonsense,failed",
            "acl|deluser,default,failed",
            "client|kill,127.0.0.1:1,failed",
            "bgsave,now,failed",
            "ft.config|set,nonsense,failed");
  }

  @Test
  void executedCommandsAreDone() {
    assertThat(linesOf("ACL LOG RESET", "CLIENT UNBLOCK 0", "SLOWLOG RESET", "PING"))
        .containsExactly("acl|log,RESET,done", "client|unblock,0,done", "slowlog|reset,,done");
  }

  /** The change would outlast a crash, after which no line with its outcome can follow. */
  @Test
  void changeOfTheClusterHasALineBeforeItBegins() {
    assertThat(linesOf("ACL SETUSER auditor on"))
        .startsWith("acl|setuser,auditor,started")
        .endsWith("acl|setuser,auditor,done");
    assertThat(linesOf("CONFIG SET maxmemory 0"))
        .startsWith("config|set,maxmemory,started")
        .endsWith("config|set,maxmemory,done");
  }

  @Test
  void changeOfAUserHasItsRulesWithoutSecretsUnlessItFails() {
    assertThat(linesOf("ACL SETUSER auditor >other <other %R~a:* -del", "ACL SETUSER auditor <no"))
        .filteredOn(line -> line.startsWith("change-user"))
        .containsExactly("change-user,auditor,done,[>***,<***,%R~a:*,-del]");
  }

  private RespNode startDurable() {
    return RespNode.startAtPorts(
        3,
        node ->
            "memdi.node.data = \"%s\", memdi.cluster.durability = sync"
                .formatted(data.resolve("node-" + node)));
  }

  private void beginSaveWithoutMajority(
      RespNode nodes, RawRespClient operator, RawRespClient saver) {
    operator.call("ACL SETUSER auditor on >word ~* +@all".split(" "));
    assertThat(saver.call("AUTH", "auditor", "word")).isEqualTo("+OK");
    nodes.kill(1);
    nodes.kill(2);
    saver.send("SAVE");
    Await.that("SAVE runs", () -> operator.call("CLIENT", "LIST").contains("cmd=save"));
    assertThat(lines()).isEmpty();
  }

  @Test
  void saveHasOneLineIfItsConnectionClosesFirst() {
    try (RespNode node = startDurable();
        RawRespClient operator = node.raw(0);
        RawRespClient saver = node.raw(0)) {
      String id = saver.call("CLIENT", "ID").substring(1);
      beginSaveWithoutMajority(node, operator, saver);
      assertThat(operator.call("CLIENT", "KILL", "ID", id)).isEqualTo(":1");
      node.restart(1);
      Await.that("SAVE has a line", () -> !lines().isEmpty());
    }
    assertThat(lines()).containsExactly("save,,done");
  }

  @Test
  void saveIsUnknownIfItsNodeStopsFirst() {
    RespNode node = startDurable();
    try (RawRespClient operator = node.raw(0);
        RawRespClient saver = node.raw(0);
        node) {
      beginSaveWithoutMajority(node, operator, saver);
    }
    Await.that("SAVE has a line", () -> !lines().isEmpty());
    assertThat(lines()).containsExactly("save,,unknown");
  }

  @Test
  void queuedCommandsHaveALineOnlyWhenTheyRun() {
    assertThat(linesOf("MULTI", "ACL LOG RESET", "DISCARD")).isEmpty();
    assertThat(linesOf("MULTI", "ACL LOG RESET", "SAVE", "EXEC")).containsExactly("save,,failed");
    assertThat(linesOf("WATCH audited", "SET audited 1", "MULTI", "ACL LOG RESET", "EXEC"))
        .isEmpty();
    assertThat(linesOf("MULTI", "CLIENT UNBLOCK x", "ACL LOG RESET", "DEL audited", "EXEC"))
        .containsExactly("client|unblock,x,failed", "acl|log,RESET,done");
    assertThat(linesOf("MULTI", "ACL LOG RESET", "CONFIG SET nonsense 1", "EXEC"))
        .as("a refusal that discards the transaction")
        .containsExactly("config|set,nonsense,failed");
  }

  @Test
  void refusedChangesOfScriptsAndIndexesHaveFailed() {
    for (String command :
        List.of(
            "FUNCTION LOAD nonsense",
            "FUNCTION DELETE nonsense",
            "FUNCTION RESTORE nonsense",
            "FUNCTION KILL",
            "FT.DROPINDEX nonsense",
            "FT.ALIASDEL nonsense")) {
      assertThat(linesOf(command)).as(command).singleElement().asString().endsWith(",failed");
    }
    assertThat(linesOf("MULTI", "FUNCTION DELETE nonsense", "EXEC"))
        .containsExactly("function|delete,default,failed");
  }
}
