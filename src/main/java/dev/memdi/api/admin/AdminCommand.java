package dev.memdi.api.admin;

import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import java.util.Optional;

/**
 * An operator's command that changes the cluster. Each needs the right {@code operate}. Later
 * releases may add commands.
 */
public sealed interface AdminCommand {
  /**
   * The command's name in the audit log and the list of operations. It is stored, so it is fixed.
   */
  String action();

  /** The node, shard, setting or keyspace that the command changes. Nodes go by their names. */
  String target();

  /** Asks a shard's leader to transfer its leadership to a node. */
  record TransferLeadership(int shard, String node) implements AdminCommand {
    @Override
    public String action() {
      return "transfer-leadership";
    }

    @Override
    public String target() {
      return "shard " + shard + " to " + node;
    }
  }

  /**
   * Moves all replicas away from a node, which stays in the cluster. Runs in the background; the
   * placement shows the progress.
   */
  record DrainNode(String target) implements AdminCommand {
    @Override
    public String action() {
      return "drain-node";
    }
  }

  /** Cancels a drain: the node keeps the replicas that it has, and may get others. */
  record CancelDrain(String target) implements AdminCommand {
    @Override
    public String action() {
      return "take-back-drain";
    }
  }

  /**
   * Removes a node from every shard, and then from the cluster. Its replicas first move to other
   * nodes where possible. Runs in the background; repeat the command to see the progress.
   */
  record RemoveNode(String target) implements AdminCommand {
    @Override
    public String action() {
      return "remove-node";
    }
  }

  /**
   * Removes a node whose process has ended for good, which only the operator can know. The node
   * leaves the cluster at once, so that others can join. Each shard removes it as soon as that is
   * safe. If the process is alive after all, it ends when it learns of its removal.
   */
  record RemoveGoneNode(String target) implements AdminCommand {
    @Override
    public String action() {
      return "remove-gone-node";
    }
  }

  /**
   * Stops a node's process after it has transferred its leaderships. The node stays a member of its
   * shards and is expected back.
   */
  record StopNode(String target) implements AdminCommand {
    @Override
    public String action() {
      return "stop-node";
    }
  }

  /**
   * Moves a shard's replica from one node to another. Runs in the background; the list of moves
   * shows the progress.
   */
  record MoveReplica(int shard, String from, String to) implements AdminCommand {
    @Override
    public String action() {
      return "move-replica";
    }

    @Override
    public String target() {
      return "shard %d from %s to %s".formatted(shard, from, to);
    }
  }

  /** Cancels the unfinished move of a shard's replica. */
  record CancelMove(int shard) implements AdminCommand {
    @Override
    public String action() {
      return "take-back-move";
    }

    @Override
    public String target() {
      return "shard " + shard;
    }
  }

  /**
   * Changes a live setting on all nodes.
   *
   * @param key the full name, such as {@code memdi.requests.timeout}
   * @param value empty to return to each node's own configuration
   */
  record ChangeSetting(String key, Optional<String> value) implements AdminCommand {
    @Override
    public String action() {
      return "change-setting";
    }

    @Override
    public String target() {
      return value.map(given -> key + " = " + given).orElse(key + " to its default");
    }
  }

  /**
   * Creates a keyspace with leaders, and waits until all reachable nodes know it. The cluster
   * chooses the shard numbers.
   */
  record CreateKeyspace(Keyspace keyspace) implements AdminCommand {
    @Override
    public String action() {
      return "create-keyspace";
    }

    @Override
    public String target() {
      return keyspace.name();
    }
  }

  /** Creates a leaderless keyspace. The cluster chooses its number. */
  record CreateLeaderlessKeyspace(LeaderlessKeyspace keyspace) implements AdminCommand {
    @Override
    public String action() {
      return "create-keyspace";
    }

    @Override
    public String target() {
      return keyspace.name();
    }
  }

  /** Replaces the whole quota of a keyspace. */
  record LimitKeyspace(String target, Quota quota) implements AdminCommand {
    @Override
    public String action() {
      return "limit-keyspace";
    }
  }

  /**
   * Drops a keyspace that was created at run time, with all its data. If there is none of that
   * name, deletes the nodes' unused data of that name from their disks.
   */
  record DropKeyspace(String target) implements AdminCommand {
    @Override
    public String action() {
      return "drop-keyspace";
    }
  }

  /**
   * Rebuilds the catalog from the newest cached catalog of any node. Use it when a majority of the
   * catalog's replicas is lost for good, which only the operator can know. A catalog that answers
   * stays as it is.
   */
  record RebuildCatalog() implements AdminCommand {
    @Override
    public String action() {
      return "rebuild-catalog";
    }

    @Override
    public String target() {
      return "";
    }
  }
}
