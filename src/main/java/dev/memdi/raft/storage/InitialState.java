package dev.memdi.raft.storage;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.store.ShardSnapshot;
import java.util.Optional;

/**
 * The state with which a replica's actors start.
 *
 * @param created how the replica was created
 * @param snapshot the applied state, unless that is empty
 * @param exposed whether the log records that acknowledged entries may be missing
 */
public record InitialState(
    DurableChange.Created created,
    RaftCore core,
    Optional<ShardSnapshot> snapshot,
    boolean exposed) {
  /** The state of a replica that is created. */
  public static InitialState blank(ReplicaEnvironment environment, DurableChange.Created created) {
    return new InitialState(
        created,
        RaftCore.blank(
            created.self(),
            environment.parameters(),
            environment.rules(),
            created.initialVoter() ? created.initialVoters().configuration() : Configuration.NONE,
            environment.clock().nanos(),
            environment.clock().epochMillis()),
        Optional.empty(),
        false);
  }

  /** The state of a replica that is recovered from its log. */
  public static InitialState recovered(
      ReplicaEnvironment environment,
      DurableState state,
      DurableChange.Created created,
      Optional<ShardSnapshot> snapshot) {
    return new InitialState(
        created,
        RaftCore.recovered(
            created.self(),
            environment.parameters(),
            environment.rules(),
            state,
            state.exposed() ? environment.random().nextLong() | 1 : 1,
            environment.clock().nanos(),
            environment.clock().epochMillis()),
        snapshot,
        state.exposed());
  }

  /** Whether the creation may still be rolled back, because the replica has done nothing yet. */
  public boolean mayRollBackBootstrap() {
    return core.rules()
        .mayRollBackBootstrap(DurableState.of(created, core, core.log().baseIndex(), exposed));
  }

  /** Whether the replica was its shard's only member, so that no other replica can lead. */
  public boolean isAlone() {
    return core.log().configuration().members().size() == 1 && core.mayCampaign();
  }

  public ShardBootstrap.InitialVoters initialVoters() {
    return created.initialVoters();
  }

  public NodeId self() {
    return created.self();
  }
}
