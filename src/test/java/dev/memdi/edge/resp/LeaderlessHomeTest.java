package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Caller;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Origin;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.command.CommandException;
import dev.memdi.config.FixedLimits;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.CommandSubmission;
import dev.memdi.routing.guard.GuardedRouter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that know nothing of keyspaces can use one without leaders. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class LeaderlessHomeTest {
  @Test
  void connectionsBeginInAKeyspaceWithoutLeaders() {
    String config =
        """
        memdi.keyspaces = [ { name = default }, { name = carts, mode = leaderless } ]
        memdi.node.resp { keyspace = carts, notify-keyspace-events = "KA" }
        """;
    try (RespNode nodes = RespNode.start(1, config);
        RawRespClient client = nodes.raw(0);
        RawRespClient listener = nodes.raw(0)) {
      listener.call("SUBSCRIBE", "__keyspace@0__:a");
      assertThat(client.call("SET", "a", "1")).isEqualTo("+OK");
      assertThat(client.call("CLIENT", "KEYSPACE")).isEqualTo("carts");
      assertThat(client.call("GET", "a")).isEqualTo("1");
      assertThat(client.call("DBSIZE")).isEqualTo(":1");
      assertThat(listener.read()).isEqualTo("[message, __keyspace@0__:a, set]");
      client.call("DEL", "a");
      client.call("HSET", "a", "f", "1", "g", "2");
      client.call("HINCRBYFLOAT", "a", "f", "0.5");
      client.call("HDEL", "a", "f", "g");
      client.call("SADD", "a", "x", "y");
      client.call("SPOP", "a");
      for (String event : List.of("del", "hset", "hincrbyfloat", "hdel", "del", "sadd", "spop")) {
        assertThat(listener.read()).isEqualTo("[message, __keyspace@0__:a, " + event + "]");
      }
    }
  }

  private static final String COMMANDS =
      """
      GET a; SET a 1; SET a 2 NX; SET a 3 XX GET; INCR a; APPEND a x; INCR a; STRLEN a; GETSET a 5
      MSET a 1 b 2 c 3; MSETNX a 1 d 2; HSET h f 1 g 2; MGET a h b none; GET h; EXISTS a h none
      HGETALL h; HINCRBY h f 2; HDEL h g; SADD s x; SMEMBERS s; SPOP s; TYPE h; EXPIRE b 1000
      PERSIST b; TTL b; RENAME a b; RENAME {t}a {t}b; GETDEL c; DEL a b none; LPUSH l 1; SET a
      SET a 1 EX 0; ZCARD z; OBJECT FREQ a; INCRBYFLOAT n 0.5; SETNX n 1; COPY n m; UNLINK h n
      """;

  /** HTTP and gRPC submit their commands in this way. */
  @Test
  void otherEdgesReplyAsTheRedisProtocolDoes() {
    String config =
        """
        memdi.keyspaces = [
          { name = default }, { name = one, mode = leaderless }, { name = two, mode = leaderless }
        ]
        memdi.node.resp.keyspace = one
        """;
    try (RespNode nodes = RespNode.start(1, config);
        RawRespClient client = nodes.raw(0)) {
      Router router = nodes.cluster().node(0).routers().home("two");
      for (String line : COMMANDS.split("; |\n")) {
        assertThat(submit(router, line))
            .as(line)
            .isEqualTo(client.call(line.split(" ")).replace("keyspace one", "keyspace two"));
      }

      FixedAccess access = new FixedAccess().withAnonymous("read,write two/x");
      Caller caller = access.anonymous(new Origin("http", "127.0.0.1"));
      Router guarded =
          new GuardedRouter(
              router, caller, FixedAccess.NO_AUDIT, () -> FixedLimits.of(99, 99, 99, 99, 1 << 20));
      assertThat(router.shardOf(Key.utf8("x"))).isNotEqualTo(router.shardOf(Key.utf8("y")));
      assertThat(submit(guarded, "MSET x 1 y 2")).startsWith("-NOPERM");
      assertThat(submit(guarded, "GET x")).isEqualTo("nil");
    }
  }

  private static String submit(Router router, String line) {
    CompletableFuture<Outcome> done = new CompletableFuture<>();
    var _ =
        CommandSubmission.submit(
            router,
            /* database= */ 0,
            Stream.of(line.split(" ")).map(Bytes::utf8).toList(),
            System.currentTimeMillis(),
            1,
            operation ->
                new Request(operation, Ack.QUORUM, Consistency.LOCAL, Duration.ofMinutes(1)),
            100,
            new CommandSubmission.Recipient(false, () -> false, Pacing.ORDERED),
            done::complete);
    return done.join() instanceof Outcome.Refused(Refusal why)
        ? "-" + CommandException.line(why)
        : show(((Result.Replied) ((Outcome.Done) done.join()).result()).value());
  }

  private static String show(ReplyValue reply) {
    return switch (reply) {
      case ReplyValue.Simple(String line) -> "+" + line;
      case ReplyValue.Int(long number) -> ":" + number;
      case ReplyValue.Bulk(Bytes bytes) -> bytes.utf8();
      case ReplyValue.Null _ -> "nil";
      case ReplyValue.Aggregate all ->
          all.elements().stream()
              .flatMap(item ->
                  item instanceof ReplyValue.Aggregate pair
                      ? pair.elements().stream()
                      : Stream.of(item))
              .map(LeaderlessHomeTest::show)
              .toList()
              .toString();
      default -> reply.toString();
    };
  }
}
