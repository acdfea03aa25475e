package dev.memdi.engine;

/**
 * Figures of an {@link Engine} for the metrics. All but the last count from its start.
 *
 * @param stallMicros how long it has stalled writes, summed over its stores
 * @param errors errors of its work in the background, such as compactions
 * @param pendingCompactionBytes how much compactions still have to rewrite
 */
public record EngineStatistics(
    long cacheHits, long cacheMisses, long stallMicros, long errors, long pendingCompactionBytes) {
  public static final EngineStatistics NONE = new EngineStatistics(0, 0, 0, 0, 0);
}
