package dev.memdi.admin.json;

/**
 * The response of {@code GET /import}: the longest key and the largest value, in bytes.
 *
 * @param level the lowest feature level of the nodes; 0 if it is unknown
 * @param message the most that a transaction may write; 0 if it is unknown
 */
public record ImportLimitsJson(long key, long value, int level, long message) {}
