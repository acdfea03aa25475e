package dev.memdi.command.key;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.WireReply;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaves out {@code FLUSHDB}, which sends notifications only in memdi. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
class DatabaseComparisonTest extends RandomComparison {
  /** The last name is stored behind the keys of all other databases. */
  private static final String[] NAMES = {"a", "b", "c", "", "\u00ff\u00ffdb", "\u00ff\u00ffz"};

  private int sent;
  private int queued = -1; // the number of commands until EXEC

  @Test
  void answersAsRedisDoesWithSeveralShards() throws IOException {
    compare("memdi.cluster.shards = 8", 6);
  }

  @Override
  protected List<String> next(Random random) {
    boolean nearEnd = sent++ % COMMANDS_PER_SEED > COMMANDS_PER_SEED - 10;
    if (queued >= 0) {
      return queued-- == 0 ? List.of(any(random, "EXEC", "EXEC", "DISCARD")) : onKeys(random);
    }
    return switch (random.nextInt(40)) {
      case 0, 1, 2, 3 ->
          List.of("KEYS", any(random, "*", "*", "a*", "\u00ff*", "\u00ff\u00ffdb*", "?"));
      case 4, 5 -> List.of("DBSIZE");
      case 6 -> List.of("SCAN", "0", "COUNT", "1000", "MATCH", any(random, "*", "b*"));
      case 7 -> List.of("BLPOP", any(random, NAMES), "0.001");
      case 8 -> List.of("WATCH", any(random, NAMES));
      case 9, 10 -> {
        queued = nearEnd ? -1 : random.nextInt(6);
        yield List.of(queued < 0 ? "DBSIZE" : "MULTI");
      }
      default -> onKeys(random);
    };
  }

  private List<String> onKeys(Random random) {
    String key = any(random, NAMES);
    String other = any(random, NAMES);
    String database =
        random.nextInt(8) == 0
            ? any(random, "16", "-1", "x", "4294967297", "")
            : any(random, "0", "0", "1", "2", "15");
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> List.of("SELECT", database);
      case 3, 4, 5 -> List.of("MOVE", key, database);
      case 6 -> List.of("COPY", key, other, "DB", database);
      case 7 -> List.of("COPY", key, other, "REPLACE", "db", database);
      case 8 -> List.of(any(random, "RENAME", "COPY", "RPOPLPUSH"), key, other);
      case 9 -> List.of("SET", key, database, "EX", "1000");
      case 10 -> List.of(any(random, "RPUSH", "SADD", "APPEND"), key, "x" + database);
      case 11 -> List.of(any(random, "HSET", "ZADD"), key, "1", database);
      case 12 -> List.of("MGET", key, any(random, NAMES));
      case 13 -> List.of("LMPOP", "2", key, other, "LEFT");
      default -> List.of(any(random, "GET", "TYPE", "PERSIST", "DEL", "SCARD", "HLEN"), key);
    };
  }

  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    return switch (arguments.getFirst()) {
      case "KEYS" -> answer.sorted(1);
      case "SCAN" -> answer.items().getLast().sorted(1);
      default -> answer;
    };
  }

  @Override
  protected List<DataCommand> covers() {
    return KeyCommands.rows().stream()
        .filter(row -> Set.of("move", "copy").contains(row.name()))
        .toList();
  }
}
