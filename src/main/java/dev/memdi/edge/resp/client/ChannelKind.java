package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.command.Subscribed;

/** The kinds of subscription. A channel and a shard channel with the same name are unrelated. */
public enum ChannelKind {
  CHANNEL("", Subscribed.CHANNELS),
  /** All channels whose names match a pattern; no shard channels. */
  PATTERN("p", Subscribed.PATTERNS),
  /**
   * A shard channel of Redis Cluster, where a message stays in one shard. Here it goes to all nodes
   * too.
   */
  SHARD("s", Subscribed.SHARD_CHANNELS);

  private final String letter;
  private final Subscribed names;

  ChannelKind(String letter, Subscribed names) {
    this.letter = letter;
    this.names = names;
  }

  public Subscribed names() {
    return names;
  }

  /** The first word of a message to subscribers. */
  public Bytes message() {
    return Bytes.utf8(letter + "message");
  }

  public Bytes subscribe() {
    return Bytes.utf8(letter + "subscribe");
  }

  public Bytes unsubscribe() {
    return Bytes.utf8(letter + "unsubscribe");
  }
}
