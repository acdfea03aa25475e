package dev.memdi.command.hyperloglog;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.update;
import static dev.memdi.command.DataCommand.write;
import static dev.memdi.command.KeySpec.Access.READ;
import static dev.memdi.command.hyperloglog.HyperLogLog.DENSE_BYTES;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.StringView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on HyperLogLogs, such as {@code PFADD}. */
public final class HyperLogLogCommands {
  /** The units of work for one pass over the registers. */
  private static final int PASS = 200;

  private static final CountCache COUNTS = new CountCache();

  private HyperLogLogCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        write("pfadd", -2, HyperLogLogCommands::add, "Adds elements to a HyperLogLog")
            .denyOom()
            .fast(),
        read("pfcount", -2, HyperLogLogCommands::count, "Estimates the number of distinct elements")
            .keys(KeySpec.range(1, -1, 1, READ)),
        update("pfmerge", -2, HyperLogLogCommands::merge, "Adds HyperLogLogs to another")
            .keys(KeySpec.ONE.then(KeySpec.range(2, -1, 1, READ)))
            .denyOom());
  }

  private static ReplyValue add(Arguments in, Keys keys) {
    Key key = in.key(1);
    StringView stored = keys.wholeString(key);
    Additions elements = new Additions(in.all().subList(2, in.size()));
    if (stored != null) {
      byte[] header = stored.read(0, HyperLogLog.HEADER);
      if (HyperLogLog.isDense(header, stored.length())) {
        return edit(keys, key, elements.toDense(stored, header));
      }
    }
    byte[] before = bytes(stored);
    byte[] after = elements.toSparse(before);
    if (after != null && before.length == DENSE_BYTES && after.length == DENSE_BYTES) {
      return edit(keys, key, Additions.patches(0, before, after));
    }
    if (after != null || stored == null) {
      keys.setString(key, Bytes.wrap(after == null ? before : after), true, Cause.PFADD);
    }
    return ReplyValue.flag(after != null || stored == null);
  }

  /** Writes only the changed bytes of a dense value, since each write counts against limits. */
  private static ReplyValue edit(Keys keys, Key key, List<StringView.Patch> patches) {
    if (!patches.isEmpty()) {
      keys.editString(key, DENSE_BYTES, patches, Cause.PFADD);
    }
    return ReplyValue.flag(!patches.isEmpty());
  }

  private static ReplyValue count(Arguments in, Keys keys) {
    Key key = in.key(1);
    StringView first = keys.wholeString(key);
    if (in.size() > 2) {
      return ReplyValue.integer(union(first, in, keys).count());
    }
    return ReplyValue.integer(
        first == null ? 0 : COUNTS.get(key, first, () -> union(first, in, keys).count()));
  }

  private static ReplyValue merge(Arguments in, Keys keys) {
    Key key = in.key(1);
    byte[] union = union(keys.wholeString(key), in, keys).encode();
    keys.setString(key, Bytes.wrap(union), true, Cause.PFADD);
    return ReplyValue.OK;
  }

  private static HyperLogLog union(@Nullable StringView first, Arguments in, Keys keys) {
    HyperLogLog union = new HyperLogLog(bytes(first));
    for (int at = 2; at < in.size(); at++) {
      StringView stored = keys.wholeString(in.key(at));
      if (stored != null) {
        keys.spend(PASS);
        union.merge(bytes(stored));
      }
    }
    return union;
  }

  private static byte[] bytes(@Nullable StringView stored) {
    return stored == null ? HyperLogLog.EMPTY.array() : stored.read(0, stored.length());
  }
}
