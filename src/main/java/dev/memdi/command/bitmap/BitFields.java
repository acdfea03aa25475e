package dev.memdi.command.bitmap;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.Numbers;
import java.util.ArrayList;
import java.util.List;

/** {@code BITFIELD}, which treats bits of a string as integers of any width. */
final class BitFields {
  private BitFields() {}

  private enum Verb {
    GET,
    SET,
    INCRBY
  }

  private enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  private record Field(boolean signed, int width, long offset) {
    static Field of(Bytes type, Bytes offset) {
      boolean signed = !type.isEmpty() && type.at(0) == 'i';
      long width =
          signed || (!type.isEmpty() && type.at(0) == 'u')
              ? Numbers.integer(type.from(1)).orElse(0L)
              : 0;
      if (width < 1 || width > (signed ? Long.SIZE : Long.SIZE - 1)) {
        throw new CommandException(
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
      }
      return new Field(
          signed,
          (int) width,
          !offset.isEmpty() && offset.at(0) == '#'
              ? Bitmap.offset(offset.from(1), (int) width)
              : Bitmap.offset(offset, 1));
    }

    /** The number that the low bits stand for. */
    long wrap(long bits) {
      int unused = Long.SIZE - width;
      return signed ? (bits << unused) >> unused : (bits << unused) >>> unused;
    }

    long max() {
      return (1L << (signed ? width - 1 : width)) - 1;
    }

    long min() {
      return signed ? ~max() : 0;
    }
  }

  private record Access(Verb verb, Field field, long argument, Overflow overflow) {
    ReplyValue run(Bitmap bitmap) {
      Bitmap.Bits bits = bitmap.bits(field.offset, field.width);
      long before = field.wrap(bits.get());
      if (verb == Verb.GET) {
        return ReplyValue.integer(before);
      }
      long base = verb == Verb.SET ? 0 : before;
      long sum = base + argument;
      boolean leavesLong = (sum < base) != (argument < 0);
      long after = field.wrap(sum);
      if (leavesLong || after != sum) {
        if (overflow == Overflow.FAIL) {
          return ReplyValue.NULL;
        }
        if (overflow == Overflow.SAT) {
          // Redis reads the value for an unsigned field as unsigned, so it is never too small.
          boolean tooLarge = argument > 0 || (verb == Verb.SET && !field.signed);
          after = tooLarge ? field.max() : field.min();
        }
      }
      bits.set(after);
      return ReplyValue.integer(verb == Verb.SET ? before : after);
    }
  }

  static ReplyValue edit(Arguments in, Keys keys) {
    return run(in, keys, true);
  }

  static ReplyValue read(Arguments in, Keys keys) {
    return run(in, keys, false);
  }

  private static ReplyValue run(Arguments in, Keys keys, boolean mayWrite) {
    List<Access> accesses = parse(in);
    long end = 0;
    for (Access access : accesses) {
      if (access.verb != Verb.GET) {
        end = Math.max(end, access.field.offset + access.field.width);
      }
    }
    if (end > 0 && !mayWrite) {
      throw new CommandException("ERR BITFIELD_RO only supports the GET subcommand");
    }
    Bitmap bitmap = new Bitmap(keys, in.key(1));
    bitmap.growTo(end);
    List<ReplyValue> replies = new ArrayList<>();
    accesses.forEach(access -> replies.add(access.run(bitmap)));
    bitmap.save();
    return ReplyValue.array(replies);
  }

  private static List<Access> parse(Arguments in) {
    List<Access> accesses = new ArrayList<>();
    Overflow overflow = Overflow.WRAP;
    for (int at = 2; at < in.size(); ) {
      if (in.option(at).equals("OVERFLOW")) {
        overflow =
            in.choice(
                at + 1,
                Overflow.values(),
                () -> new CommandException("ERR Invalid OVERFLOW type specified"));
        at += 2;
        continue;
      }
      Verb verb = in.choice(at, Verb.values(), CommandException::syntax);
      int next = at + (verb == Verb.GET ? 3 : 4);
      if (next > in.size()) {
        throw CommandException.syntax();
      }
      Field field = Field.of(in.argument(at + 1), in.argument(at + 2));
      accesses.add(new Access(verb, field, verb == Verb.GET ? 0 : in.integer(at + 3), overflow));
      at = next;
    }
    return accesses;
  }
}
