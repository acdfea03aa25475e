package dev.memdi.leaderless.core.version;

import dev.memdi.api.CollectionType;

/**
 * Marks a key as a hash or set. Each change of the collection writes the header again, so it
 * survives a concurrent deletion. The elements have {@link TableKeys rows} of their own.
 *
 * @param timedAt see {@link Timing#setAt}; the deadline is that of the version
 */
public record Header(CollectionType type, long timedAt) {}
