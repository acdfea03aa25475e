package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;

/** The kinds of subscription. A channel and a shard channel with the same name are unrelated. */
public enum ChannelKind {
  CHANNEL(""),
  /** All channels whose names match a pattern; no shard channels. */
  PATTERN("p"),
  /**
   * A shard channel of Redis Cluster, where a message stays in one shard. Here it goes to all nodes
   * too.
   */
  SHARD("s");

  private final String letter;

  ChannelKind(String letter) {
    this.letter = letter;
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
