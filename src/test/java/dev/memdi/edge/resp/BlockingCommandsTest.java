package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blocking commands as clients of the Redis protocol see them. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class BlockingCommandsTest {
  private static final GuardedRespNode node = new GuardedRespNode();
  private static final String Q = "{b}q";
  private static final String OTHER = "{b}other";

  private final List<RawRespClient> opened = new ArrayList<>();
  private RawRespClient admin;

  @BeforeEach
  void prepare() {
    node.access().reset();
    admin = connect();
    admin.call("DEL", Q, OTHER);
    awaitBlocked(0);
  }

  @AfterEach
  void close() {
    opened.forEach(RawRespClient::close);
  }

  private RawRespClient connect() {
    opened.add(node.admin());
    return opened.getLast();
  }

  private int info(String field) {
    return Integer.parseInt(
        admin.call("INFO", "clients").replaceAll("(?s).*\n" + field + ":(\\d+).*", "$1"));
  }

  private void awaitBlocked(int clients) {
    while (info("blocked_clients") != clients) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  private RawRespClient blocked(String command) {
    return blocked(connect(), command);
  }

  private RawRespClient blocked(RawRespClient client, String command) {
    int before = info("blocked_clients");
    client.send(command.split(" "));
    awaitBlocked(before + 1);
    return client;
  }

  private static String id(RawRespClient client) {
    return client.call("CLIENT", "ID").replaceAll("\\D", "");
  }

  private void assertNothingTakes() {
    admin.call("RPUSH", Q, "kept");
    assertThat(admin.call("LPOP", Q)).contains("kept");
  }

  @Test
  void waitersAreServedInOrderAndBeforeANewClient() {
    List<RawRespClient> waiters = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      waiters.add(blocked("BLPOP " + OTHER + " " + Q + " 0"));
    }
    admin.write("RPUSH " + Q + " e0\r\nBLPOP " + Q + " 0.01\r\n");
    assertThat(admin.read()).contains("1");
    assertThat(admin.read()).doesNotContain("e0");
    admin.call("RPUSH", Q, "e1", "e2", "e3", "e4", "e5", "e6");
    for (int i = 0; i < 6; i++) {
      assertThat(waiters.get(i).read()).contains("e" + i);
    }
    assertThat(admin.call("BLPOP", Q, "0")).contains("e6");
  }

  @Test
  void pipelinedCommandsKeepTheirOrder() {
    RawRespClient client = connect();
    client.write("SET %s before\r\nBLPOP %s 0\r\nSET %1$s after\r\n".formatted(OTHER, Q));
    awaitBlocked(1);
    assertThat(client.read()).contains("OK");
    assertThat(admin.call("GET", OTHER)).contains("before");
    admin.call("RPUSH", Q, "job");
    assertThat(client.read()).contains("job");
    assertThat(client.read()).contains("OK");
    assertThat(admin.call("GET", OTHER)).contains("after");
  }

  @Test
  void keyOfAnotherTypeServesOnlyItsOwnWaiters() {
    RawRespClient popper = blocked("BLPOP " + Q + " 0");
    RawRespClient reader = blocked("XREAD BLOCK 0 STREAMS " + Q + " $");
    admin.call("SET", Q, "text");
    admin.call("DEL", Q);
    admin.call("XADD", Q, "*", "f", "entry");
    assertThat(reader.read()).contains("entry");
    admin.call("DEL", Q);
    admin.call("RPUSH", Q, "job");
    assertThat(popper.read()).contains("job");
  }

  @Test
  void waitersOfATransactionComeBeforeThoseThatAMoveFeeds() {
    String moved = "{b}moved";
    RawRespClient mover = blocked("BLMOVE " + Q + " " + moved + " LEFT LEFT 0");
    RawRespClient earlier = blocked("BLPOP " + OTHER + " 0");
    RawRespClient later = blocked("BLPOP " + OTHER + " " + moved + " 0");
    admin.call("MULTI");
    admin.call("RPUSH", Q, "first");
    admin.call("RPUSH", OTHER, "second");
    admin.call("EXEC");
    assertThat(mover.read()).contains("first");
    assertThat(later.read()).contains("first");
    assertThat(earlier.read()).contains("second");
  }

  @Test
  void moveFeedsTheNextWaiterAndFailsAtADestinationOfAnotherType() {
    RawRespClient last = blocked("BLPOP " + OTHER + " 0");
    RawRespClient mover = blocked("BLMOVE " + Q + " " + OTHER + " LEFT LEFT 0");
    admin.call("RPUSH", Q, "job");
    assertThat(List.of(mover.read(), last.read())).allMatch(reply -> reply.contains("job"));

    blocked(mover, "BLMOVE " + Q + " " + OTHER + " LEFT LEFT 0");
    blocked(last, "BLPOP " + Q + " 0");
    admin.call("SET", OTHER, "text");
    admin.call("RPUSH", Q, "next");
    assertThat(mover.read()).contains("WRONGTYPE");
    assertThat(last.read()).contains("next");
  }

  @Test
  void eachReaderAndEachGroupGetsAnEntry() {
    admin.call("XGROUP", "CREATE", Q, "a", "$", "MKSTREAM");
    admin.call("XGROUP", "CREATE", Q, "b", "$");
    String group = "XREADGROUP GROUP %s BLOCK 0 STREAMS " + Q + " >";
    RawRespClient first = blocked(group.formatted("a 1"));
    RawRespClient second = blocked(group.formatted("a 2"));
    RawRespClient ofB = blocked(group.formatted("b 1"));
    RawRespClient reader = blocked("XREAD BLOCK 0 STREAMS " + Q + " $");
    RawRespClient another = blocked("XREAD BLOCK 0 STREAMS " + Q + " $");
    assertThat(info("total_blocking_keys")).isOne();
    assertThat(info("total_blocking_keys_on_nokey")).isOne();
    admin.call("XADD", Q, "*", "f", "entry");
    assertThat(List.of(first, ofB, reader, another)).allMatch(it -> it.read().contains("entry"));
    admin.call("DEL", Q);
    assertThat(second.read()).contains("NOGROUP");
    assertThat(info("total_blocking_keys_on_nokey")).isZero();

    RawRespClient leaving = blocked("BLPOP " + Q + " " + OTHER + " " + Q + " 0");
    assertThat(info("total_blocking_keys")).isEqualTo(2);
    leaving.close();
    Await.that("its keys are forgotten", () -> info("total_blocking_keys") == 0);
  }

  @Test
  void clientUnblockEndsTheWaitAndClientListShowsIt() {
    RawRespClient client = connect();
    String id = id(client);
    String timedOut = client.call("BLPOP", Q, "0.001");
    assertThat(admin.call("CLIENT", "UNBLOCK", id)).contains("0");
    blocked(client, "BLPOP " + Q + " 0");
    assertThat(admin.call("CLIENT", "LIST", "ID", id)).contains("flags=b");
    assertThat(admin.call("CLIENT", "UNBLOCK", id)).contains("1");
    assertThat(client.read()).isEqualTo(timedOut);
    blocked(client, "BLPOP " + Q + " 0");
    admin.call("CLIENT", "UNBLOCK", id, "error");
    assertThat(client.read()).contains("UNBLOCKED client unblocked");
    assertNothingTakes();
  }

  @Test
  void closedAndKilledConnectionsTakeNothing() {
    blocked("BLPOP " + Q + " 0").close();
    awaitBlocked(0);
    blocked("BLPOP " + Q + " 0").sendNoMore();
    awaitBlocked(0);
    RawRespClient killed = connect();
    String id = id(killed);
    blocked(killed, "BLPOP " + Q + " 0");
    admin.call("CLIENT", "KILL", "ID", id);
    assertNothingTakes();
  }

  @Test
  void closeIsNoticedBehindMuchInputWhichIsNotExecuted() {
    RawRespClient client = blocked("BLPOP " + Q + " 0");
    client.write(("SET " + OTHER + " " + "v".repeat(1000) + "\r\n").repeat(16_000));
    client.close();
    awaitBlocked(0);
    assertNothingTakes();
    assertThat(admin.call("EXISTS", OTHER)).contains("0");
  }

  @Test
  void halfClosedClientGetsAnElementThatIsThere() {
    admin.call("RPUSH", Q, "job");
    RawRespClient client = connect();
    client.send("BLPOP", Q, "0");
    client.sendNoMore();
    assertThat(client.read()).contains("job");
  }

  @Test
  void userWhoHasLostThePermissionTakesNothing() {
    node.access().with("shop", "secret", "read default/{b}", "write default/{b}");
    RawRespClient shop = connect();
    assertThat(shop.call("AUTH", "shop", "secret")).contains("OK");
    blocked(shop, "BLPOP " + Q + " 0");
    RawRespClient next = blocked("BLPOP " + Q + " 0");
    node.access().with("shop", "secret", "read default/{b}");
    admin.call("RPUSH", Q, "job");
    assertThat(shop.read()).contains("NOPERM");
    assertThat(next.read()).contains("job");
  }
}
