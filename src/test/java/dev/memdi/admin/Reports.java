package dev.memdi.admin;

import dev.memdi.api.Ack;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Status;
import dev.memdi.api.ViewNodes;
import dev.memdi.config.ClusterSettings;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports of nodes named by a letter, in a cluster of two shards with three replicas each. */
public final class Reports {
  private static final Keyspaces ONE = Keyspaces.single(2, Durability.MEMORY);
  static final ClusterSettings SETTINGS = settings(ONE);
  static final ClusterSettings AUTO_SHARDS = settings(ONE, "default");

  /** The settings with a second keyspace, which has a third shard. */
  public static final ClusterSettings TWO_KEYSPACES =
      settings(
          new Keyspaces(
              List.of(
                  ONE.byDefault(),
                  new Keyspace(
                      "cache",
                      2,
                      1,
                      Durability.MEMORY,
                      OnMajorityLoss.WAIT,
                      Ack.QUORUM,
                      Consistency.LINEARIZABLE))));

  private static ClusterSettings settings(Keyspaces keyspaces, String... autoShards) {
    return new ClusterSettings(
        "127.0.0.1",
        1,
        List.of(),
        3,
        3,
        keyspaces,
        List.of(),
        Duration.ofSeconds(2),
        ClusterSettings.Leaders.AUTO,
        new ClusterSettings.Link(true, 0, 16 << 20),
        new ClusterSettings.Discovery(List.of(), "", Optional.empty(), true, false, ""),
        List.of(autoShards));
  }

  private Reports() {}

  public static NodeId id(String name) {
    return new NodeId(name, name.charAt(0));
  }

  static String address(String name) {
    return name + ":1";
  }

  public static ClusterView view(String... names) {
    return new ClusterView(Arrays.stream(names).map(name -> there(name, true, false)).toList());
  }

  static ClusterView.Node there(String name, boolean reachable, boolean leaving) {
    return ViewNodes.of(id(name), address(name), reachable, leaving);
  }

  public static Status.Node node(String name, Status.Replica... replicas) {
    return new Status.Node(id(name), "1", Duration.ZERO, true, "", Arrays.asList(replicas));
  }

  /** The replica of a leader of these voters, itself the first. */
  public static Status.Replica leader(int shard, long term, String... voters) {
    return replica(shard, Status.Role.LEADER, term, voters[0], List.of(voters), List.of());
  }

  /** A replica that follows {@code leader}, or with "" nobody. */
  public static Status.Replica follower(int shard, long term, String leader, String... voters) {
    return replica(shard, Status.Role.FOLLOWER, term, leader, List.of(voters), List.of());
  }

  static Status.Replica learner(int shard, long term, String leader, String voter, String learner) {
    return replica(shard, Status.Role.LEARNER, term, leader, List.of(voter), List.of(learner));
  }

  public static Status.Replica unborn(int shard) {
    return replica(shard, Status.Role.UNBORN, 0, "", List.of(), List.of());
  }

  static Status.Replica replica(
      int shard,
      Status.Role role,
      long term,
      String leader,
      List<String> voters,
      List<String> learners) {
    List<Status.Peer> peers =
        Stream.concat(
                voters.stream().map(name -> new Status.Peer(id(name), true, Optional.empty())),
                learners.stream().map(name -> new Status.Peer(id(name), false, Optional.empty())))
            .toList();
    return new Status.Replica(
        shard,
        role,
        Status.Recall.COMPLETE,
        term,
        Optional.empty(),
        leader.isEmpty() ? Optional.empty() : Optional.of(id(leader)),
        term * 10,
        0,
        0,
        0,
        peers);
  }
}
