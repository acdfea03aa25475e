package dev.memdi.leaderless.core.version;

import dev.memdi.api.CollectionType;

/**
 * What a key has instead of a value if it holds a collection. Each change of the collection writes
 * it anew, so that it survives a deletion that did not know of the change. The elements have {@link
 * TableKeys places} of their own.
 *
 * @param timedAt see {@link Timing#setAt}; the deadline is that of the version
 */
public record Header(CollectionType type, long timedAt) {}
