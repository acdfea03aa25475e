package dev.memdi.durable.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A deleted file on Linux. The kernel grants a write lease only if nobody else has the file open or
 * mapped. That protects readers such as {@code cp}, and Java's own API has no such check.
 */
final class LinuxDeletedFile implements DeletedFile {
  private static final int O_RDWR_CLOEXEC = 0x80002;
  private static final int F_SETSIG = 10;
  private static final int F_SETLEASE = 1024;
  private static final int F_WRLCK = 1;
  private static final int F_UNLCK = 2;
  private static final int SIGURG = 23;
  private static final int STATFS_LONGS = 32; // more than the structure has

  /** A network or layered file system may have readers that the lease does not see. */
  private static final List<Long> EXT4_AND_XFS = List.of(0xEF53L, 0x58465342L);

  /** Linking takes long, so the journal's writer does not wait for it. It may also be forbidden. */
  private static final CompletableFuture<MethodHandle> CALL =
      CompletableFuture.supplyAsync(
          LinuxDeletedFile::link, Thread.ofPlatform().daemon().name("memdi-linker")::start);

  private int descriptor;

  private LinuxDeletedFile(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Begins to link, which this class does when it is initialised. */
  static void prepare() {}

  /** Opens a file that is about to be deleted; empty if that is not possible. */
  static Optional<DeletedFile> open(Path file) {
    if (CALL.state() != CompletableFuture.State.SUCCESS) {
      return Optional.empty();
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocateFrom(file.toAbsolutePath().toString());
      MemorySegment fileSystem = arena.allocate(JAVA_LONG, STATFS_LONGS);
      if (call(CALL.resultNow(), "statfs", path.address(), fileSystem.address(), 0) != 0
          || !EXT4_AND_XFS.contains(fileSystem.get(JAVA_LONG, 0))) {
        return Optional.empty();
      }
      int descriptor = call(CALL.resultNow(), "open", path.address(), O_RDWR_CLOEXEC, 0);
      return descriptor < 0 ? Optional.empty() : Optional.of(new LinuxDeletedFile(descriptor));
    }
  }

  @Override
  public synchronized boolean shrink(long bytes) {
    Path file = Path.of("/proc/self/fd/" + descriptor);
    try {
      long left = Math.max(0, Files.size(file) - bytes);
      return Files.getAttribute(file, "unix:nlink").equals(0)
          && call("fcntl", F_SETSIG, SIGURG) == 0 // a broken lease would otherwise end the process
          && call("fcntl", F_SETLEASE, F_WRLCK) == 0
          && call("fcntl", F_SETLEASE, F_UNLCK) == 0
          && call("ftruncate", left, 0) == 0
          && left > 0;
    } catch (IOException e) {
      return false; // closed meanwhile, or there is no /proc
    }
  }

  @Override
  public synchronized void close() {
    call("close", 0, 0);
    descriptor = -1;
  }

  /** On amd64 and aarch64, one signature fits all functions that take up to three integers. */
  @SuppressWarnings("restricted")
  private static MethodHandle link() {
    if (!"Linux".equals(System.getProperty("os.name"))
        || !List.of("amd64", "aarch64").contains(System.getProperty("os.arch"))) {
      throw new UnsupportedOperationException("only for Linux on amd64 and aarch64");
    }
    var signature = FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    var variadic = Linker.Option.firstVariadicArg(2); // as open and fcntl are
    MethodHandle handle = Linker.nativeLinker().downcallHandle(signature, variadic);
    call(handle, "close", -1, 0, 0); // the first call generates code
    return handle;
  }

  private int call(String function, long second, long third) {
    return call(CALL.resultNow(), function, descriptor, second, third);
  }

  private static int call(MethodHandle handle, String function, long a, long b, long c) {
    MemorySegment address = Linker.nativeLinker().defaultLookup().findOrThrow(function);
    try {
      return (int) handle.invokeExact(address, a, b, c);
    } catch (Throwable e) {
      throw new IllegalStateException("can't call " + function, e);
    }
  }
}
