package dev.memdi.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A shard that takes a file as commands. Its clock is ahead of the shard time, and stands still.
 */
final class ImportingShard implements RdbListener {
  static final long NOW = 1_700_000_000_000L;

  final List<RdbKey> keys = new ArrayList<>();
  private final PlainShard shard = new PlainShard();
  private int database;

  /** A shard that has run the commands of the samples. */
  static ImportingShard withSamples(int version) {
    ImportingShard shard = new ImportingShard();
    for (List<String> arguments : RdbSamples.commands(version)) {
      if (arguments.getFirst().equals("SELECT")) {
        shard.database = Integer.parseInt(arguments.get(1));
      } else {
        var _ = shard.reply(arguments.toArray());
      }
    }
    shard.database = 0;
    return shard;
  }

  @Override
  public void key(RdbKey key) {
    keys.add(key);
    database = (int) key.database();
  }

  @Override
  public void piece(Piece piece) {
    PieceCommands.of(keys.getLast().name(), piece).forEach(arguments -> reply(arguments.toArray()));
  }

  @Override
  public void endOfKey() {
    if (keys.getLast().expiresAt() != RdbKey.NEVER) {
      var _ = reply("PEXPIREAT", keys.getLast().name(), keys.getLast().expiresAt());
    }
    database = 0;
  }

  String run(Object... arguments) {
    return shard.run(operation(arguments));
  }

  /** The command must succeed. */
  ReplyValue reply(Object... arguments) {
    Result result = shard.result(operation(arguments));
    Result only = result instanceof Result.Many many ? many.results().getFirst() : result;
    assertThat(only).as("%s", arguments[0]).isInstanceOf(Result.Replied.class);
    return ((Result.Replied) only).value();
  }

  Bytes dump(Object key) {
    return ((ReplyValue.Bulk) reply("DUMP", key)).bytes();
  }

  /** The values and TTLs of these keys. */
  List<String> describe(List<RdbKey> wanted) {
    List<String> lines = new ArrayList<>();
    for (RdbKey key : wanted.stream().sorted(Comparator.comparing(Object::toString)).toList()) {
      database = (int) key.database();
      lines.add(key.name() + " " + run("PTTL", key.name()));
      for (List<String> query : RdbSamples.queries(key.name().utf8(), key.type())) {
        lines.add(query + " " + run(query.toArray()));
      }
    }
    database = 0;
    return lines;
  }

  private Operation operation(Object... arguments) {
    List<Bytes> all =
        Stream.of(arguments)
            .map(argument ->
                argument instanceof Bytes bytes ? bytes : Bytes.utf8(argument.toString()))
            .toList();
    return DataCommands.operation(DataCommands.step(all, database, NOW, 7));
  }

  void useOldLimits() {
    shard.useOldLimits();
  }
}
