package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;

/**
 * One poll for the changes of a shard, from a revision on; see {@link dev.memdi.api.Changes}.
 *
 * @param shard the number of the shard in its keyspace
 * @param number its number in the cluster, or {@link #UNKNOWN}. A keyspace that was dropped and
 *     created again has other numbers.
 * @param from 0 to get the current revision
 */
public record ChangesQuestion(int shard, int number, Bytes prefix, long from) {
  public static final int UNKNOWN = -1;
}
