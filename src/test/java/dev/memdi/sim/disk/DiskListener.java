package dev.memdi.sim.disk;

/** Measures the fsyncs of a machine's disks. */
public interface DiskListener {
  DiskListener NONE = (_, _) -> () -> {};

  /** An fsync of that many new bytes begins. Returns what runs at its end. */
  Runnable forcing(String file, long bytes);
}
