package dev.memdi.config;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The settings in {@code memdi.cluster}. {@code host} and {@code port} are the address at which
 * other nodes reach this one. Without {@code seeds}, the node starts its own cluster.
 */
public record ClusterSettings(
    String host,
    int port,
    List<Address> seeds,
    int expect,
    int replicas,
    Keyspaces keyspaces,
    List<LeaderlessKeyspace> leaderless,
    Duration rebalanceAfter,
    Leaders leaders,
    Link link,
    Discovery discovery,
    List<String> autoShards) {
  private static final Set<String> EVERYWHERE = Set.of("0.0.0.0", "::", "[::]");

  private static final SettingRange<String> NAME =
      SettingRange.matching(
          Pattern.compile("[A-Za-z0-9._-]{0,63}"),
          "must have at most 63 letters, digits, dots, hyphens and underscores");
  private static final String NO_HOST =
      "is not a valid host name: use letters, digits, dots and hyphens, but no underscores";

  /** Where the leaders of shards should be. */
  public enum Leaders {
    AUTO,
    PRIMARY,
    SPREAD
  }

  /**
   * The settings of links, the connections between nodes for reads and writes.
   *
   * @param port the port to listen on; 0 is any free port
   * @param pendingBytes the maximum that is queued for one link
   */
  public record Link(boolean enabled, int port, long pendingBytes) {}

  /**
   * How the node finds others without {@code seeds}.
   *
   * @param registries the nodes report themselves to all of them
   * @param registrySecret of a user that may report nodes; may be empty
   * @param dns a name that has the addresses of all nodes, and their common port
   * @param joins false if the application does the joining
   * @param othersLost whether to start an earlier cluster without the nodes that are missing
   * @param clusterName nodes work only with nodes that have the same; may be empty
   */
  public record Discovery(
      List<Address> registries,
      String registrySecret,
      Optional<Address> dns,
      boolean joins,
      boolean othersLost,
      String clusterName) {

    static Discovery read(ConfigReader reader) {
      String dns = reader.text("memdi.cluster.dns");
      return new Discovery(
          reader.addresses("memdi.cluster.registries"),
          reader.text("memdi.cluster.registry-secret"),
          dns.isEmpty() ? Optional.empty() : Optional.of(reader.address("memdi.cluster.dns")),
          reader.flag("memdi.cluster.join"),
          reader.flag("memdi.cluster.others-lost"),
          reader.text("memdi.cluster.name", NAME));
    }

    public Discovery {
      registries = List.copyOf(registries);
    }

    /** Whether the node looks for others without a list of seeds. */
    public boolean findsOthers() {
      return joins && !(registries.isEmpty() && dns.isEmpty());
    }

    @Override
    public String toString() {
      // without the secret
      return "Discovery[registries=%s, dns=%s, joins=%s, othersLost=%s, clusterName=%s]"
          .formatted(registries, dns, joins, othersLost, clusterName);
    }
  }

  public ClusterSettings {
    seeds = List.copyOf(seeds);
    leaderless = List.copyOf(leaderless);
    autoShards = List.copyOf(autoShards);
  }

  /** Whether the keyspace is configured with {@code shards = auto}. */
  public boolean hasAutoShards(String keyspace) {
    return autoShards.contains(keyspace);
  }

  /** Whether a node has data on disk. */
  public boolean areOnDisk() {
    return keyspaces.areOnDisk() || leaderless.stream().anyMatch(LeaderlessKeyspace::isOnDisk);
  }

  /** Whether {@code memdi.keyspaces} has a keyspace with that name. */
  public boolean hasKeyspace(String name) {
    return keyspaces.named(name).isPresent()
        || leaderless.stream().anyMatch(keyspace -> keyspace.name().equals(name));
  }

  static ClusterSettings read(ConfigReader reader, KeyspaceEntries.All keyspaces) {
    return new ClusterSettings(
        reader.text("memdi.cluster.host"),
        reader.integer("memdi.cluster.port", SettingRange.PORT),
        reader.addresses("memdi.cluster.seeds"),
        reader.integer("memdi.cluster.expect", SettingRange.COUNT),
        reader.integer("memdi.cluster.replicas", SettingRange.COUNT),
        keyspaces.inOrder(),
        keyspaces.leaderless(),
        reader.duration("memdi.cluster.rebalance-after", SettingRange.POSITIVE),
        reader.choice("memdi.cluster.leaders", Leaders.class),
        new Link(
            reader.flag("memdi.cluster.link.enabled"),
            reader.integer("memdi.cluster.link.port", SettingRange.PORT),
            reader.bytes(
                "memdi.cluster.link.pending-bytes",
                SettingRange.from(1L << 20, 1L << 30, "1MiB to 1GiB"))),
        Discovery.read(reader),
        keyspaces.autoShards());
  }

  void check(Problems problems) {
    problems.expect(
        !host.isBlank() && !EVERYWHERE.contains(host),
        "memdi.cluster.host",
        "must be the address at which other nodes reach this one, not all interfaces");
    problems.expect(host.isBlank() || isHost(host), "memdi.cluster.host", NO_HOST);
    problems.expect(
        Set.copyOf(seeds).size() == seeds.size(), "memdi.cluster.seeds", "lists a node twice");
    problems.expect(
        seeds.stream().allMatch(seed -> isHost(seed.host())), "memdi.cluster.seeds", NO_HOST);
    problems.expect(
        seeds.isEmpty() || discovery.registries.isEmpty(),
        "memdi.cluster.registries",
        "set either this or memdi.cluster.seeds, which both name the nodes to join",
        "memdi.cluster.seeds");
    problems.expect(
        discovery.dns.isEmpty() || (seeds.isEmpty() && discovery.registries.isEmpty()),
        "memdi.cluster.dns",
        "set only one of this, memdi.cluster.seeds and memdi.cluster.registries",
        "memdi.cluster.seeds",
        "memdi.cluster.registries");
    problems.expect(
        expect <= replicas || replicas < 1,
        "memdi.cluster.expect",
        "must not be more than memdi.cluster.replicas ("
            + replicas
            + "), because the first nodes become the initial voters of each shard",
        "memdi.cluster.replicas");
  }

  /** Nodes are addressed by URLs, so Java must be able to parse the host name in one. */
  private static boolean isHost(String host) {
    try {
      return new URI("pekko", "memdi", host, 1, null, null, null).getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
