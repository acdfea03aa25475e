package dev.memdi.cluster.discovery;

import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The nodes that have reported themselves a short time ago. New nodes find the others through it.
 * It keeps nothing on disk: after a restart it is complete again as soon as each node has reported.
 *
 * <p>It has no clock: each call gets the time of a monotonic one.
 */
public final class NodeRegistry {
  /** How often a node reports itself while it is in no cluster. */
  public static final Duration SEARCHING_REPORTS_EVERY = Duration.ofSeconds(1);

  /**
   * How often a node of a cluster reports itself. It must be shorter than the time for which nodes
   * have to find the same others ({@link Formation}): otherwise they could miss a cluster after a
   * restart of the registry, and start a second one.
   */
  public static final Duration MEMBER_REPORTS_EVERY = Duration.ofSeconds(3);

  /** The number of missed reports after which a node is removed. */
  private static final int MISSED = 3;

  private static final int MAX = 10_000;

  /**
   * One node.
   *
   * @param address at which other nodes reach it
   * @param cluster names its cluster; empty if it is in none
   * @param clusterName its {@code memdi.cluster.name}; may be empty
   */
  public record Entry(String name, Address address, Optional<String> cluster, String clusterName) {}

  private record Reported(Entry entry, Duration until) {}

  private final Supplier<List<Entry>> members;
  private final Map<Address, Reported> entries = new TreeMap<>(Address.ORDER);

  /**
   * An empty registry.
   *
   * @param members the nodes of the cluster of the node that this registry runs on. They need not
   *     report themselves here.
   */
  public NodeRegistry(Supplier<List<Entry>> members) {
    this.members = members;
  }

  /** Adds a node or confirms it. Returns false if there are too many. */
  public synchronized boolean report(Entry entry, Duration now) {
    if (entries.size() >= MAX) {
      removeSilent(now);
    }
    if (entries.size() >= MAX && !entries.containsKey(entry.address())) {
      return false;
    }
    Duration every = entry.cluster().isPresent() ? MEMBER_REPORTS_EVERY : SEARCHING_REPORTS_EVERY;
    entries.put(entry.address(), new Reported(entry, now.plus(every.multipliedBy(MISSED))));
    return true;
  }

  /** All nodes, in the order of their addresses. */
  public synchronized List<Entry> list(Duration now) {
    removeSilent(now);
    Map<Address, Entry> all = new TreeMap<>(Address.ORDER);
    entries.values().forEach(reported -> all.put(reported.entry().address(), reported.entry()));
    members.get().forEach(member -> all.put(member.address(), member));
    return List.copyOf(all.values());
  }

  /** The nodes that the reporting one may join: those with the same cluster name. */
  public List<Entry> listFor(Entry reporting, Duration now) {
    return list(now).stream()
        .filter(entry -> entry.clusterName().equals(reporting.clusterName()))
        .toList();
  }

  private void removeSilent(Duration now) {
    entries.values().removeIf(reported -> reported.until().compareTo(now) <= 0);
  }
}
