/**
 * Scalable Bloom filters. {@code BloomFilter} keeps a chain of blocked {@code SubFilter}s in the
 * elements of a key, and {@code BloomCommands} has the {@code BF.*} commands.
 */
@NullMarked
package dev.memdi.command.bloom;

import org.jspecify.annotations.NullMarked;
