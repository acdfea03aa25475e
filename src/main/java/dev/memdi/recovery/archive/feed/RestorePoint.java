package dev.memdi.recovery.archive.feed;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.util.List;

/**
 * A state of a keyspace that has only whole transactions.
 *
 * @param cluster the ID of its cluster
 * @param release the version of the node that received the request
 * @param millis that node's wall clock after the pause, so the point has no later write
 * @param shardTimes for each shard, the time from which its TTLs count
 */
public record RestorePoint(
    String cluster, String release, long millis, LogCursor cursor, List<Long> shardTimes) {
  public RestorePoint {
    shardTimes = List.copyOf(shardTimes);
  }

  public RestorePoint at(long otherMillis) {
    return new RestorePoint(cluster, release, otherMillis, cursor, shardTimes);
  }

  /** The clocks of this point at an earlier time. */
  public RestorePoint earlier(long otherMillis) {
    var times = shardTimes.stream().map(time -> time - (millis - otherMillis)).toList();
    return new RestorePoint(cluster, release, otherMillis, cursor, times);
  }

  public void write(ByteWriter out) {
    out.putText(cluster);
    out.putText(release);
    out.putSigned(millis);
    cursor.write(out);
    out.putList(shardTimes, out::putSigned);
  }

  public static RestorePoint read(ByteReader in) {
    var point =
        new RestorePoint(
            in.takeText(),
            in.takeText(),
            in.takeSigned(),
            LogCursor.read(in),
            in.takeList("shard times", in::takeSigned));
    if (point.shardTimes.size() != point.cursor.shards()) {
      throw new MalformedBytesException("a restore point does not have one time for each shard");
    }
    return point;
  }
}
