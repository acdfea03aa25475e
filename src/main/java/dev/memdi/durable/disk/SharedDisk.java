package dev.memdi.durable.disk;

import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes a disk thread-safe by executing one call after the other. The space of large deleted files
 * is freed in the background, so that no caller waits for that.
 *
 * <p>A failed fsync of the directory may also have lost names that another user of the disk
 * created, whose own fsync would then succeed with nothing left to do. So every later fsync fails
 * until the user that created such a name has removed it. Unfinished files have no final name yet,
 * so they are not affected.
 */
public final class SharedDisk implements Disk {
  private final Disk disk;
  private final SortedSet<String> given = new TreeSet<>(); // since the last fsync of the directory
  private final SortedSet<String> doubtful = new TreeSet<>(); // when that fsync failed
  private final SpaceReclaimer reclaimer;
  private volatile boolean mayLoseDeletions; // a later fsync does not make up for a failed one

  /**
   * @param afterPause runs the steps that free the space of deleted files
   */
  public SharedDisk(Disk disk, Executor afterPause) {
    this.disk = disk;
    this.reclaimer =
        new SpaceReclaimer(() -> forceNames().handle((_, _) -> !mayLoseDeletions), afterPause);
  }

  @Override
  public synchronized List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public synchronized DiskFile create(String name, long bytes) throws IOException {
    DiskFile file = disk.create(name, bytes);
    given(name);
    return file;
  }

  @Override
  public synchronized DiskFile open(String name) throws IOException {
    return disk.open(name);
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    disk.rename(from, to);
    removed(from);
    given(to);
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    disk.unlink(name).ifPresent(reclaimer::add);
    removed(name);
  }

  @Override
  public synchronized void linkInto(List<String> names, String subdirectory) throws IOException {
    disk.linkInto(names, subdirectory);
    given(subdirectory);
  }

  @Override
  public synchronized boolean hasDirectory(String subdirectory) throws IOException {
    return disk.hasDirectory(subdirectory);
  }

  @Override
  public synchronized void deleteDirectory(String subdirectory) throws IOException {
    disk.deleteDirectory(subdirectory);
    removed(subdirectory);
  }

  @Override
  public synchronized CompletionStage<Void> forceNames() {
    SortedSet<String> covered = new TreeSet<>(given);
    return disk.forceNames()
        .handle((_, failure) -> forced(covered, failure))
        .thenCompose(Function.identity());
  }

  private synchronized CompletionStage<Void> forced(
      SortedSet<String> covered, @Nullable Throwable failure) {
    covered.retainAll(given);
    given.removeAll(covered);
    if (failure != null) {
      mayLoseDeletions = true;
      doubtful.addAll(covered);
      return CompletableFuture.failedFuture(failure);
    }
    return doubtful.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(
            new IOException(
                "a power failure may undo the changes to these file names: " + doubtful));
  }

  private void given(String name) {
    doubtful.remove(name);
    if (!SegmentName.isUnfinished(name) && !SnapshotName.isUnfinished(name)) {
      given.add(name);
    }
  }

  private void removed(String name) {
    given.remove(name);
    doubtful.remove(name);
  }

  @Override
  public synchronized long usableBytes() throws IOException {
    return disk.usableBytes();
  }

  @Override
  public String place() {
    return disk.place();
  }

  @Override
  public synchronized void close() throws IOException {
    reclaimer.close();
    disk.close();
  }
}
