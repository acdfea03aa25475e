package dev.memdi.sim.engine;

/**
 * The kinds of faults that a {@link DiskFaultScript} has. They are not {@link FaultKind}s, so that
 * a run without disks, or with them, draws the same faults of processes and network from one seed.
 */
public enum DiskFaultKind {
  /** The node's disks are full. The degree is the number of bytes that stay free. */
  DISK_FULL,
  /** Fsyncs on the node's disks are slow. The degree is the longest delay in seconds. */
  DISK_SLOW,
  /** Fsyncs on the node's disks fail. The degree is the probability. */
  FORCE_FAILS,
  /** Writing fails on the node's disks. Degree: the chance. */
  WRITE_FAILS,
  /** A bit flips permanently in old data. A plan includes this fault only on request. */
  BIT_ROT,
  /** The node loses power: it is down, and started again at the end with what its disks kept. */
  POWER_LOSS,
  /** All nodes lose power at the same instant, and are started again at the end. */
  POWER_LOSS_EVERYWHERE
}
