package dev.memdi.recovery.archive.feed;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.raft.core.log.LogPosition;
import java.util.List;

/**
 * A position in each shard of a keyspace.
 *
 * @param firstShard tells the keyspace from an earlier one of the same name
 */
public record LogCursor(int firstShard, List<LogPosition> positions) {
  /** Before the first base. Each shard answers it with a gap. */
  public static final LogCursor NONE = new LogCursor(0, List.of());

  public LogCursor {
    positions = List.copyOf(positions);
  }

  public int shards() {
    return positions.size();
  }

  public long index(int shard) {
    return positions.get(shard).index();
  }

  public void write(ByteWriter out) {
    out.putVarint(firstShard);
    out.putList(positions, position -> position.write(out));
  }

  public static LogCursor read(ByteReader in) {
    return new LogCursor(in.takeShard(), in.takeList("positions", () -> LogPosition.read(in)));
  }
}
