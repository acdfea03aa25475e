/**
 * {@code memdi import} and {@code memdi export}. A source ({@code RedisFiles}, {@code RedisSource},
 * {@code RedisFollower}) passes keys and commands to {@code CommandReplay}. That makes steps, which
 * {@code LimitCheck} checks, or {@code ImportWriter} applies exactly once and in order. {@code
 * ServerImport} drives running servers, and compares their {@code KeyDigests} with memdi's at the
 * end.
 */
@NullMarked
package dev.memdi.cli.migration;

import org.jspecify.annotations.NullMarked;
