package dev.memdi.access;

import dev.memdi.config.DurableFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Set;

/**
 * Lets one process at a time change a file of users. Otherwise one of two changes at the same time
 * would be lost. The system frees the lock when its process ends. It is on a file beside that of
 * the users, because each change replaces the latter. That file stays: a process that deleted it
 * could delete it under another one.
 */
public final class UserFileLock implements AutoCloseable {
  private static final long RETRY_MILLIS = 20;

  private final FileChannel file;

  private UserFileLock(FileChannel file) {
    this.file = file;
  }

  /** Waits for other processes, but no longer than {@code timeout}. */
  public static UserFileLock of(Path users, Duration timeout) throws IOException {
    UserFileLock lock = new UserFileLock(open(fileOf(users)));
    try {
      giveToOwner(users);
      lock.take(users, timeout);
      return lock;
    } catch (IOException e) {
      lock.close();
      throw e;
    }
  }

  /** Only its owner can open it: others could keep the lock. */
  private static FileChannel open(Path file) throws IOException {
    Set<OpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    return FileChannel.open(file, options, DurableFile.privateMode(file));
  }

  /**
   * Lets the owner of the file change it after root has. Without a file, the owner of the directory
   * counts.
   */
  private static void giveToOwner(Path users) throws IOException {
    if (!DurableFile.isPosix(users)) {
      return;
    }
    UserPrincipal owner = Files.getOwner(Files.exists(users) ? users : users.getParent());
    if (!Files.getOwner(fileOf(users)).equals(owner)) {
      try {
        Files.setOwner(fileOf(users), owner);
      } catch (FileSystemException e) {
        // only root can give files away
      }
    }
  }

  static Path fileOf(Path users) {
    return users.resolveSibling("." + users.getFileName() + ".lock");
  }

  private void take(Path users, Duration timeout) throws IOException {
    long begin = System.nanoTime();
    while (!isTaken()) {
      if (System.nanoTime() - begin >= timeout.toNanos()) {
        throw new IOException(
            "another process is changing %s and does not finish: try again later".formatted(users));
      }
      pause();
    }
  }

  private boolean isTaken() throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // another thread of this process has it
    }
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while another process changed the users");
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
