package dev.memdi.durable.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.memdi.api.jdk.Directories;
import dev.memdi.config.DurableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory of the file system, locked while it is open. Only the owner can read memdi's files
 * and enter its folders. The directory keeps its own mode: it may be another user's, or shared.
 */
public final class FileDisk implements Disk {
  private static final Logger LOG = LoggerFactory.getLogger(FileDisk.class);

  /** The names of the files and folders of all releases. */
  private static final Pattern OWN =
      Pattern.compile(
          "(journal|snapshot|engine|damaged)-.*|search-(scratch|oversized)|lock|had-(users|secret)"
              + "|reserve|access|cluster-secret|(catalog(-generation)?|identity|cursors|memdi\\.properties"
              + "|(leaderless-keyspaces|plugin-directories)\\.txt)(\\.new)?");

  /** Not listed as a file. */
  static final String LOCK = "lock";

  /** Suffix of a subdirectory that is being created or deleted. */
  private static final String UNFINISHED = ".new";

  /**
   * Linux caches a file in pieces of the size of its writes, and each fsync scans a whole piece.
   */
  private static final int ZEROS = 32 << 10;

  /** Freeing a smaller file at once delays nobody. */
  private static final long LARGE_FILE = 1 << 20;

  /** Larger than a usual segment, so that a node with little data starts without linking. */
  private static final long HUGE_FILE = 32 << 20;

  /** With less free space, a deletion frees its space at once, since the journal may need it. */
  private static final long AMPLE_SPACE = 1 << 30;

  /**
   * The directories that this process has open. A second channel to the lock file must not even be
   * opened: the system releases all locks that a process has on a file when it closes any channel
   * to it.
   */
  private static final Set<Path> OPEN = new HashSet<>();

  private final Path directory;
  private final Path real;
  private final FileChannel lockFile;
  private final FileLock lock;

  private FileDisk(Path directory, Path real, FileChannel lockFile, FileLock lock) {
    this.directory = directory;
    this.real = real;
    this.lockFile = lockFile;
    this.lock = lock;
  }

  /**
   * Opens {@code directory}, and creates it for its owner alone if it does not exist.
   *
   * @throws IOException if it can't be used, for example because another process has it open
   */
  public static FileDisk open(Path directory) throws IOException {
    try {
      DurableFile.createPrivateDirectory(directory);
      Path real = directory.toRealPath();
      synchronized (OPEN) {
        if (OPEN.contains(real)) {
          throw inUse(directory);
        }
        makePrivate(directory);
        FileDisk disk = lock(directory, real);
        OPEN.add(real);
        return disk;
      }
    } catch (AccessDeniedException e) {
      throw new IOException("no permission to write to " + e.getFile(), e);
    } catch (FileAlreadyExistsException e) {
      throw new IOException(e.getFile() + " is not a directory", e);
    }
  }

  /** Earlier releases followed the umask, and Kubernetes' fsGroup opens files at each mount. */
  private static void makePrivate(Path directory) throws IOException {
    List<String> failures = new ArrayList<>();
    for (Path file : Directories.list(directory).stream().filter(FileDisk::isOwn).toList()) {
      try {
        DurableFile.makePrivate(file);
      } catch (IOException e) {
        failures.add(e.toString());
      }
    }
    if (!failures.isEmpty()) {
      LOG.warn(
          "other users may read {} files in {}; make this user their owner: {}",
          failures.size(),
          directory,
          failures.getFirst());
    }
  }

  /** Whether this entry of a data directory is memdi's, unlike the {@code lost+found} of a disk. */
  public static boolean isOwn(Path file) {
    return OWN.matcher(String.valueOf(file.getFileName())).matches();
  }

  /**
   * Keeps nodes away from a directory until the result is closed. It writes nothing.
   *
   * @throws IOException if a node uses the directory
   */
  public static Closeable lockForReading(Path directory) throws IOException {
    Path real = directory.toRealPath();
    synchronized (OPEN) {
      if (Files.notExists(real.resolve(LOCK))) {
        return () -> {};
      }
      if (!OPEN.contains(real)) {
        FileChannel lockFile = FileChannel.open(real.resolve(LOCK), READ);
        try {
          if (lockFile.tryLock(0, Long.MAX_VALUE, /* shared= */ true) != null) {
            OPEN.add(real);
            return () -> {
              synchronized (OPEN) {
                OPEN.remove(real);
                lockFile.close();
              }
            };
          }
        } catch (OverlappingFileLockException e) {
          // memdi of another class loader has it open: reported below
        } catch (IOException e) {
          lockFile.close();
          throw new IOException("can't lock %s: %s".formatted(directory, e.getMessage()), e);
        }
        lockFile.close();
      }
      throw new IOException(directory + " is in use by a running node: stop that node first");
    }
  }

