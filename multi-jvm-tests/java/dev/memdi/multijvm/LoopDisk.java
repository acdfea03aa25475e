package dev.memdi.multijvm;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * A real file system in a file, whose power can be cut. To mount one takes root and loop devices;
 * where that can't be done, the test is skipped.
 */
final class LoopDisk implements AutoCloseable {
  /** The least that XFS takes. */
  private static final long BYTES = 320L << 20;

  /** EXT4_IOC_SHUTDOWN and XFS_IOC_GOINGDOWN, which are one, without flushing even the journal. */
  private static final String SHUTDOWN =
      "open(my $d, '<', $ARGV[0]) or die $!; my $how = pack('L', 2);"
          + " ioctl($d, 0x8004587D, $how) or die $!";

  private final Path folder;
  private final Path image;
  private final Path mounted;

  private LoopDisk(Path folder) {
    this.folder = folder;
    this.image = folder.resolve("image");
    this.mounted = folder.resolve("mounted");
  }

  /**
   * @param type what {@code mkfs} has a command for: ext4 or xfs
   */
  static LoopDisk make(String type) throws IOException {
    var disk = new LoopDisk(Files.createTempDirectory("memdi-loop-"));
    Files.createDirectory(disk.mounted);
    try (var file = new RandomAccessFile(disk.image.toFile(), "rw")) {
      file.setLength(BYTES);
    }
    boolean there = run("mkfs." + type, "-q", disk.image.toString()) && disk.mount();
    if (!there) {
      disk.delete();
      Assumptions.abort(type + " can't be made or mounted here");
    }
    return disk;
  }

  Path path() {
    return mounted;
  }

  private boolean mount() throws IOException {
    return run("mount", "-o", "loop", image.toString(), mounted.toString());
  }

  /** Simulates a power failure, which loses all unsynced data. No file may be open on the disk. */
  void cutPower() throws IOException {
    FileStore store = Files.getFileStore(mounted);
    if (!store.name().startsWith("/dev/loop") || store.equals(Files.getFileStore(folder))) {
      throw new IllegalStateException(mounted + " is not a disk of this test: " + store);
    }
    require(run("perl", "-e", SHUTDOWN, mounted.toString()), "cut off");
    require(run("umount", mounted.toString()), "unmounted");
    require(mount(), "mounted again");
  }

  private void require(boolean done, String what) throws IOException {
    if (!done) {
      throw new IOException(mounted + " can't be " + what);
    }
  }

  @Override
  public void close() throws IOException {
    require(run("umount", mounted.toString()), "unmounted");
    delete();
  }

  private void delete() throws IOException {
    for (Path each : List.of(image, mounted, folder)) {
      Files.delete(each);
    }
  }

  private static boolean run(String... command) throws IOException {
    Process process;
    try {
      process = new ProcessBuilder(command).inheritIO().start();
    } catch (IOException e) {
      return false; // there is no such command
    }
    try {
      return process.waitFor() == 0;
    } catch (InterruptedException e) {
      throw new InterruptedIOException(command[0]);
    }
  }
}
