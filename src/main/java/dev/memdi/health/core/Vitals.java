package dev.memdi.health.core;

/**
 * What a node has measured in the last seconds. A write is one of a log, with its fsync if it has
 * one. A node without a disk has no writes.
 *
 * @param latePercent the share of time in which its process could not run
 * @param busyPercent the share of the remaining time in which it waited for writes
 * @param open the age of its oldest unfinished write, without the pauses of its process
 * @param openBytes what it has given to the disk since its latest finished write
 * @param longest its longest write, finished or not, with these pauses
 * @param mean the time of a finished write; 0 if there was none
 * @param sinceWrite how long ago its latest finished write began
 * @param bytes of its logs and snapshots; 0 if its journal does not tell
 * @param largest the bytes of its largest finished write
 */
public record Vitals(
    long latePercent,
    long busyPercent,
    long open,
    long openBytes,
    long longest,
    long mean,
    long sinceWrite,
    long bytes,
    long largest) {}
