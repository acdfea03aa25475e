package dev.memdi.edge.resp.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.Intake;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.guard.PlainSets;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class SetScannerTest {
  private static final Settings SETTINGS = Settings.from(ConfigFactory.load());

  @Property(tries = 2000)
  void findsWhatTheParserFindsHoweverTheInputIsCut(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] input = input(random);
    RequestQueue parsed = queue();
    parsed.append(Unpooled.wrappedBuffer(input), true);
    List<WireRequest> expected = new ArrayList<>();
    while (parsed.hasRequest()) {
      expected.add(parsed.first());
      parsed.removeFirst();
    }

    RequestQueue scanned = queue();
    Map<Long, WireRequest> announced = announcedBy(scanned);
    List<Supplier<WireRequest>> found = new ArrayList<>(); // later input must not change them
    int at = 0;
    while (at < input.length || !scanned.isEmpty()) {
      int length = Math.min(random.nextInt(90), input.length - at);
      scanned.append(Unpooled.wrappedBuffer(input, at, length), true);
      at += length;
      for (int batches = random.nextInt(4); batches > 0; batches--) {
        take(scanned, found);
      }
    }

    assertThat(found.stream().map(Supplier::get).toList()).isEqualTo(expected);
    assertThat(scanned.protocolError()).isEqualTo(parsed.protocolError());
    assertThat(LongStream.rangeClosed(1, scanned.removed()).mapToObj(announced::get).toList())
        .isEqualTo(expected);
  }

  private static Map<Long, WireRequest> announcedBy(RequestQueue inbox) {
    Map<Long, WireRequest> announced = new HashMap<>();
    inbox.listen(
        new RequestQueue.Listener() {
          @Override
          public void arrived(long number, WireRequest request) {
            announced.put(number, request);
          }

          @Override
          public void arrived(long lastNumber, PlainSets sets) {
            for (int i = 0; i < sets.count(); i++) {
              arrived(lastNumber - sets.count() + 1 + i, SetScanner.request(sets, i));
            }
          }
        });
    return announced;
  }

  @Example
  void setsStayInOneBatchWithTheCommandBehindThem() {
    RequestQueue inbox = queue();
    inbox.append(Unpooled.copiedBuffer(request("sEt", "k", "v"), StandardCharsets.US_ASCII), true);
    assertThat(inbox.plainSets(10)).isNotNull();

    inbox.append(Unpooled.copiedBuffer(request("DEL", "a", "b"), StandardCharsets.US_ASCII), true);
    assertThat(inbox.plainSets(10)).isNull();
  }

  @Example
  void setsStayBytesWhereverTheInputEndsDuringABatch() {
    String one = request("SET", "k", "v");
    for (int cut = 0; cut < one.length(); cut++) {
      RequestQueue inbox = queue();
      inbox.append(
          Unpooled.copiedBuffer(one + one.substring(0, cut), StandardCharsets.US_ASCII), true);
      inbox.remove(Objects.requireNonNull(inbox.plainSets(10)));
      inbox.append(Unpooled.copiedBuffer(one.substring(cut), StandardCharsets.US_ASCII), true);

      assertThat(inbox.plainSets(10)).as("cut at %d", cut).isNotNull();
    }
  }

  private static void take(RequestQueue inbox, List<Supplier<WireRequest>> found) {
    PlainSets sets = inbox.plainSets(3);
    if (sets != null) {
      inbox.remove(sets);
      for (int i = 0; i < sets.count(); i++) {
        int set = i;
        found.add(() -> SetScanner.request(sets, set));
      }
    } else if (inbox.hasRequest()) {
      WireRequest request = inbox.first();
      found.add(() -> request);
      inbox.removeFirst();
    }
  }

  private static byte[] input(Random random) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(30); i >= 0; i--) {
      String command = random.nextInt(20) == 0 ? "DEL" : random.nextBoolean() ? "SET" : "set";
      text.append(
          request(command, "k".repeat(random.nextInt(12)), "$\r\n".repeat(random.nextInt(5))));
    }
    if (random.nextBoolean()) {
      text.setCharAt(random.nextInt(text.length()), "*$-09\r\nx".charAt(random.nextInt(8)));
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static String request(String command, String key, String value) {
    return "*3\r\n$3\r\n%s\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n"
        .formatted(command, key.length(), key, value.length(), value);
  }

  private static RequestQueue queue() {
    MemoryAccount account = Accounts.ample();
    Intake intake = Accounts.connection(account).intakeOf(new RequestQueueTest.Resumes());
    return new RequestQueue(SETTINGS, SETTINGS::limits, account, intake, () -> false);
  }
}
