package dev.memdi.edge.resp.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.routing.memory.HeapGuard;
import dev.memdi.routing.memory.InputBudget;
import dev.memdi.routing.memory.WriteBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
  private static final Settings SETTINGS =
      Settings.from(
          ConfigFactory.parseString(
                  "memdi { node.resp.in-flight-bytes = 1KiB, limits.memory = 40KiB }")
              .withFallback(ConfigFactory.load()));

  private final AtomicLong ofAll = new AtomicLong();
  private final InputBudget budget =
      new InputBudget(50_000, 16 << 10, new WriteBudget(() -> 1L << 30));
  private final HeapGuard guard = new HeapGuard();
  private final RequestQueue inbox = connection();

  private RequestQueue connection() {
    return new RequestQueue(SETTINGS, SETTINGS::limits, ofAll, budget, budget, guard, () -> false);
  }

  /** A connection in the middle of a request with a large value. */
  private RequestQueue uploading() {
    RequestQueue connection = connection();
    String begun = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n" + "v".repeat(60_000);
    connection.append(Unpooled.copiedBuffer(begun, US_ASCII));
    return connection;
  }

  @Test
  void nearlyFullHeapSkipsALargeRequestBeforeItsBytesArrive() {
    guard.collected(95, 100, true);

    inbox.append(Unpooled.copiedBuffer("*2\r\n$4\r\nECHO\r\n$100000\r\n", US_ASCII));
    inbox.append(Unpooled.copiedBuffer("v".repeat(100_000) + "\r\nPING\r\n", US_ASCII));

    assertThat(inbox.first().error()).isEqualTo("BUSY this node's heap is full: try again later");
    inbox.removeFirst();
    assertThat(inbox.first().name()).isEqualTo("ping");
    assertThat(guard.refusals()).isEqualTo(1);
  }

  @Test
  void incompleteRequestsOfAnonymousClientsHaveASmallBudget() {
    InputBudget small = new InputBudget(5000, 1024, new WriteBudget(() -> 1L << 30));
    RequestQueue[] strangers = new RequestQueue[2];
    for (int i = 0; i < strangers.length; i++) {
      strangers[i] =
          new RequestQueue(SETTINGS, SETTINGS::limits, ofAll, budget, small, guard, () -> true);
      strangers[i].append(Unpooled.copiedBuffer("AUTH " + "x".repeat(6000), US_ASCII));
    }

    assertThat(strangers[0].protocolError()).isEmpty();
    assertThat(strangers[1].protocolError()).isPresent();
    assertThat(budget.held()).isZero();
    strangers[0].close();
    assertThat(small.held()).isZero();
  }

  @Test
  void longPipelineOfAnAnonymousClientTakesNoMemoryOfUsers() {
    InputBudget small = new InputBudget(5000, 1024, new WriteBudget(() -> 1L << 30));
    small.part().holds(6000);
    RequestQueue stranger =
        new RequestQueue(SETTINGS, SETTINGS::limits, ofAll, budget, small, guard, () -> true);
    stranger.append(pings(5000));
    for (int i = 0; i < 8; i++) {
      assertThat(stranger.protocolError()).as("it may still authenticate").isEmpty();
      stranger.removeFirst();
      stranger.executed();
      stranger.resume();
    }

    assertThat(stranger.protocolError()).isPresent();
    assertThat(budget.held()).isZero();
  }

  @Test
  void memoryOfTheListenerCountsUntilTheRequestsHaveEnded() {
    AtomicLong kept = new AtomicLong(40_000);
    inbox.listen(
        new RequestQueue.Listener() {
          @Override
          public long bytes() {
            return kept.get();
          }
        });
    inbox.append(pings(1));
    inbox.removeFirst();
    assertThat(budget.held()).isGreaterThan(40_000);

    kept.set(0);
    inbox.executed();
    assertThat(budget.held()).isZero();
  }

  @Test
  void emptyArgumentsCountWhileTheyArrive() {
    inbox.append(Unpooled.copiedBuffer("*2000\r\n" + "$0\r\n\r\n".repeat(1000), US_ASCII));

    assertThat(budget.held()).isGreaterThan(40_000);
  }

  @Test
  void largeRequestIsRejectedWhileOthersHoldTheMemoryOfAll() {
    RequestQueue first = uploading();
    assertThat(first.protocolError()).isEmpty();

    RequestQueue refused = uploading();
    assertThat(refused.parsed() + refused.unparsed()).isZero();
    refused.append(Unpooled.copiedBuffer("v".repeat(40_000) + "\r\nPING\r\n", US_ASCII));
    assertThat(refused.first().error()).contains("too much memory");
    refused.removeFirst();
    assertThat(refused.first().name()).as("the connection goes on").isEqualTo("ping");
    inbox.append(pings(3));
    assertThat(inbox.protocolError()).as("small requests go on").isEmpty();

    first.append(Unpooled.copiedBuffer("v".repeat(40_000) + "\r\n", US_ASCII));
    first.removeFirst();
    assertThat(uploading().unparsed()).as("while the first is being executed").isZero();
    first.close();
    assertThat(uploading().unparsed()).as("also if its client has gone").isZero();
    first.executed();
    RequestQueue later = uploading();
    assertThat(later.unparsed()).isEqualTo(60_000);

    later.close();
    assertThat(uploading().unparsed()).isEqualTo(60_000);
  }

  private static ByteBuf pings(int count) {
    return Unpooled.copiedBuffer("PING\r\n".repeat(count), US_ASCII);
  }

  @Test
  void slowReadersShareTheLimitForUnparsedInput() {
    RequestQueue other = connection();
    inbox.append(pings(1000));
    assertThat(other.shouldRead(false)).isTrue();

    other.append(pings(1000));

    assertThat(inbox.shouldRead(false)).isFalse();
    assertThat(other.shouldRead(false)).isFalse();
    other.close();
    assertThat(inbox.shouldRead(false)).isTrue();
  }

  @Test
  void inputAfterCloseIsReadAndDropped() {
    inbox.append(pings(1000));
    assertThat(inbox.shouldRead(true)).isFalse();

    inbox.close();
    inbox.append(pings(1000));

    assertThat(inbox.shouldRead(true)).isTrue();
    assertThat(ofAll).hasValue(0);
  }

  @Test
  void slowReaderHasItsOwnLimitForUnparsedInput() {
    Settings small =
        Settings.from(
            ConfigFactory.parseString(
                    """
                    memdi.node.resp.in-flight-bytes = 1KiB
                    memdi.limits { value = 1KiB, session-pending-bytes = 8KiB }
                    """)
                .withFallback(ConfigFactory.load()));
    RequestQueue slow =
        new RequestQueue(small, small::limits, ofAll, budget, budget, guard, () -> false);

    slow.append(pings(1000));
    assertThat(slow.shouldRead(false)).isTrue();
    slow.append(pings(1000));
    assertThat(slow.shouldRead(false)).isFalse();
  }

  @Test
  void longPipelineIsDroppedWhileOthersHoldTheMemoryOfAll() {
    var _ = uploading();

    inbox.append(pings(5000));

    assertThat(inbox.protocolError()).isPresent();
  }
}
