package dev.memdi.command.bitmap;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.update;
import static dev.memdi.command.DataCommand.write;
import static dev.memdi.command.KeySpec.Access.READ;
import static dev.memdi.command.KeySpec.Access.WRITE;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.StringView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on the bits of strings, such as {@code SETBIT}. */
public final class BitmapCommands {
  private BitmapCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        update("setbit", 4, BitmapCommands::set, "Sets one bit of a string").denyOom(),
        read("getbit", 3, BitmapCommands::get, "Returns one bit of a string").fast(),
        read("bitcount", -2, BitmapCommands::count, "Counts the bits of a string that are 1"),
        read("bitpos", -3, BitmapCommands::find, "Finds the first 0 or 1 in a string"),
        write("bitop", -4, BitmapCommands::combine, "Stores a bitwise combination of strings")
            .keys(KeySpec.at(2, WRITE).then(KeySpec.range(3, -1, 1, READ)))
            .denyOom(),
        update("bitfield", -2, BitFields::edit, "Reads and changes integers within a string")
            .denyOom(),
        read("bitfield_ro", -2, BitFields::read, "Reads integers within a string").fast());
  }

  private static ReplyValue set(Arguments in, Keys keys) {
    long offset = Bitmap.offset(in.argument(2), 1);
    long bit = in.integer(3, 0, 1, "ERR bit is not an integer or out of range");
    Bitmap bitmap = new Bitmap(keys, in.key(1));
    Bitmap.Bits bits = bitmap.bits(offset, 1);
    long before = bits.get();
    bitmap.growTo(offset + 1);
    bits.set(bit);
    bitmap.save();
    return ReplyValue.integer(before);
  }

  private static ReplyValue get(Arguments in, Keys keys) {
    long offset = Bitmap.offset(in.argument(2), 1);
    return ReplyValue.integer(new Bitmap(keys, in.key(1)).bits(offset, 1).get());
  }

  /** Inclusive positions in units of that many bits. Negative ones count from the end. */
  private record Range(long start, long end, int unit) {
    /** Parses the arguments from a position on, which may end early. */
    static Range of(Arguments in, int at) {
      in.expectEnd(at + 3);
      long start = in.size() > at ? in.integer(at) : 0;
      long end = in.size() > at + 1 ? in.integer(at + 1) : -1;
      boolean isInBits = in.size() > at + 2 && in.either(at + 2, "BIT", "BYTE");
      return new Range(start, end, isInBits ? 1 : Byte.SIZE);
    }

    long from(Bitmap bitmap) {
      return Math.min(bitmap.size(), unit * position(start, bitmap));
    }

    long to(Bitmap bitmap) {
      return Math.min(bitmap.size(), unit * (position(end, bitmap) + 1));
    }

    private long position(long given, Bitmap bitmap) {
      long units = bitmap.size() / unit;
      return Math.clamp(given < 0 ? units + given : given, 0, units);
    }
  }

  private static ReplyValue count(Arguments in, Keys keys) {
    if (in.size() == 3) {
      throw CommandException.syntax();
    }
    Range range = Range.of(in, 2);
    Bitmap bitmap = new Bitmap(keys, in.key(1));
    boolean reversed = range.end < range.start && range.start < 0;
    return ReplyValue.integer(reversed ? 0 : bitmap.count(range.from(bitmap), range.to(bitmap)));
  }

  private static ReplyValue find(Arguments in, Keys keys) {
    long bit = in.integer(2);
    if (bit != 0 && bit != 1) {
      throw new CommandException("ERR The bit argument must be 1 or 0.");
    }
    Range range = Range.of(in, 3);
    Bitmap bitmap = new Bitmap(keys, in.key(1));
    if (!bitmap.exists()) {
      return ReplyValue.integer(-bit);
    }
    long from = range.from(bitmap);
    long to = range.to(bitmap);
    boolean includesPadding = in.size() < 5 && from < to; // a range without an end
    return ReplyValue.integer(bitmap.find(bit, from, includesPadding ? to + 1 : to));
  }

  private static ReplyValue combine(Arguments in, Keys keys) {
    String name = in.option(1);
    if (!BitOperations.exists(name, keys.allowsLargeData())) {
      throw CommandException.syntax();
    }
    BitOperations.checkSources(name, in.size() - 3);
    List<@Nullable StringView> sources = new ArrayList<>();
    for (int at = 3; at < in.size(); at++) {
      sources.add(keys.wholeString(in.key(at)));
    }
    byte[] result = BitOperations.combine(name, sources);
    if (result.length == 0) {
      keys.delete(in.key(2));
    } else {
      keys.setString(in.key(2), Bytes.wrap(result), false, Cause.SET);
    }
    return ReplyValue.integer(result.length);
  }
}
