package dev.memdi.pubsub;

import dev.memdi.api.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Publishes messages to all current listeners of all nodes. Messages are neither stored nor
 * repeated: each node receives a message at most once. Messages of one node arrive in the order in
 * which they were published, unless some are larger than an ordinary frame. Thread-safe, never
 * blocks.
 */
public interface Channels {
  /** The transport's queues hold too few messages of this size to matter. */
  int SMALL = 4096;

  /** Whether the publishers of larger messages must pause, since too many wait to be sent. */
  default boolean isCongested(long nowMillis) {
    return false;
  }

  /** Scripts pause only at twice that backlog, so that other publishers can't starve them. */
  default boolean isCongestedForScripts(long nowMillis) {
    return false;
  }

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

  /** The subscribers at this node. Only its Redis edge has any. */
  default Subscribers subscribers() {
    return Subscribers.NONE;
  }

  /** Live views of the subscribers of each name, which must not be changed. */
  record Subscribers(
      Map<Bytes, ? extends Set<?>> ofChannels,
      Map<Bytes, ? extends Set<?>> ofShardChannels,
      Map<Bytes, ? extends Set<?>> ofPatterns) {
    static final Subscribers NONE = new Subscribers(Map.of(), Map.of(), Map.of());
  }

  /** Knows the subscribers of each channel. Thread-safe. */
  interface Listener {
    /** The current listeners of that channel. */
    Audience audience(boolean sharded, Bytes channel);

    default Optional<Subscribers> subscribers() {
      return Optional.empty();
    }
  }

  /** The receivers of one message. */
  interface Audience {
    long size();

    void tell(Bytes message);
  }
}
