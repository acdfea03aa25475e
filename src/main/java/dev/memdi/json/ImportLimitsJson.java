package dev.memdi.json;

/** The response of {@code GET /import}: the longest key and the largest value, in bytes. */
public record ImportLimitsJson(long key, long value) {}
