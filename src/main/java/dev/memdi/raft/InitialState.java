package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.store.ShardSnapshot;
import java.util.Optional;

/**
 * The state with which a replica's actors start.
 *
 * @param founded how the replica was created
 * @param snapshot the applied state, unless that is empty
 * @param exposed whether the log records that acknowledged entries may be missing
 */
record InitialState(
    DurableChange.Founded founded,
    RaftCore core,
    Optional<ShardSnapshot> snapshot,
    boolean exposed) {
  /** The state of a replica that is created. */
  static InitialState blank(ReplicaEnvironment environment, DurableChange.Founded founded) {
    return new InitialState(
        founded,
        RaftCore.blank(
            founded.self(),
            environment.parameters(),
            environment.rules(),
            founded.founder() ? founded.founders().configuration() : Configuration.NONE,
            environment.clock().nanos(),
            environment.clock().epochMillis()),
        Optional.empty(),
        false);
  }

  /** The state of a replica that is recovered from its log. */
  static InitialState recovered(
      ReplicaEnvironment environment,
      DurableState state,
      DurableChange.Founded founded,
      Optional<ShardSnapshot> snapshot) {
    return new InitialState(
        founded,
        RaftCore.recovered(
            founded.self(),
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
  boolean mayTakeBirthBack() {
    return core.rules()
        .mayTakeBirthBack(DurableState.of(founded, core, core.log().baseIndex(), exposed));
  }

  /** Whether the replica was its shard's only member, so that nobody else can lead. */
  boolean isAlone() {
    return core.log().configuration().members().size() == 1 && core.mayCampaign();
  }

  ShardBootstrap.Founders founders() {
    return founded.founders();
  }

  NodeId self() {
    return founded.self();
  }
}
