/**
 * The archive: a continuous backup from which any of its restore points can be rebuilt. {@link
 * dev.memdi.recovery.archive.KeyspaceArchiver} decides what to store, {@link
 * dev.memdi.recovery.archive.KeyspaceArchive} finds the points, and {@link
 * dev.memdi.recovery.archive.PointReplay} rebuilds them. Objects are never changed.
 *
 * <pre>
 *   KEYSPACE/log/NUMBER                 a segment: log entries of all shards, and perhaps a point
 *   KEYSPACE/base/NUMBER-ID-PART[.last] the state at the point of that segment, in parts from 0
 *   KEYSPACE/copy/MILLIS-CLUSTER.backup an ordinary backup of a leaderless keyspace
 *   KEYSPACE/dropped/MILLIS             empty; the cluster lacked the keyspace at that time
 *   default/setup/MILLIS                the cluster's settings, quotas and users from that time on
 *
 *   object  = "memdi-archive" | version 2 bytes | records of api.codec.CheckedRecords
 *   segment = 1 head, see SegmentHead | 2 entries … | 5 end
 *   part    = 3 its own name          | 4 chunk …   | 5 end
 *   setup   = 6 the text of an admin.json.SetupJson | 5 end
 *   entries = shard | uncompressed length | a page of the log (zstd)
 *   chunk   = shard | uncompressed length | a chunk of a snapshot (zstd)
 * </pre>
 *
 * Segments are numbered from 1. A <i>chain</i> is a series of them without a gap in any shard's
 * log. It begins with a point that has a base. A point can be restored if its chain has a complete
 * base at or before it, and all segments between the two.
 */
@NullMarked
package dev.memdi.recovery.archive;

import org.jspecify.annotations.NullMarked;
