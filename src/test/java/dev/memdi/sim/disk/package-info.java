/**
 * An in-memory disk with the faults of a real one. It loses, tears and reorders unsynced writes,
 * fails, fills up, is slow and gets bit rot, as its random generator decides.
 *
 * <p>A {@link dev.memdi.sim.disk.SimDisk} survives every crash. {@link
 * dev.memdi.sim.disk.SimDisk#open} gives one process at a time a {@link
 * dev.memdi.durable.disk.Disk} on it, and {@link dev.memdi.sim.disk.SimDisk#crash} invalidates
 * that. {@link dev.memdi.sim.disk.ActiveDiskFaults} holds its current faults.
 */
@NullMarked
package dev.memdi.sim.disk;

import org.jspecify.annotations.NullMarked;
