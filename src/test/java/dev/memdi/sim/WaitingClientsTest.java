package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.routing.BlockingCall;
import dev.memdi.sim.engine.PacketFate;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cost of waiting clients, and their fate while a shard has no leader. */
@Tag("long")
class WaitingClientsTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard();
  private static final Duration MOMENT = Duration.ofMillis(50);

  private final World world = new World(1, RunTrace.ofHash());
  private final Cluster cluster =
      new Cluster(world, SCENARIO, new Watchers(world, new Coverage(), SCENARIO.bug().lossRules()));
  private final QueueClients clients = new QueueClients(world);
  private final List<Outcome> outcomes = new ArrayList<>();
  private Cluster.Life leader;
  private Cluster.Life follower;

  @BeforeEach
  void start() {
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(30))).isTrue();
    world.run(Duration.ofSeconds(5));
    leader = cluster.life(cluster.leaderOf(0).orElseThrow()).orElseThrow();
    follower =
        cluster.lives().stream().filter(life -> !life.equals(leader)).findFirst().orElseThrow();
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private BlockingCall block(Cluster.Life life, String command) {
    return clients.block(life, command, outcomes::add);
  }

  private List<String> received() {
    return outcomes.stream()
        .flatMap(outcome -> QueueClients.elements(QueueClients.reply(outcome)).stream())
        .toList();
  }

  /** The number of writes in the log during a task, and for a while after it. */
  private long writesOf(Duration afterwards, Runnable task) {
    long before = revision();
    task.run();
    world.run(afterwards);
    return revision() - before;
  }

  private long messagesAtRest(Duration span) {
    world.run(span); // until the shard rests
    long before = world.network().count(PacketFate.SENT);
    world.run(span);
    return world.network().count(PacketFate.SENT) - before;
  }

  private long revision() {
    return ((ReplyValue.Blocked) clients.call(leader, "XREAD BLOCK 0 STREAMS none $"))
        .seen()
        .index();
  }

  @Test
  void thousandsOfWaitersCostNoWritesAndFewMessages() {
    Duration idle = Duration.ofSeconds(20);
    long atRest = messagesAtRest(idle);
    for (int i = 0; i < 5000; i++) {
      block(follower, "BLPOP q" + i + " 0");
    }
    assertThat(messagesAtRest(idle)).isLessThan(atRest + 20);
    assertThat(writesOf(idle.multipliedBy(2), () -> {})).isZero();
    assertThat(writesOf(idle, () -> clients.call(leader, "RPUSH q1:other #0"))).isOne();
    assertThat(writesOf(MOMENT, () -> clients.call(leader, "RPUSH q4999 #1"))).isEqualTo(2);
    assertThat(received()).containsExactly("#1");
  }

  @Test
  void aPushCausesAboutOneAttemptAtEachNodeAndAnAckNone() {
    clients.call(leader, "XGROUP CREATE s g 0 MKSTREAM");
    for (Cluster.Life life : cluster.lives()) {
      for (int i = 0; i < 20; i++) {
        block(life, "XREADGROUP GROUP g c" + i + " BLOCK 0 STREAMS s >");
      }
    }
    world.run(Duration.ofSeconds(1));
    Duration rest = Duration.ofSeconds(12);
    long pushAndFollower = 2;
    assertThat(writesOf(rest, () -> clients.call(follower, "XADD s 1-1 f #1")))
        .isLessThanOrEqualTo(pushAndFollower + 3);
    assertThat(received()).containsExactly("#1");
    assertThat(writesOf(rest, () -> clients.call(follower, "XACK s g 1-1"))).isOne();
  }

  @Test
  void eachPushedElementHasOneAttemptBehindItsWrite() {
    List<String> served = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      String waiter = "waiter" + i;
      clients.block(
          follower,
          "BLPOP q 0",
          outcome -> served.add(waiter + QueueClients.elements(QueueClients.reply(outcome))));
    }
    world.run(Duration.ofSeconds(1));
    long writes =
        writesOf(
            Duration.ofSeconds(1),
            () -> {
              clients.submit(follower, "RPUSH q #0 #1 #2 #3 #4", _ -> {});
              clients.submit(follower, "LPOP q", outcomes::add);
            });
    assertThat(received()).as("the writer's next command comes after the waiters").isEmpty();
    assertThat(served)
        .containsExactly("waiter0[#0]", "waiter1[#1]", "waiter2[#2]", "waiter3[#3]", "waiter4[#4]");
    assertThat(writes).as("with one attempt in vain").isLessThanOrEqualTo(2 + 5 + 1);
  }

  @Test
  void oneWaiterOfAQueueLooksForIdleEntries() {
    clients.call(leader, "XGROUP CREATE s g 0 MKSTREAM");
    blockClaimers();
    world.run(Duration.ofSeconds(1));
    assertThat(writesOf(Duration.ofSeconds(10), () -> {})).isLessThanOrEqualTo(11);
  }

  @Test
  void theNextWaiterClaimsAtOnce() {
    clients.call(leader, "XGROUP CREATE s g 0 MKSTREAM");
    for (int i = 1; i <= 5; i++) {
      clients.call(leader, "XADD s 1-" + i + " f #" + i);
    }
    clients.call(leader, "XREADGROUP GROUP g stuck STREAMS s >");
    blockClaimers();
    assertThat(world.runUntil(() -> !outcomes.isEmpty(), Duration.ofSeconds(5))).isTrue();
    world.run(Duration.ofMillis(500));
    assertThat(outcomes).hasSize(5);
  }

  @ParameterizedTest
  @CsvSource({"1300, 20", "1300, 700", "300, 150", "2500, 20", "60, 50"})
  void waiterClaimsAnEntryWhenItBecomesIdle(long minIdle, long idleBefore) {
    clients.call(leader, "XGROUP CREATE s g 0 MKSTREAM");
    clients.call(leader, "XADD s 1-1 f #1");
    long deliveredAt = world.nanos();
    SimClock clock = new SimClock(follower.machine());
    clients.block(follower, "XREADGROUP GROUP g stuck STREAMS s >", clock.epochMillis(), _ -> {});
    world.run(Duration.ofMillis(idleBefore));
    String claim = "XREADGROUP GROUP g c BLOCK 0 CLAIM " + minIdle + " STREAMS s >";
    clients.block(follower, claim, clock.epochMillis(), outcomes::add);

    assertThat(world.runUntil(() -> !outcomes.isEmpty(), Duration.ofSeconds(5))).isTrue();
    assertThat((world.nanos() - deliveredAt) / 1_000_000).isBetween(minIdle - 5, minIdle + 50);
  }

  private void blockClaimers() {
    for (int i = 0; i < 20; i++) {
      block(follower, "XREADGROUP GROUP g c" + i + " COUNT 1 BLOCK 0 CLAIM 3000 STREAMS s >");
    }
  }

  @Test
  void waitersOutlastAnOutageAndCancelledOnesTakeNothing() {
    block(follower, "BLPOP q 0");
    block(follower, "BLPOP q 3");
    clients.call(leader, "RPUSH full #kept");
    world.run(Duration.ofSeconds(1));
    world.network().split(Set.of(follower.machine()));
    List<Outcome> ofCancelled = new ArrayList<>();
    BlockingCall cancelled = clients.block(follower, "BLPOP full 0", ofCancelled::add);
    world.run(MOMENT);
    cancelled.cancel();
    block(follower, "BLPOP q 0");
    world.run(QueueClients.REQUEST_TIMEOUT.multipliedBy(2));
    assertThat(outcomes).map(QueueClients::reply).containsExactly(ReplyValue.NULL_ARRAY);
    assertThat(ofCancelled).as("the leader may have its attempt").isEmpty();

    clients.call(leader, "RPUSH q #1 #2");
    world.network().heal();
    world.run(Duration.ofSeconds(12));
    assertThat(received()).containsExactlyInAnyOrder("#1", "#2");
    assertThat(ofCancelled).containsExactly(new Outcome.Refused(BlockingCall.CANCELLED));
    assertThat(clients.call(leader, "LLEN full")).isEqualTo(ReplyValue.integer(1));
  }

  @Test
  void aNewLeaderWakesWaitersAtOnce() {
    block(follower, "BLPOP q 0");
    world.run(Duration.ofSeconds(1));
    SimNode old = leader.machine();
    old.kill();
    Cluster.Life third =
        cluster.lives().stream().filter(life -> !life.equals(follower)).findFirst().orElseThrow();
    clients.call(third, "RPUSH q #1");
    world.run(MOMENT);
    assertThat(received()).containsExactly("#1");
  }
}
