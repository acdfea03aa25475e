/** Zstandard compression for memdi's files. */
@NullMarked
package dev.memdi.durable.compression;

import org.jspecify.annotations.NullMarked;
