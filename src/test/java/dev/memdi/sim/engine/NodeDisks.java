package dev.memdi.sim.engine;

import dev.memdi.durable.disk.Disk;
import dev.memdi.sim.disk.ActiveDiskFaults;
import dev.memdi.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The disks of a machine, one for each directory that was ever opened. They survive restarts, but a
 * kill is a power failure and loses unsynced data. Even without faults, an fsync takes up to 3 ms,
 * so that other events interleave with it.
 */
public final class NodeDisks {
  /** Far from the seeds of everything else, which must not change because there are disks. */
  private static final long STREAM = 0x6D656D6469_D15CL;

  private final SimNode node;
  private final SplittableRandom random;
  private final ActiveDiskFaults troubles = new ActiveDiskFaults();
  private final TreeMap<String, SimDisk> disks = new TreeMap<>();

  NodeDisks(SimNode node) {
    this.node = node;
    this.random = new SplittableRandom(node.world().seed() ^ STREAM * (node.index() + 1));
    troubles.delays(Duration.ofNanos(50_000), Duration.ofMillis(3));
  }

  /** The disk that the node's process finds, or will find, at this directory. */
  public SimDisk at(Path directory) {
    return disks.computeIfAbsent(
        directory.toAbsolutePath().normalize().toString(),
        place -> new SimDisk(node.name() + ":" + place, random.split(), troubles));
  }

  /** Disks that were taken out of a machine. */
  public record Contents(SortedMap<String, SimDisk> disks) {}

  /** Takes the disks out while the process is down. The next one finds empty disks. */
  public Contents takeOut() {
    Contents taken = new Contents(new TreeMap<>(disks));
    disks.clear();
    return taken;
  }

  /** Puts disks in place of those that are there, while the process is down. */
  public void putIn(Contents contents) {
    disks.clear();
    disks.putAll(contents.disks());
  }

  /** Returns all disks, sorted by directory. */
  public List<SimDisk> all() {
    return List.copyOf(disks.values());
  }

  /** Returns the faults that all these disks share. */
  public ActiveDiskFaults troubles() {
    return troubles;
  }

  /** Bytes in use. */
  public long used() {
    return disks.values().stream().mapToLong(SimDisk::used).sum();
  }

  /** Bit rot on one of them. False if nothing old is there. */
  public boolean rot() {
    List<SimDisk> candidates =
        disks.values().stream().filter(disk -> !disk.names().isEmpty()).toList();
    return !candidates.isEmpty() && candidates.get(random.nextInt(candidates.size())).rot();
  }

  /** For a life's {@link dev.memdi.durable.disk.DiskSetup}. */
  Disk open(Path directory, Life life) throws IOException {
    return at(directory)
        .open((delay, action) ->
            life.timers().add(delay.toNanos(), () -> life.makeReady(new DiskDone(action))));
  }

  void processEnded() {
    disks.values().forEach(SimDisk::release);
  }

  void powerLost() {
    disks.values().forEach(SimDisk::crash);
  }

  /** The completion of a slow disk operation, as a task with a name for the trace. */
  private record DiskDone(Runnable action) implements Runnable {
    @Override
    public void run() {
      action.run();
    }
  }
}
