/**
 * The subcommands of {@code memdi}: they start nodes, run local clusters, operate clusters, and
 * make backups.
 *
 * <pre>
 *   memdi node    options, file, system properties ─ NodeOptions ─► Config ─► the code that starts a node
 *                 when the node is idle, IdleHeap returns unused memory to the system (G1Heap)
 *   memdi local   LocalCommand ─► LocalCluster ─ child processes "memdi node …" ─ one log file each
 *                                     │  └─ ReadinessProbe polls /health/ready of each
 *                                     └─ stops all nodes when it is stopped; a child stops by
 *                                        itself when its parent has died (ParentWatch)
 *   memdi cli     CliCommand, or Repl ─ CommandWords ─► a KeyCommand ─► NodeClient ─► a node
 *                 TerminalText escapes what is printed
 *   memdi log     LogCommand ─► node.LogInspection, which reads a node's data directory
 *   memdi backup  BackupCommand ◄─ NodeClient ◄─ a node, shard by shard;  ─► backup.BackupWriter ─► file
 *   memdi restore RestoreCommand ◄─ backup.BackupReader ◄─ file;  ─► NodeClient ─► a node, burst by burst
 *   memdi nodes, shards, moves, move, drain, remove, operations, set, settings
 *           ClusterCommand ─► NodeClient ─► a node;  its answer as a TextTable, or as it is
 * </pre>
 *
 * Exit codes: 0 success, 1 failure, 2 an error in the command line or the configuration.
 */
@NullMarked
package dev.memdi.cli;

import org.jspecify.annotations.NullMarked;