  private static FileDisk lock(Path directory, Path real) throws IOException {
    FileChannel lockFile = openPrivate(directory.resolve(LOCK), CREATE, WRITE);
    try {
      FileLock lock = lockFile.tryLock();
      if (lock != null) {
        return new FileDisk(directory, real, lockFile, lock);
      }
    } catch (OverlappingFileLockException e) {
      // memdi of another class loader has it open: reported below, as for any other process
    } catch (IOException e) {
      lockFile.close();
      throw e;
    }
    lockFile.close();
    throw inUse(directory);
  }

  private static FileChannel openPrivate(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, new HashSet<>(List.of(options)), DurableFile.privateMode(file));
  }

  private static IOException inUse(Path directory) {
    return new IOException(
        directory + " is in use by another node: each node needs a data directory of its own");
  }

  @Override
  public List<String> list() throws IOException {
    return list(directory);
  }

  static List<String> list(Path directory) throws IOException {
    return Directories.list(directory).stream()
        .filter(Files::isRegularFile)
        .map(file -> file.getFileName().toString())
        .filter(name -> !name.equals(LOCK))
        .sorted()
        .toList();
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    Path path = directory.resolve(name);
    FileChannel channel = openPrivate(path, CREATE_NEW, READ, WRITE);
    try {
      // Writes zeros instead of setting the length. The blocks of a sparse file would be allocated
      // by later writes: that makes syncing slower, and a full disk would be noticed too late.
      ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(ZEROS, bytes));
      for (long at = 0; at < bytes; ) {
        zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - at));
        at += channel.write(zeros, at);
      }
      return new ChannelFile(name, channel);
    } catch (IOException e) {
      try (channel) {
        Files.deleteIfExists(path);
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  @Override
  public DiskFile open(String name) throws IOException {
    prepareDeletion(name);
    return new ChannelFile(name, FileChannel.open(directory.resolve(name), READ, WRITE));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    prepareDeletion(from);
    Files.move(
        directory.resolve(from),
        directory.resolve(to),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** A snapshot that is loaded or saved may be the first file that this process deletes. */
  private void prepareDeletion(String name) {
    if (directory.resolve(name).toFile().length() > HUGE_FILE) {
      LinuxDeletedFile.prepare();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public Optional<DeletedFile> unlink(String name) throws IOException {
    Path file = directory.resolve(name);
    Optional<DeletedFile> held =
        file.toFile().length() > LARGE_FILE && usableBytes() > AMPLE_SPACE
            ? LinuxDeletedFile.open(file)
            : Optional.empty();
    try {
      delete(name);
    } catch (IOException e) {
      held.ifPresent(DeletedFile::close);
      throw e;
    }
    return held;
  }

  @Override
  public void linkInto(List<String> names, String subdirectory) throws IOException {
    Path target = directory.resolve(subdirectory);
    if (Files.exists(target)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    Path unfinished = directory.resolve(subdirectory + UNFINISHED);
    deleteAll(unfinished);
    DurableFile.createPrivateDirectory(unfinished);
    for (String name : names) {
      Files.createLink(unfinished.resolve(name), directory.resolve(name));
    }
    DurableFile.forceNames(unfinished);
    Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public boolean hasDirectory(String subdirectory) {
    return Files.isDirectory(directory.resolve(subdirectory));
  }

  @Override
  public void deleteDirectory(String subdirectory) throws IOException {
    if (hasDirectory(subdirectory)) {
      Path unfinished = directory.resolve(subdirectory + UNFINISHED);
      deleteAll(unfinished);
      Files.move(directory.resolve(subdirectory), unfinished, StandardCopyOption.ATOMIC_MOVE);
      deleteAll(unfinished);
    }
  }

  private static void deleteAll(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      for (Path file : Directories.list(directory)) {
        Files.delete(file);
      }
      Files.delete(directory);
    }
  }

  @Override
  public CompletionStage<Void> forceNames() {
    try {
      DurableFile.forceNames(directory);
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public long usableBytes() {
    // not by its FileStore, which is not found if the root is no mount point, as in a chroot
    return directory.toFile().getUsableSpace();
  }

  @Override
  public String place() {
    return directory.toString();
  }

  @Override
  public void close() throws IOException {
    synchronized (OPEN) {
      lock.release();
      lockFile.close();
      OPEN.remove(real);
    }
  }

  record ChannelFile(String name, FileChannel channel) implements DiskFile {
    /** A channel copies each buffer whole into direct memory, which its thread then keeps. */
    private static final int PIECE = 1 << 20;

    private static ByteBuffer firstPiece(ByteBuffer all) {
      return all.slice(all.position(), Math.min(PIECE, all.remaining()));
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      int read = 0;
      while (into.hasRemaining()) {
        int more = channel.read(firstPiece(into), position + read);
        if (more < 0) {
          break;
        }
        into.position(into.position() + more);
        read += more;
      }
      return read;
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      for (long at = position; from.hasRemaining(); ) {
        int written = channel.write(firstPiece(from), at);
        from.position(from.position() + written);
        at += written;
      }
    }

    @Override
    public CompletionStage<Void> force() {
      try {
        channel.force(false);
        return CompletableFuture.completedFuture(null);
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public void truncate(long bytes) throws IOException {
      channel.truncate(bytes);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
