package dev.memdi.edge.grpc.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.Copies;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.edge.grpc.data.ResultMessages;
import dev.memdi.grpc.v1.CommandResponse;
import dev.memdi.grpc.v1.LossesResponse;
import dev.memdi.grpc.v1.NodesResponse;
import dev.memdi.grpc.v1.OperationsResponse;
import dev.memdi.grpc.v1.ReplicasResponse;
import dev.memdi.grpc.v1.ShardsResponse;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Routers;
import java.util.Comparator;

/** Converts the reports of the cluster to responses. */
final class ClusterMessages {
  private ClusterMessages() {}

  static CommandResponse command(Verdict.Accepted accepted) {
    return CommandResponse.newBuilder()
        .setMessage(accepted.message())
        .addAllObstacles(accepted.obstacles())
        .build();
  }

  static NodesResponse nodes(Status.Cluster cluster, ClusterPlacement placement) {
    NodesResponse.Builder response = NodesResponse.newBuilder();
    for (Status.Member member : cluster.nodes()) {
      NodesResponse.Node.Builder node =
          response
              .addNodesBuilder()
              .setName(member.id().name())
              .setAddress(member.address())
              .setHttp(member.http().orElse(""))
              .setState(member.state())
              .setReachable(member.reachable())
              .setHoldsData(member.holdsData());
      placement.nodes().stream()
          .filter(placed -> placed.name().equals(node.getName()))
          .forEach(placed ->
              node.setZone(placed.zone())
                  .setReachable(placed.reachable()) // it notices a crash sooner
                  .setReplicas(placed.holds())
                  .setLeads(placed.leads())
                  .setDraining(placed.state().equals("draining"))
                  .setDrained(placed.drained()));
    }
    return response.build();
  }

  static OperationsResponse operation(ClusterOperation operation) {
    return OperationsResponse.newBuilder()
        .setRevision(operation.revision().index())
        .setTime(timestamp(operation.epochMillis()))
        .setNode(operation.node())
        .setUser(operation.user())
        .setAction(operation.action())
        .setTarget(operation.target())
        .build();
  }

  static ShardsResponse shards(Status.Cluster cluster, Routers routers) {
    ShardsResponse.Builder response = ShardsResponse.newBuilder();
    for (Status.Shard shard : cluster.shards()) {
      ShardsResponse.Shard.Builder one =
          response
              .addShardsBuilder()
              .setShard(shard.shard())
              .setKeyspace(keyspace(routers, shard.shard()))
              .setLeader(shard.leader().map(NodeId::name).orElse(""))
              .setTerm(shard.term())
              .setCommitIndex(shard.commitIndex());
      for (Status.Peer peer : shard.replicas()) {
        var replica = one.addReplicasBuilder().setNode(peer.node().name()).setVoter(peer.voter());
        peer.lag().ifPresent(replica::setLag);
      }
    }
    return response.build();
  }

  static LossesResponse losses(Status.Losses losses, Routers routers) {
    LossesResponse.Builder response = LossesResponse.newBuilder();
    losses.silent().forEach(node -> response.addSilent(node.name()));
    for (Status.NodeLosses report : losses.nodes()) {
      LossesResponse.Node.Builder node = response.addNodesBuilder().setName(report.node().name());
      node.setLost(report.lost()).setDropped(report.dropped());
      for (Status.Loss loss : report.losses()) {
        node.addLossesBuilder()
            .setShard(loss.shard())
            .setKeyspace(keyspace(routers, loss.shard()))
            .setKey(ResultMessages.bytes(loss.key().bytes()))
            .setRevision(loss.revision().index())
            .setTime(timestamp(loss.removedAtMillis()))
            .setLost(loss.lost())
            .setReason(loss.why());
      }
    }
    return response.build();
  }

  static ReplicasResponse replicas(int shard, ByteString key, Copies copies) {
    var response = ReplicasResponse.newBuilder().setShard(shard).setVoters(copies.voters());
    for (Copies.Copy copy :
        copies.copies().stream().sorted(Comparator.comparing(Copies.Copy::node)).toList()) {
      var replica = response.addReplicasBuilder().setNode(copy.node()).setApplied(copy.applied());
      copy.found().map(found -> ResultMessages.entry(key, found)).ifPresent(replica::setEntry);
    }
    return response.build();
  }

  private static String keyspace(Routers routers, int shard) {
    return routers.keyspaceOf(shard).map(Keyspace::name).orElse("");
  }

  private static Timestamp timestamp(long epochMillis) {
    return Timestamp.newBuilder()
        .setSeconds(Math.floorDiv(epochMillis, 1000))
        .setNanos(Math.floorMod(epochMillis, 1000) * 1_000_000)
        .build();
  }
}
