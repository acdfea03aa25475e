package dev.memdi.pubsub;

import dev.memdi.api.Bytes;

/**
 * Publishes messages to all current listeners of all nodes. Messages are neither stored nor
 * repeated: each node receives a message at most once. Messages of one node arrive in the order in
 * which they were published, unless some are larger than an ordinary frame. Thread-safe, never
 * blocks.
 */
public interface Channels {
  /**
   * Publishes to the listeners of shard channels if {@code sharded}, else to those of other
   * channels. Returns the number of receivers at this node. They are those that listen at the
   * moment of the call, not at the moment of delivery.
   */
  long publish(boolean sharded, Bytes channel, Bytes message);

  /** The number of receivers that {@link #publish} would return now. */
  long receivers(boolean sharded, Bytes channel);

  /** Asks {@code listener} for the audience of every later message. */
  void listen(Listener listener);

  /** Knows the subscribers of each channel. Thread-safe. */
  interface Listener {
    /** The current listeners of that channel. */
    Audience audience(boolean sharded, Bytes channel);
  }

  /** The receivers of one message. */
  interface Audience {
    long size();

    void tell(Bytes message);
  }
}
