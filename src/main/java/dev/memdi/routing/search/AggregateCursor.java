package dev.memdi.routing.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.ResultCodec;
import dev.memdi.search.aggregate.AggregatePlan;
import dev.memdi.search.aggregate.Aggregation;
import java.util.List;

/**
 * The rest of an {@code FT.AGGREGATE … WITHCURSOR}.
 *
 * @param owner the keyspace and the user, who alone may use it
 * @param identity of the index
 * @param total what the first page has reported
 */
public record AggregateCursor(
    String owner, long identity, AggregatePlan.Paging paging, long total, Rest rest) {
  public sealed interface Rest {}

  /**
   * The rows that are left of a sorted, grouped or KNN result. Each has names and values in turn.
   */
  public record Stored(List<List<ReplyValue>> rows, boolean isLast) implements Rest {}

  /** The arguments from the query on, for a run that continues at the bookmark. */
  public record Unread(List<Bytes> arguments, Aggregation.Bookmark bookmark) implements Rest {}

  public AggregateCursor with(Rest other) {
    return new AggregateCursor(owner, identity, paging, total, other);
  }

  /** An estimate of the memory of a row. */
  static long bytes(List<ReplyValue> row) {
    long bytes = 64;
    for (ReplyValue value : row) {
      bytes +=
          switch (value) {
            case ReplyValue.Bulk(Bytes text) -> 56L + text.length();
            case ReplyValue.Aggregate list -> bytes(list.items());
            default -> 8;
          };
    }
    return bytes;
  }

  long bytes() {
    return 512
        + switch (rest) {
          case Stored stored -> stored.rows.stream().mapToLong(AggregateCursor::bytes).sum();
          case Unread(var arguments, var bookmark) ->
              arguments.stream().mapToLong(it -> 40L + it.length()).sum()
                  + bookmark.after().bytes().length()
                  + 24L * bookmark.limited().size();
        };
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter();
    out.putText(owner);
    out.putLong(identity);
    out.putInt(paging.count());
    out.putDuration(paging.maxIdle());
    out.putLong(total);
    out.putBoolean(rest instanceof Stored);
    switch (rest) {
      case Stored(var rows, boolean isLast) -> {
        out.putList(rows, row -> ResultCodec.write(new Result.Replied(ReplyValue.array(row)), out));
        out.putBoolean(isLast);
      }
      case Unread(var arguments, var bookmark) -> {
        out.putList(arguments, out::putBytes);
        out.putBytes(bookmark.after().bytes());
        out.putList(bookmark.limited(), out::putLong);
      }
    }
    return out.toBytes();
  }

  static AggregateCursor decode(Bytes encoded) {
    ByteReader in = new ByteReader(encoded);
    return new AggregateCursor(
        in.takeText(),
        in.takeLong(),
        new AggregatePlan.Paging(in.takeInt(), in.takeDuration()),
        in.takeLong(),
        in.takeBoolean()
            ? new Stored(in.takeList("rows", () -> takeRow(in)), in.takeBoolean())
            : new Unread(
                in.takeList("arguments", in::takeBytes),
                new Aggregation.Bookmark(
                    new Key(in.takeBytes()), in.takeList("counts", in::takeLong))));
  }

  private static List<ReplyValue> takeRow(ByteReader in) {
    return ((ReplyValue.Aggregate) ((Result.Replied) ResultCodec.read(in)).value()).items();
  }
}
