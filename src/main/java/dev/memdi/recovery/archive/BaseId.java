package dev.memdi.recovery.archive;

/**
 * Names a base.
 *
 * @param segment has the point whose state it is
 * @param id is random, so that the parts of two archivers never mix
 */
public record BaseId(long segment, long id) {}
