package dev.memdi.engine;

import java.nio.file.Path;

/**
 * The settings of an {@link Engine}.
 *
 * @param directory exists, and belongs to this engine alone
 * @param memoryBytes the memory for the caches and buffers of all its stores together
 */
public record EngineOptions(Path directory, long memoryBytes) {}
