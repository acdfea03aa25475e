package dev.memdi.edge.resp.cluster;

import dev.memdi.config.Address;
import java.util.Optional;

/** The address of a node for Redis clients; as in Redis, IPv6 has no brackets. */
public record RedisAddress(String host, int port) {
  /** Parses an address; empty if it is invalid. */
  public static Optional<RedisAddress> parse(String text) {
    return Address.parse(text).map(address -> new RedisAddress(address.host(), address.port()));
  }

  /** As in the events of a Sentinel. */
  String inEvent() {
    return host + " " + port;
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
