package dev.memdi.command;

/** The kinds of names that clients subscribe to. */
public enum Subscribed {
  CHANNELS,
  SHARD_CHANNELS,
  PATTERNS
}
