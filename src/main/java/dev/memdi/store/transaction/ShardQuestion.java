package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.command.Keys;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.List;
import java.util.Optional;

/**
 * A number or a key that a run needs, and can't find in the rows of a shard, or only in all of
 * them. The shard's leader answers it. A list of questions travels as the query of a fetch, so it
 * does not wait for the batch's own lock.
 *
 * @param name a key, or the prefix of the keys to count or to draw
 * @param number for a count, the time of the run; for a draw, its seed; else 0
 */
public record ShardQuestion(Kind kind, Bytes name, long number) {
  /** No query for rows begins with it, since no row has an empty name. */
  private static final int MARK = 0;

  private static final List<Kind> KINDS = List.of(Kind.values());

  /** The positions are sent. Those on the use of a key are answered as by {@link Keys#use}. */
  public enum Kind {
    COUNT,
    IDLE_TIME,
    FREQUENCY,
    DRAW
  }

  /** Only the answer to a draw may have a key. */
  public record Answer(long number, Optional<Key> key) {
    public static final Answer NONE = new Answer(0, Optional.empty());
  }

  public Answer readAnswer(ByteReader in) {
    long first = in.takeSigned();
    boolean hasKey = kind == Kind.DRAW && in.takeBoolean();
    return new Answer(first, hasKey ? Optional.of(in.takeKey()) : Optional.empty());
  }

  public static boolean isIn(Bytes query) {
    return !query.isEmpty() && query.at(0) == MARK;
  }

  public static Bytes query(List<ShardQuestion> questions) {
    ByteWriter out = new ByteWriter();
    out.putByte(MARK);
    for (ShardQuestion question : questions) {
      out.putByte(KINDS.indexOf(question.kind));
      out.putBytes(question.name);
      out.putSigned(question.number);
    }
    return out.toBytes();
  }

  /** The answers to a query. */
  public static Bytes answer(Bytes query, Table table, KeyAccesses accesses, long now) {
    ByteReader in = new ByteReader(query);
    ByteWriter out = new ByteWriter();
    for (in.skip(1); in.remaining() > 0; ) {
      Kind kind = in.takeOneOf(KINDS, "the kind of a question");
      Bytes name = in.takeBytes();
      long number = in.takeSigned();
      StoredValue stored = kind == Kind.COUNT ? null : table.get(new Key(name));
      if (kind == Kind.COUNT) {
        out.putSigned(table.countAt(name, number));
      } else if (kind == Kind.DRAW) {
        DrawnKey drawn = table.draw(name, number);
        out.putSigned(drawn.among());
        out.putOptional(drawn.key(), out::putKey);
      } else if (stored == null || stored.isDue(now)) {
        out.putSigned(Keys.NO_KEY);
      } else {
        out.putSigned(accesses.use(new Key(name), stored.revision(), kind == Kind.FREQUENCY, now));
      }
    }
    return out.toBytes();
  }
}
