package dev.memdi.command.hyperloglog;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.update;
import static dev.memdi.command.DataCommand.write;
import static dev.memdi.command.KeySpec.Access.READ;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.Words;
import java.util.List;

/** Commands on HyperLogLogs, such as {@code PFADD}. */
public final class HyperLogLogCommands {
  /** The units of work for one pass over the registers. */
  private static final int PASS = 200;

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

  private static ReplyValue add(Words in, Keys keys) {
    Bytes stored = keys.string(in.key(1));
    HyperLogLog sketch = new HyperLogLog(stored);
    boolean changed = stored == null;
    for (int at = 2; at < in.size(); at++) {
      changed |= sketch.add(in.word(at));
    }
    if (changed) {
      keys.setString(in.key(1), sketch.encode(), true, Cause.PFADD);
    }
    return ReplyValue.flag(changed);
  }

  private static ReplyValue count(Words in, Keys keys) {
    return ReplyValue.integer(union(in, keys).count());
  }

  private static ReplyValue merge(Words in, Keys keys) {
    keys.setString(in.key(1), union(in, keys).encode(), true, Cause.PFADD);
    return ReplyValue.OK;
  }

  private static HyperLogLog union(Words in, Keys keys) {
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
