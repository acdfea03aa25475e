package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.DataCommand;
import dev.memdi.command.SampleRequests;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.table.layered.FlushRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Replays a log with calls of each type. Each line of its file has a call, after a digest of the
 * call's bytes and of the state that it leaves. Replicas of all releases must agree on these, so a
 * command may write something else only from a new feature level on. To add a call, append a line
 * with any digest, and run this test with {@code -Dcalls.rewrite=true}. Released lines must never
 * change. A word that starts with {@code 0x} is binary.
 */
class CallLogTest {
  static final Path FILE = Path.of("src/test/resources/dev/memdi/store/calls.txt");

  /** The feature level of these calls, whatever the latest one is. */
  private static final int LEVEL = 5;

  private static final Map<String, Integer> LATER_LEVELS =
      Map.of(
          "restore",
          6,
          "xrestore",
          6,
          "hgetdel",
          8,
          "hgetex",
          8,
          "hsetex",
          8,
          "msetex",
          8,
          "delex",
          8,
          "xdelex",
          8,
          "xackdel",
          8);

  private final TwinShards twins = new TwinShards(new Random(1), FlushRules.SOUND);

  @Test
  void eachCallWritesWhatItAlwaysHas() throws IOException {
    twins.stamp = 1000;
    fill("h", CollectionType.HASH);
    fill("s", CollectionType.SET);
    List<String> lines = Files.readAllLines(FILE);
    List<String> replayed = new ArrayList<>();
    for (String line : lines) {
      String arguments = line.substring(line.indexOf(' ') + 1);
      replayed.add("%08x %s".formatted(apply(arguments), arguments));
    }
    if (Boolean.getBoolean("calls.rewrite")) {
      Files.write(FILE, replayed);
      return;
    }
    for (int i = 0; i < lines.size(); i++) {
      assertThat(replayed.get(i)).as("line %d of %s", i + 1, FILE).isEqualTo(lines.get(i));
    }
    twins.restart(twins.flush());
    twins.assertSameState();
  }

  @Test
  void eachWriteCommandHasADigest() throws IOException {
    List<String> pinned =
        Files.readAllLines(FILE).stream()
            .map(line -> DataCommands.of(parse(line.substring(line.indexOf(' ') + 1))).name())
            .toList();

    assertThat(
            SampleRequests.groups().stream()
                .flatMap(group -> group.commands().stream())
                .filter(row -> row.has(DataCommand.Trait.WRITE))
                .map(DataCommand::name)
                .filter(name -> !pinned.contains(name)))
        .as("write commands without a line in %s", FILE)
        .isEmpty();
  }

  static List<Bytes> parse(String arguments) {
    return Stream.of(arguments.split(" "))
        .map(argument ->
            argument.startsWith("0x")
                ? Bytes.wrap(HexFormat.of().parseHex(argument.substring(2)))
                : bytes(argument))
        .toList();
  }

  private int apply(String arguments) {
    CommandCall now = DataCommands.step(parse(arguments), 0, 1_700_000_000_000L, 1).call();
    String name = DataCommands.of(now.words()).name();
    int level = name.matches("(json|bf)\\..*") ? 9 : LATER_LEVELS.getOrDefault(name, LEVEL);
    CommandCall call =
        new CommandCall(now.words(), now.keyPositions(), 0, now.epochMillis(), 1, level);
    Operation.Write write = new Operation.Steps(List.of(), List.of(new Step.Call(call, true)));
    Result.Many results = (Result.Many) ((Outcome.Done) twins.apply(write)).result();
    assertThat(results.results().getFirst()).as(arguments).isInstanceOf(Result.Replied.class);
    int inLog = Arrays.hashCode(TestShard.burst(1, 1, 1, write).bytes().array());
    return inLog ^ Long.hashCode(StateMachines.digest(twins.memory.state));
  }

  private void fill(String name, CollectionType type) {
    List<Element> elements = Stream.of("a", "b", "c").map(it -> Element.named(bytes(it))).toList();
    Step put = new Step.Alter(key(name), type, new ElementEdit.Put(elements, true));
    twins.apply(new Operation.Steps(List.of(), List.of(put)));
  }
}
