package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CommandTableTest {
  private static final Path REDIS =
      Path.of("src/test/resources/dev/memdi/edge/resp/redis-commands.txt");

  private final CommandTable commands = StandardCommands.table();

  @Test
  void commandsOfRedisHaveItsMetadata() throws IOException {
    Map<String, String> redis =
        Files.readAllLines(REDIS).stream()
            .filter(line -> !line.startsWith("#"))
            .collect(Collectors.toMap(line -> line.substring(0, line.indexOf(' ')), line -> line));
    List<String> ours =
        commands.all().stream()
            .filter(command -> !command.group().equals("memdi"))
            .filter(command -> !command.group().equals("sentinel")) // no Redis server has it
            .filter(command -> !command.group().matches("json|bf|search")) // modules in Redis
            .map(CommandTableTest::line)
            .toList();
    assertThat(redis.values()).containsAll(ours);
    assertThat(ours).hasSizeGreaterThan(60);
  }

  @Test
  void commandsOfMemdiDoNotExistInRedis() throws IOException {
    String redis = Files.readString(REDIS);
    assertThat(commands.all().stream().filter(command -> command.group().equals("memdi")))
        .isNotEmpty()
        .allSatisfy(command -> assertThat(redis).doesNotContain("\n" + command.name() + " "));
  }

  @Test
  void keyPositionsFitTheArity() {
    assertThat(commands.all())
        .filteredOn(command -> !command.name().equals("sunsubscribe")) // they may be left out
        .allSatisfy(command -> {
          int min = Math.abs(command.arity());
          assertThat(command.keys().first()).isLessThan(min);
          assertThat(command.keys().last()).isLessThan(min);
        });
  }

  private static String line(Command command) {
    String flags =
        command.flags().isEmpty()
            ? "-"
            : command.flags().stream().map(Command.Flag::text).collect(Collectors.joining(","));
    KeySpec keys = command.keys();
    String categories =
        command.categories().stream().map(Category::text).collect(Collectors.joining(","));
    return "%s %d %s %d %d %d %s"
        .formatted(
            command.name(),
            command.arity(),
            flags,
            keys.first(),
            keys.last(),
            keys.step(),
            categories);
  }

  @Test
  void requestForAnRdbFileNamesTheExport() {
    var sync = new WireRequest(List.of(Bytes.utf8("SYNC")));
    assertThat(commands.unknown(sync, false).line())
        .startsWith("ERR unknown command 'SYNC'")
        .endsWith("memdi export");
  }
}
