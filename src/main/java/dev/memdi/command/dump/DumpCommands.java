package dev.memdi.command.dump;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.command.key.Ttl;
import dev.memdi.command.key.TtlUnit;
import dev.memdi.command.types.DataTypes;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbReader;
import dev.memdi.rdb.ValueWriter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** The commands that exchange values with Redis. */
public final class DumpCommands {
  private DumpCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        DataCommand.read("dump", 2, DumpCommands::dump, "Returns a value in Redis' RDB format"),
        DataCommand.write(
                "restore",
                -4,
                DumpCommands::restore,
                "Creates a key from a DUMP; REPLACE, ABSTTL, IDLETIME, FREQ")
            .denyOom()
            .with(DataCommand.Trait.DANGEROUS));
  }

  private static ReplyValue dump(Arguments in, Keys keys) {
    Key key = in.key(1);
    return keys.exists(key)
        ? ReplyValue.bulk(
            ValueWriter.payload(
                writer -> pieces(in, keys, key, writer), bytes -> keys.hold(1, bytes)))
        : ReplyValue.NULL;
  }

  private static void pieces(Arguments in, Keys keys, Key key, Consumer<Piece> visitor) {
    CollectionType type = keys.collectionType(key);
    if (type == null) {
      visitor.accept(new Piece.Text(Objects.requireNonNull(keys.string(key)), true, true));
      return;
    }
    long now = in.epochMillis() - keys.shardTimeAt(in.epochMillis()) + keys.shardTime();
    DataTypes.of(type).converter(now).read(keys, key, keys.collection(key, type), visitor);
  }

  private static ReplyValue restore(Arguments in, Keys keys) {
    boolean replaces = false;
    boolean isAbsolute = false;
    String usage = ""; // IDLETIME and FREQ exclude each other
    long amount = 0;
    for (int at = 4; at < in.size(); at++) {
      String option = in.option(at);
      switch (option) {
        case "REPLACE" -> replaces = true;
        case "ABSTTL" -> isAbsolute = true;
        case "IDLETIME", "FREQ" -> {
          usage = Arguments.exclusive(option, usage);
          amount = in.integer(++at);
          checkUsage(option, amount);
        }
        default -> throw CommandException.syntax();
      }
    }
    Key key = in.key(1);
    if (!replaces && keys.exists(key)) {
      throw new CommandException("BUSYKEY Target key name already exists.");
    }
    boolean expires = in.atLeast(2, 0, "ERR Invalid TTL value, must be >= 0") > 0;
    Bytes payload = in.argument(3);
    if (!RdbReader.isIntact(payload)) {
      throw new CommandException("ERR DUMP payload version or checksum are wrong");
    }
    Ttl ttl = isAbsolute ? TtlUnit.MILLIS.until(in, 2) : TtlUnit.MILLIS.anyFromNow(in, 2);
    RestoredValue.restore(in, keys, payload, expires && !ttl.left().isPositive());
    if (expires) {
      Step retime = new Step.Retime(key, Optional.of(ttl.left()), Step.When.ALWAYS);
      var _ = keys.run(ttl.exactly(retime, in));
    }
    if (!usage.isEmpty() && keys.exists(key)) {
      keys.setUse(key, usage.equals("FREQ"), amount);
    }
    return ReplyValue.OK;
  }

  private static void checkUsage(String option, long number) {
    if (option.equals("IDLETIME") && number < 0) {
      throw new CommandException("ERR Invalid IDLETIME value, must be >= 0");
    }
    if (option.equals("FREQ") && (number < 0 || number > 255)) {
      throw new CommandException("ERR Invalid FREQ value, must be >= 0 and <= 255");
    }
  }
}
