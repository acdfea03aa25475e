/**
 * Serializes the messages between replicas, and between edges and replicas. A Pekko serializer uses
 * a small codec for each topic. Every message is one <i>frame</i>: a header with the encoded
 * fields, and then data that already is in bytes (bursts, snapshot chunks). That data is copied and
 * never encoded again.
 *
 * <pre>
 *   manifest message                       codec           header
 *   p1      Replicator.FromPeer            MessageCodec    from, to, lineage, tag, its fields
 *   w1      Replicator.Write               RequestCodec    number, burst, sequences, two actors
 *   r1      Replicator.Read                RequestCodec    number, reads, two actors
 *   l1      Replicator.ReadLocal           RequestCodec    reads, an actor
 *   c1, c2  ShardReplica.ReadChanges       RequestCodec    prefix, from, an actor; no values
 *   y1      ShardReplica.AwaitKeys         RequestCodec    keys with revisions, an actor
 *   h1      Replicator.TransferLeadership  ReplicaCodec    perhaps a node
 *   b1      ShardReplica.BootstrapMessage  BootstrapCodec  to, tag, its fields
 *   i1      ShardReplica.Invite            BootstrapCodec  initial voters, leader, to
 *   q1      ElectionCoordinator.Ask        ElectionCodec   from, to, lineage, request, pre-vote
 *   v1      ElectionCoordinator.Answer     ElectionCodec   from, to, lineage, terms, answer, time
 *   x1      RejectedBurst                  ReplicaCodec    shard, number, reason
 *   a1      Answers                        OutcomeCodec    shard, sequences with outcomes
 *   e1, e2  Changes                        ChangesCodec    shard, from, next, gap, events; causes
 * </pre>
 *
 * {@code FrameKind} has the others. The digit of a manifest is the version of its frame. A changed
 * frame gets the next digit, and the previous version stays readable. The tests contain bytes of
 * each version. {@code EntryCodec} is also used for logs on disk, so its tags never change their
 * meaning.
 *
 * <p>A node of an earlier version logs a warning and drops a message that it can't read. A new
 * message must therefore be one that a shard can do without during a rolling upgrade.
 */
@NullMarked
package dev.memdi.raft.wire;

import org.jspecify.annotations.NullMarked;
