package dev.memdi.command.hyperloglog;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.update;
import static dev.memdi.command.DataCommand.write;
import static dev.memdi.command.KeySpec.Access.READ;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.StringView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on HyperLogLogs, such as {@code PFADD}. */
public final class HyperLogLogCommands {
  /** The units of work for one pass over the registers. */
  private static final int PASS = 200;

  /** Nearby registers share a patch, so that a large PFADD needs few. */
  private static final int PATCH_BYTES = 128;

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
    Bytes stored = keys.string(in.key(1));
    HyperLogLog sketch = new HyperLogLog(stored);
    boolean changed = stored == null;
    for (int at = 2; at < in.size(); at++) {
      changed |= sketch.add(in.argument(at));
    }
    if (changed) {
      save(keys, in.key(1), stored, sketch.encode());
    }
    return ReplyValue.flag(changed);
  }

  /** Writes only the changed bytes of a dense value, since each write counts against limits. */
  private static void save(Keys keys, Key key, @Nullable Bytes before, Bytes after) {
    int length = HyperLogLog.DENSE_BYTES;
    if (before == null || before.length() != length || after.length() != length) {
      keys.setString(key, after, true, Cause.PFADD);
      return;
    }
    List<StringView.Patch> patches = new ArrayList<>();
    for (int at = 0; at < length; ) {
      int same = Arrays.mismatch(before.array(), at, length, after.array(), at, length);
      if (same < 0) {
        break;
      }
      int from = at + same;
      at = Math.min(length, from + PATCH_BYTES);
      patches.add(new StringView.Patch(from, Bytes.copyOf(after.array(), from, at)));
    }
    keys.editString(key, length, patches, Cause.PFADD);
  }

  private static ReplyValue count(Arguments in, Keys keys) {
    return ReplyValue.integer(union(in, keys).count());
  }

  private static ReplyValue merge(Arguments in, Keys keys) {
    keys.setString(in.key(1), union(in, keys).encode(), true, Cause.PFADD);
    return ReplyValue.OK;
  }

  private static HyperLogLog union(Arguments in, Keys keys) {
    HyperLogLog union = new HyperLogLog(keys.string(in.key(1)));
    for (int at = 2; at < in.size(); at++) {
      Bytes stored = keys.string(in.key(at));
      if (stored != null) {
        keys.spend(PASS);
        union.merge(new HyperLogLog(stored));
      }
    }
    return union;
  }
}
