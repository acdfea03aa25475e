package dev.memdi.edge.resp.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.Intake;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestQueueTest {
  private static final Settings SETTINGS =
      Settings.from(
          ConfigFactory.parseString(
                  "memdi { node.resp.in-flight-bytes = 1KiB, limits.memory = 40KiB }")
              .withFallback(ConfigFactory.load()));

  private final MemoryAccount account = Accounts.cappedAt(20_000);
  private final HeapGuard guard = account.guard();
  private final Resumes resumes = new Resumes();
  private final RequestQueue inbox = connection(SETTINGS, false);

  static final class Resumes implements Intake.Source {
    int count;

    @Override
    public void resume() {
      count++;
    }

    @Override
    public boolean awaitsSender() {
      return true;
    }
  }

  private RequestQueue connection(Settings settings, boolean anonymous) {
    Intake intake = Accounts.connection(account).intakeOf(resumes);
    return new RequestQueue(settings, settings::limits, account, intake, () -> anonymous);
  }

  private long held(Use use) {
    return account.child(use).used();
  }

  /** A connection in the middle of a request with a large value. */
  private RequestQueue uploading() {
    RequestQueue connection = connection(SETTINGS, false);
    String begun = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n" + "v".repeat(60_000);
    connection.append(Unpooled.copiedBuffer(begun, US_ASCII), true);
    return connection;
  }

  @Test
  void nearlyFullHeapSkipsALargeRequestBeforeItsBytesArrive() {
    guard.collected(95, 100, true);

    inbox.append(Unpooled.copiedBuffer("*2\r\n$4\r\nECHO\r\n$100000\r\n", US_ASCII), true);
    inbox.append(Unpooled.copiedBuffer("v".repeat(100_000) + "\r\nPING\r\n", US_ASCII), true);

    assertThat(inbox.first().error()).isEqualTo("BUSY this node's heap is full: try again later");
    inbox.removeFirst();
    assertThat(inbox.first().name()).isEqualTo("ping");
    assertThat(guard.refusals()).isEqualTo(1);
  }

  @Test
  void incompleteRequestsOfAnonymousClientsHaveASmallBudget() {
    RequestQueue[] strangers = new RequestQueue[2];
    for (int i = 0; i < strangers.length; i++) {
      strangers[i] = connection(SETTINGS, true);
      strangers[i].append(Unpooled.copiedBuffer("AUTH " + "x".repeat(6000), US_ASCII), true);
    }

    assertThat(strangers[0].protocolError()).isEmpty();
    assertThat(strangers[1].protocolError()).isPresent();
    assertThat(held(Use.REQUESTS)).isZero();
    strangers[0].close();
    assertThat(held(Use.ANONYMOUS)).isZero();
  }

  @Test
  void longPipelineOfAnAnonymousClientTakesNoMemoryOfUsers() {
    Accounts.fill(account, Use.ANONYMOUS);
    RequestQueue stranger = connection(SETTINGS, true);
    stranger.append(pings(5000), true);
    for (int i = 0; i < 8; i++) {
      assertThat(stranger.protocolError()).as("it may still authenticate").isEmpty();
      stranger.removeFirst();
      stranger.executed(0);
      stranger.resume();
    }

    assertThat(stranger.protocolError()).isPresent();
    assertThat(held(Use.REQUESTS)).isZero();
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
    inbox.append(pings(1), true);
    inbox.removeFirst();
    assertThat(held(Use.REQUESTS)).isGreaterThan(40_000);

    kept.set(0);
    inbox.executed(0);
    assertThat(held(Use.REQUESTS)).isZero();
  }

  @Test
  void emptyArgumentsCountWhileTheyArrive() {
    inbox.append(Unpooled.copiedBuffer("*2000\r\n" + "$0\r\n\r\n".repeat(1000), US_ASCII), true);

    assertThat(held(Use.REQUESTS)).isGreaterThan(40_000);
  }

  @Test
  void largeRequestWaitsWhileOthersHoldTheMemoryOfAll() {
    Reservation others = Accounts.fill(account, Use.REQUESTS);
    RequestQueue large = uploading();
    assertThat(large.hasMemoryToRead(true, false)).isFalse();
    inbox.append(pings(3), true);
    assertThat(inbox.hasMemoryToRead(true, false)).as("small requests go on").isTrue();

    others.close();
    assertThat(resumes.count).isEqualTo(1);
    assertThat(large.hasMemoryToRead(true, false)).isTrue();
    large.append(Unpooled.copiedBuffer("v".repeat(40_000) + "\r\n", US_ASCII), true);
    assertThat(large.first().error()).isNull();
    large.removeFirst();
    large.close();
    assertThat(held(Use.REQUESTS))
        .as("until it ends, also if its client has gone")
        .isBetween(200_000L, 210_000L);
    large.executed(0);
    assertThat(held(Use.REQUESTS)).isZero();
  }

  @Test
  void plainSetsCountUntilTheyHaveEnded() {
    String set = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$10000\r\n" + "v".repeat(10_000) + "\r\n";
    RequestQueue usual = connection(Settings.from(ConfigFactory.load()), false);
    usual.append(Unpooled.copiedBuffer(set.repeat(5), US_ASCII), true);

    usual.remove(Objects.requireNonNull(usual.plainSets(5)));
    assertThat(held(Use.REQUESTS)).isGreaterThan(100_000);

    usual.executed(0);
    assertThat(held(Use.REQUESTS)).isZero();
  }

  @Test
  void queuedCommandsCountUntilTheirTransactionHasEnded() {
    RequestQueue large = uploading();
    large.append(Unpooled.copiedBuffer("v".repeat(40_000) + "\r\n", US_ASCII), true);
    long weight = large.first().weight();
    large.removeFirst();

    large.executed(weight);
    assertThat(held(Use.REQUESTS)).isEqualTo(2 * weight);

    large.executed(0);
    assertThat(held(Use.REQUESTS)).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void largeArgumentsAmongOthersArriveInAnySplit(long seed) {
    Random random = new Random(seed);
    List<List<Bytes>> sent = new ArrayList<>();
    ByteBuf input = Unpooled.buffer();
    for (int i = 0; i < 60; i++) {
      List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8("SET")));
      boolean many = random.nextInt(10) == 0;
      for (int left = many ? random.nextInt(1200) : 2; left > 0; left--) {
        int[] lengths = {9, 300, 16_383, 16_384 + random.nextInt(150_000)};
        byte[] word = new byte[lengths[many ? 0 : random.nextInt(4)] + random.nextInt(3)];
        random.nextBytes(word);
        words.add(Bytes.wrap(word));
      }
      sent.add(words);
      input.writeCharSequence("*" + words.size() + "\r\n", US_ASCII);
      for (Bytes word : words) {
        input.writeCharSequence("$" + word.length() + "\r\n", US_ASCII);
        input.writeBytes(word.array()).writeByte('\r').writeByte('\n');
      }
    }
    RequestQueue usual = ample(Accounts.ample());
    List<List<Bytes>> taken = new ArrayList<>();

    while (input.isReadable() || usual.hasRequest()) {
      if (input.isReadable() && random.nextInt(10) > seed % 4) {
        int size = 1 + random.nextInt(random.nextBoolean() ? 200 : 65_536);
        usual.append(input.readSlice(Math.min(input.readableBytes(), size)), random.nextInt(9) > 0);
      } else if (usual.hasRequest()) {
        taken.add(usual.first().words());
        usual.removeFirst();
      }
    }

    assertThat(taken).isEqualTo(sent);
  }

  @Test
  void announcedLengthTakesMemoryOnlyAfterASimilarArgumentAndWhileThereIsRoom() {
    MemoryAccount ample = Accounts.ample();
    RequestQueue usual = ample(ample);
    String begun = "*1\r\n$100000\r\nv";
    for (int round = 0; round < 3; round++) {
      long others = round == 2 ? Accounts.fill(ample, Use.REQUESTS).bytes() : 0;
      usual.append(Unpooled.copiedBuffer(begun, US_ASCII), true);
      assertThat(ample.child(Use.REQUESTS).used() - others)
          .isCloseTo(round == 1 ? 100_000 : 0, within(1000L));

      usual.append(Unpooled.copiedBuffer("v".repeat(99_999) + "\r\n", US_ASCII), true);
      usual.removeFirst();
      usual.executed(0);
    }
  }

  @Test
  void nothingRunsBehindALargeArgumentThatIsTooLong() {
    RequestQueue large = uploading();

    large.append(Unpooled.copiedBuffer("v".repeat(40_002) + "\nPING".repeat(99), US_ASCII), true);

    assertThat(large.protocolError()).isPresent();
    assertThat(large.hasRequest()).isFalse();
  }

  private RequestQueue ample(MemoryAccount ample) {
    Settings usual = Settings.from(ConfigFactory.load());
    Intake intake = Accounts.connection(ample).intakeOf(resumes);
    return new RequestQueue(usual, usual::limits, ample, intake, () -> false);
  }

  private static ByteBuf pings(int count) {
    return Unpooled.copiedBuffer("PING\r\n".repeat(count), US_ASCII);
  }

  @Test
  void slowReadersShareTheMemoryForUnparsedInput() {
    Reservation others = Accounts.fill(account, Use.PIPELINES);
    inbox.append(pings(1000), true);
    assertThat(inbox.hasMemoryToRead(false, false)).isFalse();

    others.close();

    assertThat(resumes.count).isEqualTo(1);
    assertThat(inbox.hasMemoryToRead(false, false)).isTrue();
  }

  @Test
  void memoryForABacklogThatNeverCameIsFreedAfterTheBatch() {
    while (inbox.shouldRead(true)) {
      inbox.append(pings(1), true);
    }
    assertThat(inbox.hasMemoryToRead(false, false)).isTrue();
    assertThat(held(Use.PIPELINES)).isPositive();
    while (inbox.hasRequest()) {
      inbox.removeFirst();
    }

    inbox.executed(0);

    assertThat(held(Use.PIPELINES)).isZero();
  }

  @Test
  void inputAfterCloseIsReadAndDropped() {
    inbox.append(pings(1000), true);
    assertThat(inbox.shouldRead(true)).isFalse();

    inbox.close();
    inbox.append(pings(1000), true);

    assertThat(inbox.shouldRead(true)).isTrue();
    assertThat(held(Use.REQUESTS)).isZero();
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
    RequestQueue slow = connection(small, false);

    slow.append(pings(1000), false);
    assertThat(slow.shouldRead(false)).isTrue();
    slow.append(pings(1000), false);
    assertThat(slow.shouldRead(false)).isFalse();

    slow.readsNothing();
    assertThat(slow.shouldRead(false)).isTrue();
    slow.removeFirst();
    assertThat(slow.shouldRead(false)).as("it reads again").isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void backlogKeepsTheOrderOfRequestsInAnySplit(long seed) {
    Random random = new Random(seed);
    List<String> values =
        IntStream.range(0, 300).mapToObj(i -> i + "v".repeat(random.nextInt(3000))).toList();
    ByteBuf input = Unpooled.buffer();
    for (String value : values) {
      input.writeCharSequence(
          "*2\r\n$4\r\nECHO\r\n$%d\r\n%s\r\n".formatted(value.length(), value), US_ASCII);
    }
    List<String> taken = new ArrayList<>();
    long mostInBacklog = 0;

    while (input.isReadable() || inbox.hasRequest()) {
      if (input.isReadable() && random.nextInt(3) > 0) {
        int size = Math.min(input.readableBytes(), 1 + random.nextInt(4000));
        inbox.append(input.readSlice(size), random.nextBoolean());
      } else if (inbox.hasRequest()) {
        taken.add(inbox.first().words().get(1).utf8());
        inbox.removeFirst();
        inbox.executed(0);
      }
      mostInBacklog = Math.max(mostInBacklog, held(Use.PIPELINES));
    }

    assertThat(taken).isEqualTo(values);
    assertThat(mostInBacklog).isGreaterThan(100_000);
    assertThat(held(Use.PIPELINES) + held(Use.REQUESTS)).isZero();
  }

  @Test
  void longPipelineIsParsedAndReadOnlyAsItRunsWhileMemoryIsShort() {
    Accounts.fill(account, Use.REQUESTS);
    RequestQueue usual = connection(Settings.from(ConfigFactory.load()), false);

    usual.append(pings(5000), true);

    assertThat(usual.parsed()).isLessThan(2000);
    assertThat(usual.hasMemoryToRead(true, false)).isFalse();
    for (int i = 0; i < 5000; i++) {
      usual.removeFirst();
      usual.executed(0);
    }
    assertThat(usual.hasMemoryToRead(true, false)).isTrue();
    assertThat(account.child(Use.REQUESTS).waits()).isZero();
  }
}
