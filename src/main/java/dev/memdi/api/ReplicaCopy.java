package dev.memdi.api;

/**
 * The snapshot that the leader of a shard sends to a new replica, as the leader reports it.
 *
 * @param to the name of the node that gets it
 * @param copied about how many bytes have arrived
 * @param bytes the size of all keys and values
 * @param bytesPerSecond the mean over the last seconds
 */
@Internal
public record ReplicaCopy(int shard, String to, long copied, long bytes, long bytesPerSecond) {
  /** How much has arrived, from 0 to 100. */
  public int percent() {
    return bytes <= 0 ? 0 : (int) Math.clamp(100.0 * copied / bytes, 0, 100);
  }
}
