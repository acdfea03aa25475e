package dev.memdi.command;

import dev.memdi.api.Bytes;

/** The channels on which only a node publishes. */
public final class ReservedChannels {
  /**
   * Clients of Redis Sentinel connect to any address that they get here, and authenticate there.
   */
  public static final Bytes SWITCH_MASTER = Bytes.utf8("+switch-master");

  private ReservedChannels() {}

  /** Throws {@link CommandException} if no client or script may publish on this channel. */
  public static void checkPublish(Bytes channel) {
    if (channel.equals(SWITCH_MASTER)) {
      throw new CommandException(
          "ERR only memdi publishes on +switch-master: use another channel, or SENTINEL FAILOVER");
    }
  }
}
