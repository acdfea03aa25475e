/**
 * memdi's embedded journal: a plugin for Pekko Persistence that keeps the events of all logs of a
 * node in shared segments. Any Pekko application can use it.
 *
 * <pre>
 *   write   EmbeddedJournal ─► JournalWriter ─► SegmentedLog ─► Appender ─► ActiveSegment
 *   open    JournalRecovery ─► SegmentCatalog
 *   replay  ReplayPlan ─► JournalReader ─► ReplayCursor
 * </pre>
 *
 * <h2>The files of the journal, format version 1</h2>
 *
 * <pre>
 * journal-0000000000000007.seg          a segment; numbers only grow, and are used once
 *
 *   0      header   magic, version, number, salt, CRC32C     (twice, in different sectors)
 *   4096   record
 *          record   each at a multiple of 8
 *          ...
 *          record   INDEX, once the segment is sealed; else zeros to the end of the file
 *   -16    trailer  where INDEX begins, CRC32C, magic
 *
 * a record
 *   0   4  length of the body
 *   4   2  length of the metadata
 *   6   1  kind: 1 EVENTS, 2 STATE, 3 FORCED, 4 INDEX
 *   7   1  0
 *   8   4  CRC32C of the body
 *   12  4  CRC32C of the salt, the record's place, these 12 bytes and the metadata
 *   16     metadata: up to where everything is synced, the persistence id, the sequence numbers,
 *          and the number before them
 *          body: the events of one atomic write
 *
 * journal-0000000000000003.seg.zst      the same bytes, compressed in blocks
 *   0      header   as above
 *   4096   block    magic, place, length, length here, CRC32C, length of all / 8,
 *                   CRC32C of these, zstd frame
 *          block
 *          ...
 * </pre>
 *
 * <h2>Torn or damaged</h2>
 *
 * <p>A crash may keep or lose each sector that was not synced, so the last segment may end in
 * anything. Every record has the offset up to which everything had been synced when it was written.
 * An idle writer adds a record with nothing but that offset. Before the highest such offset,
 * everything must be intact, or it is damage. After it, the segment is truncated at the first
 * record that is not intact. One case is ambiguous: damage that destroys the last records
 * <em>and</em> all records that state that they were synced looks like a write that a crash cut
 * short. All other segments were sealed after an fsync, so they are never truncated.
 *
 * <p>If a record's body is damaged, the recovery of its persistence id fails. If its header is
 * damaged, the persistence id of the record is unknown. But each record has the sequence number
 * before it, so a persistence id whose later records continue without a gap has lost nothing there.
 * All others fail to recover.
 *
 * <h2>Deletion</h2>
 *
 * <p>Only whole segments are deleted, once all persistence ids have deleted their events in them.
 * So a quiet log has to delete its events in time, too. {@link
 * dev.memdi.durable.journal.RetainedSegments} shows how much of the journal it retains.
 *
 * <h2>Failures</h2>
 *
 * <p>After a failed write or fsync, the file is reopened and truncated at the last synced offset
 * before anything else is written. A persistence id whose events were removed or rejected has to
 * recover before it writes again, since its next events would follow events that do not exist.
 * After a failed fsync of the directory, no earlier change of a file name counts as durable, not
 * even one by another user of the disk ({@link dev.memdi.durable.disk.SharedDisk}). Such changes
 * are undone.
 */
@NullMarked
package dev.memdi.durable.journal;

import org.jspecify.annotations.NullMarked;
