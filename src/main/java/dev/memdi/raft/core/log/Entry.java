package dev.memdi.raft.core.log;

import dev.memdi.api.Burst;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import java.util.List;
import java.util.function.Consumer;

/**
 * One unit of the log: the indices {@code first} to {@code last()}, all of one term. An entry is
 * sent, stored and truncated as a whole. So a replica that has one of its indices under its term
 * has all of them, and the Log Matching Property (Raft paper §5.3) holds for entries as it does for
 * indices. A {@link Payload.Skip} takes many indices without a command for any of them.
 *
 * @param stamp the shard time in milliseconds when the leader accepted the entry; never decreases
 *     within a log
 */
public record Entry(long term, long first, long stamp, Payload payload) {
  /** The approximate overhead of an entry in messages and in memory, in bytes. */
  private static final int OVERHEAD = 40;

  public long last() {
    return first + payload.count() - 1;
  }

  public int bytes() {
    return OVERHEAD + payload.bytes();
  }

  /** The sum of their {@link #bytes}. */
  public static long totalBytes(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.bytes();
    }
    return bytes;
  }

  /** The {@link #bytes} of an entry with these bursts. */
  public static int bytesOf(List<Burst> bursts) {
    return OVERHEAD + (bursts.isEmpty() ? 0 : new Payload.Commands(bursts).bytes());
  }

  /** Passes the entry's commands to {@code visitor}, in order. */
  public void forEachCommand(Consumer<LoggedCommand> visitor) {
    if (payload instanceof Payload.Commands commands) {
      commands.bursts().forEach(burst -> new BurstDecoder(burst).forEachRemaining(visitor));
    }
  }
}
