package dev.memdi.command.document;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.sun.management.ThreadMXBean;
import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Any text or path gets a result or an error, within caps on allocation and CPU time. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DocumentFuzzTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final JsonFactory JACKSON = new JsonFactory();
  private static final long MAX_ALLOCATION = 8 << 20;
  private static final Duration MAX_CPU = Duration.ofSeconds(2);
  private static final String TOO_MUCH_WORK = "ERR this command needs too much work";
  private static final Pattern INVALID =
      Pattern.compile("ERR invalid (?:JSON|path) at position (\\d+): .+");

  /** Characters are bytes. The last ones are at the borders of valid UTF-8. */
  private static final List<String> FRAGMENTS =
      List.of(
          ("{ } [ ] , : \" ' \\ \\u \\ud83d \\ude00 \\u0000 - + . .. * e E 0 e999 9223372036854775808 null"
                  + " $ @ ? ( ) ! == =~ && || [?( \t \0 \177 \200 \300\200 \340\237\277 \340\240\200"
                  + " \355\240\200 \364\217\277\277 \364\220\200\200")
              .split(" "));

  private final PlainShard shard = new PlainShard();

  @BeforeEach
  void storeADocument() {
    shard.run("JSON.SET k $ [[1]]"); // also loads the classes, which the caps must not count
  }

  @Test
  void parserAgreesWithJacksonOnDamagedTexts() {
    fuzz(random -> {
      Bytes text = damaged(new RandomJson(random, 12).value(random.nextInt(3)), random);
      Optional<String> expected = compactByJackson(text);
      String before = shard.run("JSON.GET k");
      assertThat(accepts("JSON.SET k $ #", text)).as(text.utf8()).isEqualTo(expected.isPresent());
      assertThat(shard.run("JSON.GET k")).isEqualTo(expected.orElse(before));
      return expected.isPresent();
    });
  }

  @Test
  void damagedPathsKeepTheDocumentValid() {
    List<String> commands =
        List.of("GET k #", "SET k # [{}]", "DEL k #", "MERGE k # null", "ARRPOP k #", "CLEAR k #");
    fuzz(random -> {
      RandomJson json = new RandomJson(random, 12);
      PlainJson tree = PlainJson.parse(json.container(3));
      assertThat(accepts("JSON.SET k $ #", Bytes.utf8(tree.toString()))).isTrue();
      Bytes path = damaged(new RandomPaths(random).next(tree).text(), random);
      boolean accepted = accepts("JSON." + json.any(commands), path);
      String after = shard.run("JSON.GET k").replaceFirst("^nil$", "null");
      assertThat(accepted ? PlainJson.parse(after) : tree).as(path.utf8()).hasToString(after);
      return accepted;
    });
  }

  @Test
  void endlessNestingIsRefusedAtItsPosition() {
    for (String start : List.of("[", "{\"a\":")) {
      assertThat(capped("JSON.SET k $ #", Bytes.utf8(start.repeat(100_000))))
          .startsWith("ERR invalid JSON at position " + 128 * start.length() + ":");
    }
    for (String start : List.of("(", "!(", "@[?", "$..[?(")) {
      assertThat(accepts("JSON.GET k #", Bytes.utf8("$[?" + start.repeat(20_000)))).isFalse();
    }
  }

  @Test
  void noWriteNestsADocumentBeyondTheLimit() {
    for (String command :
        List.of(
            "SET k $.a[0] ",
            "SET k $.o.new ",
            "MSET k $.o.new ",
            "MERGE k $.a[0] ",
            "MERGE k $.o.new ",
            "ARRAPPEND k $.a ",
            "ARRINSERT k $.a 0 ")) {
      String document = "{\"a\":[1],\"o\":{}}";
      shard.run("JSON.SET k $ " + document);
      assertThat(shard.run("JSON." + command + nested(127))).as(command).matches(INVALID);
      assertThat(shard.run("JSON.GET k")).isEqualTo(document);
      assertThat(shard.run("JSON." + command + nested(126))).as(command).isIn("OK", "[2]");
    }
  }

  @Test
  void hugeResultsAreRefusedBeforeTheyAreAllocated() {
    shard.run("JSON.SET k $ [" + "[\"\"],".repeat(2000) + "0]");
    String before = shard.run("JSON.GET k");
    Bytes large = Bytes.utf8("\"" + "x".repeat(100_000) + "\"");
    for (String command :
        List.of(
            "GET k INDENT #",
            "SET k $.* #",
            "ARRAPPEND k $.* #",
            "STRAPPEND k $..* #",
            "MERGE k $.* #")) {
      assertThat(capped("JSON." + command, large)).as(command).startsWith("ERR");
    }
    assertThat(shard.run("JSON.GET k")).isEqualTo(before);
  }

  @Test
  @Tag("long")
  void shortPathsWithExplosiveCostAreRefused() {
    shard.run("JSON.SET k $ " + nested(128));
    assertThat(shard.run("JSON.GET k $" + "[0,0]".repeat(60))).startsWith(PlainShard.TOO_MUCH);
    for (String path : List.of("$" + "..*".repeat(20) + ".x", "$..[?@..[?@..[?@..[?@..x]]]]")) {
      assertThat(shard.run("JSON.DEL k " + path)).as(path).startsWith(TOO_MUCH_WORK);
    }
    shard.run("JSON.SET k $ [" + "1,".repeat(1000) + "1]");
    String passes = " $[" + "*,".repeat(15) + "*].x";
    assertThat(shard.run("JSON.MGET k" + passes)).isEqualTo("[[]]");
    assertThat(shard.run("JSON.MGET" + " k".repeat(2000) + passes))
        .as("a repeated key")
        .startsWith(TOO_MUCH_WORK);
  }

  @Test
  @Tag("long")
  void repeatedKeyEarnsWorkOnlyForWhatItReturns() {
    CountedDocument document = new CountedDocument(PieceLayout.STANDARD);
    document.run(List.of("JSON.SET", "k", "$", "{\"" + "x".repeat(50_000) + "\":1}"));
    assertThat(document.run(List.of(("JSON.MSET" + " k $.* 1".repeat(1200)).split(" "))))
        .startsWith(TOO_MUCH_WORK);
    assertThat(document.run(List.of(("JSON.MGET" + " k".repeat(1000) + " .").split(" "))).length())
        .isGreaterThan(50_000_000);
  }

  private static String nested(int depth) {
    return "[".repeat(depth) + "]".repeat(depth);
  }

  private static void fuzz(Predicate<Random> isAccepted) {
    int count = Integer.getInteger("test.seeds", TestProfile.count(400, 50_000));
    int accepted = 0;
    for (long seed = TestProfile.firstSeed(); seed < TestProfile.firstSeed() + count; seed++) {
      try {
        accepted += isAccepted.test(RandomJson.seeded(seed)) ? 1 : 0;
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(accepted).as("valid inputs").isBetween(count / 20, count - count / 20);
  }

  /** Whether the input parses. Otherwise the error must have a position within the input. */
  private boolean accepts(String command, Bytes input) {
    String reply = capped(command, input);
    Matcher invalid = INVALID.matcher(reply);
    if (invalid.matches()) {
      assertThat(Integer.parseInt(invalid.group(1))).as(reply).isBetween(0, input.length());
    }
    return !invalid.matches();
  }

  /** Runs a command with the input in place of {@code #}. */
  private String capped(String command, Bytes input) {
    List<Bytes> arguments =
        Stream.of(command.split(" ")).map(it -> it.equals("#") ? input : Bytes.utf8(it)).toList();
    long allocated = THREADS.getCurrentThreadAllocatedBytes();
    long cpu = THREADS.getCurrentThreadCpuTime();
    String reply = shard.run(DataCommands.operation(DataCommands.step(arguments, 0, 0, 0)));
    assertThat(THREADS.getCurrentThreadAllocatedBytes() - allocated)
        .as(command)
        .isLessThan(MAX_ALLOCATION);
    assertThat(THREADS.getCurrentThreadCpuTime() - cpu).as(command).isLessThan(MAX_CPU.toNanos());
    assertThat(reply).as("%s", arguments).doesNotContain(OwnRefusals.INTERNAL);
    return reply;
  }

  private static Bytes damaged(String text, Random random) {
    StringBuilder bytes = new StringBuilder(new String(text.getBytes(UTF_8), ISO_8859_1));
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      int from = random.nextInt(bytes.length() + 1);
      int to = Math.min(bytes.length(), from + random.nextInt(4));
      switch (random.nextInt(8)) {
        case 0 -> bytes.setLength(from);
        case 1 -> bytes.delete(from, to);
        case 2 -> bytes.insert(from, bytes.substring(from, to).repeat(random.nextInt(1, 4)));
        case 3 -> bytes.insert(from, (char) random.nextInt(256));
        default -> bytes.insert(from, FRAGMENTS.get(random.nextInt(FRAGMENTS.size())));
      }
    }
    return Bytes.wrap(bytes.toString().getBytes(ISO_8859_1));
  }

  /** Unlike Jackson, memdi also refuses lone surrogates, and numbers beyond a double. */
  private static Optional<String> compactByJackson(Bytes bytes) {
    try (JsonParser tokens =
        JACKSON.createParser(
            UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.array())).toString())) {
      while (tokens.nextToken() != null) {
        String token = tokens.getText();
        if (tokens.currentToken().isNumeric()
            ? Double.isInfinite(Double.parseDouble(token))
            : !UTF_8.newEncoder().canEncode(token)) {
          return Optional.empty();
        }
      }
      return Optional.of(PlainJson.parse(bytes.utf8()).toString());
    } catch (IOException | UncheckedIOException invalid) {
      return Optional.empty();
    }
  }
}
