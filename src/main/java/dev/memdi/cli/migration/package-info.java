/**
 * {@code memdi import} and {@code memdi export}. A source ({@code RedisFiles}, {@code
 * RedisFollower}, {@code RedisConnection}) passes keys and commands to {@code CommandReplay}. That
 * makes steps, which {@code ImportWriter} applies exactly once and in order.
 */
@NullMarked
package dev.memdi.cli.migration;

import org.jspecify.annotations.NullMarked;
