package dev.memdi.command.hash;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import java.util.List;

/** {@code HRANDFIELD}, which returns random fields of a hash. */
public final class RandomFieldCommand {
  private RandomFieldCommand() {}

  public static List<DataCommand> rows() {
    return List.of(
        DataCommand.read(
            "hrandfield", -2, RandomFieldCommand::run, "Returns random fields of a hash"));
  }

  private static ReplyValue run(Arguments in, Keys keys) {
    long count = in.size() > 2 ? in.negatable(2) : 1;
    boolean withValues = in.endsWith(3, "WITHVALUES");
    if (withValues && Math.abs(count) > Long.MAX_VALUE / 2) {
      throw new CommandException("ERR value is out of range");
    }
    CollectionView.Part fields = keys.collection(in.key(1), CollectionType.HASH).part(0);
    List<ReplyValue> items = new PackedList<>();
    for (Element field : fields.sample(in.seed(), Math.abs(count), count >= 0)) {
      items.add(ReplyValue.bulk(field.name()));
      if (withValues) {
        items.add(ReplyValue.bulk(field.value()));
      }
    }
    if (in.size() == 2) {
      return items.isEmpty() ? ReplyValue.NULL : items.getFirst();
    }
    return withValues ? ReplyValue.pairs(items) : ReplyValue.array(items);
  }
}
