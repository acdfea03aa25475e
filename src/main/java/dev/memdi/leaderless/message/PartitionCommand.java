package dev.memdi.leaderless.message;

/**
 * A message for the actor of a partition. There are three sealed families: {@code Partition.Local}
 * from this node, {@code PartitionMessage} from other replicas, and {@code PartitionLogMessage}
 * from the log.
 */
public interface PartitionCommand {}
