package dev.memdi.api.admin;

import dev.memdi.api.EngineNames;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import java.util.List;
import java.util.Optional;

/**
 * An operator's command that changes the cluster. Each needs the permission {@code operate}, or
 * {@code manage} for users. Later releases may add commands.
 */
public sealed interface AdminCommand {
  /**
   * The command's name in the audit log and the list of operations. It is stored, so it is fixed.
   */
  default String action() {
    return switch (this) {
      case TransferLeadership c -> "transfer-leadership";
      case ChangePrimary c -> "change-primary";
      case DrainNode c -> "drain-node";
      case CancelDrain c -> "take-back-drain";
      case RemoveNode c -> "remove-node";
      case RemoveGoneNode c -> "remove-gone-node";
      case StopNode c -> "stop-node";
      case MoveReplica c -> "move-replica";
      case CancelMove c -> "take-back-move";
      case ChangeSetting c -> "change-setting";
      case CreateKeyspace c -> "create-keyspace";
      case CreateGrowingKeyspace c -> "create-keyspace";
      case CreateLeaderlessKeyspace c -> "create-keyspace";
      case LimitKeyspace c -> "limit-keyspace";
      case ChangeEngine c -> "change-engine";
      case ReshardKeyspace c -> "reshard-keyspace";
      case GrowKeyspace c -> "grow-keyspace";
      case CancelResharding c -> "cancel-resharding";
      case DropKeyspace c -> "drop-keyspace";
      case FreezeKeyspace c -> "freeze-keyspace";
      case ThawKeyspace c -> "thaw-keyspace";
      case PauseClients c -> "pause-clients";
      case UnpauseClients c -> "unpause-clients";
      case RebuildCatalog c -> "rebuild-catalog";
      case EraseDeletedData c -> "erase-deleted-data";
      case ChangeUser c -> "change-user";
      case RemoveUser c -> "remove-user";
    };
  }

  /** The node, shard, setting or keyspace that the command changes, as it is recorded. */
  default String target() {
    return switch (this) {
      case TransferLeadership c -> "shard " + c.shard() + " to " + c.node();
      case ChangePrimary c -> c.node();
      case DrainNode c -> c.node();
      case CancelDrain c -> c.node();
      case RemoveNode c -> c.node();
      case RemoveGoneNode c -> c.node();
      case StopNode c -> c.node();
      case MoveReplica c -> "shard %d from %s to %s".formatted(c.shard(), c.from(), c.to());
      case CancelMove c -> "shard " + c.shard();
      case ChangeSetting c -> c.key() + c.value().map(" = "::concat).orElse(" to its default");
      case CreateKeyspace c -> c.keyspace().name();
      case CreateGrowingKeyspace c -> c.initial().target();
      case CreateLeaderlessKeyspace c -> c.keyspace().name();
      case LimitKeyspace c -> c.name();
      case ChangeEngine c -> c.name() + " to " + c.engine();
      case ReshardKeyspace c -> c.name() + " to " + c.shards();
      case GrowKeyspace c ->
          c.name() + (c.delayMillis() > 0 ? " after " + c.delayMillis() + " ms" : "");
      case CancelResharding c -> c.name();
      case DropKeyspace c -> c.name();
      case FreezeKeyspace c -> c.name();
      case ThawKeyspace c -> c.name();
      case PauseClients c -> (c.readsToo() ? "all" : "writes") + " for " + c.millis() + " ms";
      case UnpauseClients c -> "";
      case RebuildCatalog c -> "";
      case EraseDeletedData c -> "";
      case ChangeUser c -> c.name();
      case RemoveUser c -> c.name();
    };
  }

  /** Asks a shard's leader to transfer its leadership to a node. */
  record TransferLeadership(int shard, String node) implements AdminCommand {}

  /** Makes a node the primary, which Sentinel clients use and where leaders may gather. */
  record ChangePrimary(String node) implements AdminCommand {}

  /**
   * Moves all replicas away from a node, which stays in the cluster. Runs in the background; the
   * placement shows the progress.
   */
  record DrainNode(String node) implements AdminCommand {}

  /** Cancels a drain: the node keeps the replicas that it has, and may get others. */
  record CancelDrain(String node) implements AdminCommand {}

  /**
   * Removes a node from every shard, and then from the cluster. Its replicas first move to other
   * nodes where possible. Runs in the background; repeat the command to see the progress.
   */
  record RemoveNode(String node) implements AdminCommand {}

  /**
   * Removes a node whose process has ended for good, which only the operator can know. The node
   * leaves the cluster at once, so that others can join. Each shard removes it as soon as that is
   * safe. If the process is alive after all, it ends when it learns of its removal.
   */
  record RemoveGoneNode(String node) implements AdminCommand {}

