/**
 * The actor of a leaderless partition. As in Dynamo, any node accepts reads and writes, and the
 * replicas converge. {@code docs/internals/leaderless.md} explains the design.
 *
 * <pre>
 *   request ──► Partition ──► Coordinator ── replica incomplete? ──► Forwarded to another node
 *                                │ KeyOperations executes it, WaitingWrites answers it
 *               WriteFanOut ─────┼── Replicate ──► as many replicas as the ack needs ──► ReplicaAck
 *                                └── a few milliseconds later: Replicate ──► the rest
 *               AntiEntropy ── twice a second, if a replica lacks writes: Replicate, or a full sync
 *
 *   quorum read ──► DigestReads ── DigestRequest ──► other nodes ── equal digests ──► answer
 *                       └── a difference, or no response ──► QuorumReads, with read repair
 * </pre>
 *
 * Each sub-package uses only those before it: core, wire, data, message, log, replication,
 * conditional, request. The package read is beside the last two.
 */
@NullMarked
package dev.memdi.leaderless;

import org.jspecify.annotations.NullMarked;
