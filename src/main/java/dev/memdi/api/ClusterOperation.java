package dev.memdi.api;

/**
 * Something that was done to the cluster: a node joined, left or crashed, the primary changed, or
 * an operator gave a command.
 *
 * @param revision its place in the order of all operations
 * @param epochMillis when it happened, by the clock of {@code node}
 * @param node the node that recorded it
 * @param user the user who gave the command; empty if it was no command, or if the cluster has no
 *     users
 * @param action as in {@code join} or {@code remove-node}
 * @param target the node or shard that it concerned
 */
@Internal
public record ClusterOperation(
    Revision revision, long epochMillis, String node, String user, String action, String target) {}
