package dev.memdi.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.Subscribed;
import java.util.List;

/**
 * Publishes messages to the current subscribers at all nodes. Messages are not stored, and each
 * node receives one at most once. Those of one node arrive in the order in which they were
 * published. For an order between nodes, a publisher waits for {@link Peers#whenHandled} before it
 * replies. Thread-safe, never blocks.
 */
public interface Channels {
  /** The queues hold too few messages of this size to matter. */
  int SMALL = PeerNote.MAX_UNPACED;

  /** The other nodes. */
  Peers peers();

  /** Whether the publishers of larger messages must pause, since too many wait to be sent. */
  boolean isCongested();

  /** Scripts pause only at twice that backlog, so that other publishers can't starve them. */
  boolean isCongestedForScripts();

  /**
   * Publishes to the subscribers of shard channels if {@code sharded}, else to those of other
   * channels. Returns the number of receivers at the moment of the call.
   */
  long publish(boolean sharded, Bytes channel, Bytes message);

  /** The number of receivers that {@link #publish} would return now. */
  long receivers(boolean sharded, Bytes channel);

  /** The number of clients that are subscribed to exactly this name. */
  long subscribers(Subscribed kind, Bytes name);

  /** The names that have a subscriber, in any order. */
  List<Bytes> names(Subscribed kind);

  /** The number of these names. It is kept current, since monitoring polls it. */
  int countNames(Subscribed kind);

  /** Adds subscribers of this node. Only its Redis servers have any. */
  void listen(Listener listener);

  /** A listener has another number of subscribers for a name. */
  void subscribersChanged(Subscribed kind, Bytes name);

  /** The messages of each origin are limited separately, so that a flood starves no other one. */
  enum Origin {
    THIS_NODE,
    OTHER_NODE,
    /** Keyspace notifications. */
    CHANGE
  }

  /** Knows the subscribers at this node. Thread-safe. */
  interface Listener {
    /** The current receivers of a message on that channel. */
    Audience audience(boolean sharded, Bytes channel);

    long subscribers(Subscribed kind, Bytes name);

    /** Messages on the channels with this prefix may have been lost. */
    void missed(Bytes prefix);

    /** Whether that many times the limit of messages waits for the subscribers' threads. */
    default boolean isCongested(Origin origin, int times) {
      return false;
    }
  }

  /** The receivers of one message. */
  interface Audience {
    long size();

    void tell(Bytes message, Origin origin);
  }
}
