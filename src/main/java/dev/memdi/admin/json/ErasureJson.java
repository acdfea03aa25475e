package dev.memdi.admin.json;

import java.util.List;

/**
 * The response of {@code GET /cluster/erasure}.
 *
 * @param state none, running, done or failed
 */
public record ErasureJson(String state, List<String> nodes) {}