  /**
   * Stops a node's process after it has transferred its leaderships. The node stays a member of its
   * shards and is expected back.
   */
  record StopNode(String node) implements AdminCommand {}

  /**
   * Moves a shard's replica from one node to another. Runs in the background; the list of moves
   * shows the progress.
   */
  record MoveReplica(int shard, String from, String to) implements AdminCommand {}

  /** Cancels the unfinished move of a shard's replica. */
  record CancelMove(int shard) implements AdminCommand {}

  /**
   * Changes a live setting on all nodes.
   *
   * @param key the full name, such as {@code memdi.requests.timeout}
   * @param value empty to return to each node's own configuration
   */
  record ChangeSetting(String key, Optional<String> value) implements AdminCommand {}

  /**
   * Creates a keyspace with leaders, and waits until all reachable nodes know it. The cluster
   * chooses the shard numbers.
   *
   * @param engine see {@link EngineNames}
   * @param eviction empty to follow {@code memdi.cluster.eviction}
   */
  record CreateKeyspace(Keyspace keyspace, String engine, Optional<EvictionPolicy> eviction)
      implements AdminCommand {

    public CreateKeyspace(Keyspace keyspace) {
      this(keyspace, EngineNames.MEMORY, Optional.empty());
    }
  }

  /**
   * Creates a keyspace that begins with the given shards, and grows as with {@code shards = auto}.
   */
  record CreateGrowingKeyspace(CreateKeyspace initial) implements AdminCommand {}

  /** Creates a leaderless keyspace. The cluster chooses its number. */
  record CreateLeaderlessKeyspace(LeaderlessKeyspace keyspace, String engine)
      implements AdminCommand {}

  /**
   * Gives a storage engine to a keyspace that was created at run time without one. Each node moves
   * its data into the engine at its next start.
   */
  record ChangeEngine(String name, String engine) implements AdminCommand {}

  /**
   * Gives a keyspace with leaders another number of shards, and ends its automatic growth. Runs in
   * the background, and retries after failures; {@link ReshardingStatus} shows the progress.
   */
  record ReshardKeyspace(String name, int shards) implements AdminCommand {}

  /**
   * Turns a keyspace's automatic growth on. With a delay of 0, growth that is needed starts at
   * once. Otherwise none starts until the delay has passed, and one that has not switched is
   * cancelled.
   */
  record GrowKeyspace(String name, long delayMillis) implements AdminCommand {}

  /** Cancels a resharding that has not switched yet, and ends the keyspace's automatic growth. */
  record CancelResharding(String name) implements AdminCommand {}

  /** Replaces the whole quota of a keyspace. */
  record LimitKeyspace(String name, Quota quota) implements AdminCommand {}

  /**
   * Drops a keyspace that was created at run time, with all its data. If there is none of that
   * name, deletes the nodes' unused data of that name from their disks.
   */
  record DropKeyspace(String name) implements AdminCommand {}

  /**
   * Makes a keyspace with leaders refuse the reads and writes of clients. Backups still work. Once
   * the command is accepted, they have all acknowledged writes.
   */
  record FreezeKeyspace(String name) implements AdminCommand {}

  /** Makes a frozen keyspace serve clients again. */
  record ThawKeyspace(String name) implements AdminCommand {}

  /**
   * Makes the writes of clients wait in all keyspaces with leaders, as {@code CLIENT PAUSE} does.
   */
  record PauseClients(long millis, boolean readsToo) implements AdminCommand {
    public PauseClients {
      if (millis < 0) {
        throw new IllegalArgumentException("the length of a pause is negative: " + millis);
      }
    }
  }

  /** Ends a pause of the clients before its time. */
  record UnpauseClients() implements AdminCommand {}

  /**
   * Rebuilds the catalog from the newest cached catalog of any node. Use it when a majority of the
   * catalog's replicas is lost for good, which only the operator can know. A catalog that answers
   * stays as it is.
   */
  record RebuildCatalog() implements AdminCommand {}

  /** Erases deleted and overwritten values from the files of all nodes, in the background. */
  record EraseDeletedData() implements AdminCommand {}

  /**
   * Adds or changes a user of the cluster, and waits until all reachable nodes know it.
   *
   * @param rules as in {@code ACL SETUSER}. A rule for a command that does not exist has no effect.
   */
  record ChangeUser(String name, List<String> rules, Expected expected) implements AdminCommand {
    /** Whether there must be such a user. */
    public enum Expected {
      ANY,
      NEW,
      EXISTING
    }

    public ChangeUser {
      rules = List.copyOf(rules);
    }

    /** Leaves out the rules, which may have secrets. */
    @Override
    public String toString() {
      return "ChangeUser[" + name + "]";
    }
  }

  /** Removes a user of the cluster. Its connections close at all nodes. */
  record RemoveUser(String name) implements AdminCommand {}
}
