package dev.memdi.edge.grpc.admin;

import dev.memdi.access.Need;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.grpc.v1.CommandResponse;
import dev.memdi.grpc.v1.DrainRequest;
import dev.memdi.grpc.v1.MembershipGrpc;
import dev.memdi.grpc.v1.NodesResponse;
import dev.memdi.grpc.v1.RemoveRequest;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The service {@code memdi.v1.Membership}. */
public final class MembershipService {
  private MembershipService() {}

  public static List<Rpc<?, ?>> calls() {
    return List.of(
        Rpc.unary(MembershipGrpc.getNodesMethod(), Need.STATUS, (call, _) -> nodes(call)),
        Rpc.stream(MembershipGrpc.getOperationsMethod(), Need.OPERATE, OperationResponses::new),
        command(MembershipGrpc.getDrainMethod(), MembershipService::drain),
        command(MembershipGrpc.getRemoveMethod(), MembershipService::remove));
  }

  /** A call that executes an operator's command. */
  static <Q> Rpc<Q, CommandResponse> command(
      MethodDescriptor<Q, CommandResponse> method, Function<Q, AdminCommand> command) {
    return Rpc.unary(
        method,
        Need.OPERATE,
        (call, request) ->
            call.execute(command.apply(request)).thenApply(ClusterMessages::command));
  }

  /** Returns the name of a node, or fails the call if the request's field is empty. */
  static String node(String field, String name) {
    if (name.isEmpty()) {
      throw CallFailure.invalid("'%s' is empty: give the name of a node".formatted(field));
    }
    return name;
  }

  private static CompletionStage<NodesResponse> nodes(GrpcCall call) {
    ClusterAdministration admin = call.administration();
    return call.query(admin.cluster().thenCombine(admin.placement(), ClusterMessages::nodes));
  }

  private static AdminCommand drain(DrainRequest request) {
    String node = node("node", request.getNode());
    return request.getCancel()
        ? new AdminCommand.CancelDrain(node)
        : new AdminCommand.DrainNode(node);
  }

  private static AdminCommand remove(RemoveRequest request) {
    String node = node("node", request.getNode());
    return request.getGone()
        ? new AdminCommand.RemoveGoneNode(node)
        : new AdminCommand.RemoveNode(node);
  }
}
