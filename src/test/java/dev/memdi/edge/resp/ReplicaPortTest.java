package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.command.SampleRequests;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The port that answers as a Redis replica. The expected errors are those of Redis 7.4. */
@Tag("cluster")
@SharesClusters
class ReplicaPortTest {
  private static final String READONLY = "-READONLY You can't write against a read only replica.";
  private static final String CALL = "return redis.call(unpack(ARGV))";

  private final int port = Ports.free();
  private final RespNode node =
      RespNode.sharedOne().server("memdi.node.resp-replica { enabled = on, port = " + port + " }");
  private final RawRespClient master = node.raw(0);
  private final RawRespClient replica = new RawRespClient(port);

  @AfterEach
  void close() {
    master.close();
    replica.close();
  }

  @Test
  void onlyTheReplicaPortReportsTheRoleOfAReplica() {
    assertThat(replica.call("ROLE")).startsWith("[slave, 127.0.0.1, ");
    assertThat(replica.call("INFO"))
        .contains("\nrole:slave\r", "\nmaster_host:127.0.0.1\r", "\ntcp_port:" + port + "\r");
    assertThat(replica.call("HELLO", "2")).contains("mode, standalone, role, replica");
    assertThat(master.call("ROLE")).isEqualTo("[master, :0, []]");
    assertThat(master.call("INFO")).contains("\nrole:master\r").doesNotContain("master_host");
    assertThat(master.call("HELLO", "2")).contains("role, master");
  }

  @Test
  void replicaPortSharesKeysMessagesAndClientsWithTheRedisPort() {
    master.call("SET", "k", "v");
    assertThat(replica.call("GET", "k")).isEqualTo("v");
    assertThat(replica.call("EVAL", CALL, "0", "GET", "k")).isEqualTo("v");
    assertThat(master.call("CLIENT", "LIST")).contains("laddr=127.0.0.1:" + port);
    master.call("SUBSCRIBE", "news");
    assertThat(replica.call("PUBLISH", "news", "x")).isEqualTo(":1");
    assertThat(master.read()).isEqualTo("[message, news, x]");
  }

  @Test
  void everyWriteOfTheTableIsRefusedAndAbortsItsTransaction() {
    List<Command> writes =
        StandardCommands.table().all().stream().filter(it -> it.has(Command.Flag.WRITE)).toList();
    assertThat(writes).extracting(Command::name).contains("set", "flushall", "function|load");
    for (Command command : writes) {
      List<String> arguments = new ArrayList<>(List.of(command.name().split("\\|", -1)));
      arguments.addAll(Collections.nCopies(Math.abs(command.arity()) - arguments.size(), "1"));
      assertThat(call(arguments)).as(command.name()).isEqualTo(READONLY);
      replica.call("MULTI");
      assertThat(call(arguments)).as(command.name()).isEqualTo(READONLY);
      assertThat(replica.call("EXEC")).as(command.name()).startsWith("-EXECABORT");
    }
    assertThat(master.call("DBSIZE")).isEqualTo(":0");
  }

  /** The transactions keep blocking reads from waiting. */
  @Test
  void dataCommandsAreServedUnlessTheyWriteAlsoInScripts() {
    for (var row :
        SampleRequests.groups().stream().flatMap(it -> it.commands().stream()).toList()) {
      Command command = StandardCommands.table().named(row.name()).orElseThrow();
      List<String> request = SampleRequests.of(row).getLast();
      List<String> script = Stream.concat(Stream.of("EVAL", CALL, "0"), request.stream()).toList();
      if (!command.has(Command.Flag.WRITE)) {
        assertThat(inTransaction(request) + inTransaction(script))
            .as("%s", request)
            .doesNotContain("READONLY", "NOREPLICAS", "internal error");
      } else if (!command.isNoScript()) {
        assertThat(call(script)).as("%s", request).startsWith(READONLY);
      }
    }
    assertThat(master.call("INFO", "keyspace")).doesNotContain("keys=");
  }

  @Test
  void scriptsAndFunctionsMustDeclareThatTheyDoNotWrite() {
    master.call(
        "FUNCTION",
        "LOAD",
        """
        #!lua name=replicas
        redis.register_function('may_write', function() return 1 end)
        redis.register_function{function_name='reads', callback=function() return 1 end, flags={'no-writes'}}
        """);
    assertThat(replica.call("FCALL", "may_write", "0")).isEqualTo(READONLY);
    assertThat(replica.call("FCALL", "reads", "0")).isEqualTo(":1");
    master.call("FUNCTION", "DELETE", "replicas");
    assertThat(replica.call("EVAL", "#!lua\nreturn 1", "0")).isEqualTo(READONLY);
    assertThat(replica.call("EVAL", "#!lua flags=no-writes\nreturn 1", "0")).isEqualTo(":1");
    assertThat(replica.call("EVAL", "return {1, redis.pcall('set', 'k', 'v')}", "0"))
        .isEqualTo("[:1, " + READONLY + "]");
    String sha = replica.call("SCRIPT", "LOAD", CALL);
    assertThat(inTransaction(List.of("EVALSHA", sha, "0", "SET", "k", "v")))
        .startsWith("[" + READONLY);
    assertThat(inTransaction(List.of("EVAL", "#!lua\nreturn 1", "0"))).contains(READONLY);
    assertThat(master.call("EXISTS", "k")).isEqualTo(":0");
  }

  @Test
  void runsOfPlainSetsAndTheJavaClientAreRefused() {
    replica.write("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n".repeat(50));
    assertThat(Stream.generate(replica::read).limit(50)).containsOnly(READONLY);
    replica.call("HELLO", "3");
    assertThat(replica.call("MEMDI", "HELLO", "4")).isEqualTo(READONLY);
    assertThat(replica.call("MEMDI", "DO", "x")).isEqualTo(READONLY);
  }

  private String call(List<String> arguments) {
    return replica.call(arguments.toArray(String[]::new));
  }

  private String inTransaction(List<String> arguments) {
    replica.call("MULTI");
    String queued = call(arguments);
    String executed = replica.call("EXEC");
    return queued.equals("+QUEUED") ? executed : queued;
  }
}
