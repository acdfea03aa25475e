package dev.memdi.cluster.discovery;

import dev.memdi.config.Address;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;

/**
 * Finds the host name under which the list of seeds contains this node. Pekko compares addresses as
 * text, so a node at {@code 127.0.0.1} never answers nodes that look for it at {@code localhost}.
 * The list is the same on all nodes, so every node finds one that uses its name in the list.
 *
 * @param resolve the addresses of a host, the preferred one first; empty if it can't be resolved
 */
public record SeedHostMatcher(Function<String, List<InetAddress>> resolve) {

  /**
   * The host of {@code own} as written in {@code seeds}; unchanged if they don't contain this node.
   */
  public String of(Address own, List<Address> seeds) {
    List<Address> candidates = seeds.stream().filter(seed -> seed.port() == own.port()).toList();
    if (candidates.isEmpty() || candidates.contains(own)) {
      return own.host();
    }
    List<InetAddress> here = resolve.apply(own.host());
    return candidates.stream()
        .map(Address::host)
        .filter(host -> isOneOf(here, resolve.apply(host), seeds.size() > 1))
        .findFirst()
        .orElse(own.host());
  }

  /**
   * A host name may also belong to a service with all nodes behind it, and then no node may use it
   * as its own. Such a name has several addresses, or is the only seed.
   */
  private static boolean isOneOf(
      List<InetAddress> here, List<InetAddress> seed, boolean isOneOfSeveral) {
    return !seed.isEmpty()
        && here.contains(seed.getFirst())
        && (seed.getFirst().isLoopbackAddress() || (isOneOfSeveral && seed.size() == 1));
  }
}
