package dev.memdi.raft;

import dev.memdi.raft.core.log.Peer;
import java.util.Optional;

/**
 * Informs an edge that a replica did not accept a burst, so that the edge can try another replica
 * or try later. It does not cover earlier attempts of the same operations.
 *
 * @param burst the edge's number of the burst
 */
public record RejectedBurst(int shard, long burst, Reason reason) implements RemoteMessage {
  public sealed interface Reason {
    /** The replica does not lead; {@code leader} is the leader that it follows. */
    record NotLeader(Optional<Peer> leader) implements Reason {}

    /** The leader has too many writes waiting. */
    record Busy() implements Reason {}

    /** The keyspace has taken as many writes as it may in this second. */
    record OverRate() implements Reason {}

    /** The disks keep their last space for elections. */
    record LogFull() implements Reason {}
  }
}
