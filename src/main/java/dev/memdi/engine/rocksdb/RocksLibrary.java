package dev.memdi.engine.rocksdb;

import dev.memdi.engine.EngineException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library, once for each JVM. RocksDB's own loader would leave a copy in the
 * temporary directory after each kill, and need space for a new one at each start.
 */
final class RocksLibrary {
  /** RocksDB's own name for the directory of the library. */
  private static final String VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private RocksLibrary() {}

  static synchronized void load(Path directory) {
    if (RocksDB.rocksdbVersion() != null) {
      return;
    }
    String chosen = System.getenv(VARIABLE);
    boolean isChosen = chosen != null && !chosen.isEmpty();
    String place = isChosen ? chosen : directory.toString();
    URL packed = RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb"));
    try {
      Files.createDirectories(Path.of(place));
      if (packed == null || isChosen) {
        // It also searches java.library.path. Unlike RocksDB, it can try again after a failure.
        NativeLibraryLoader.getInstance().loadLibrary(place);
        RocksDB.loadLibrary();
      } else {
        unpack(packed, directory.resolve(Environment.getJniLibraryFileName("rocksdbjni")));
        RocksDB.loadLibrary(List.of(place));
      }
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      String advice =
          packed == null
              ? "RocksDB's jar has no code for this system. Use the jar of org.rocksdb:rocksdbjni"
                  + " without a classifier, as docs/engines.md shows"
              : "It needs libstdc++, and 20 MB in a directory that is not mounted noexec. The"
                  + " environment variable "
                  + VARIABLE
                  + " names another directory";
      throw EngineException.failure(
          "can't load RocksDB's native library in " + place + " (" + e + "). " + advice, e);
    }
  }

  /**
   * Writes nothing if the file is right, so that a node can start on a disk that is nearly full.
   */
  private static void unpack(URL packed, Path file) throws IOException {
    if (!Files.exists(file) || !isCopy(packed, file)) {
      try (InputStream in = packed.openStream()) {
        Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private static boolean isCopy(URL packed, Path file) throws IOException {
    try (InputStream expected = packed.openStream();
        InputStream found = Files.newInputStream(file)) {
      byte[] piece;
      do {
        piece = expected.readNBytes(8192);
        if (!Arrays.equals(piece, found.readNBytes(8192))) {
          return false;
        }
      } while (piece.length > 0);
      return true;
    }
  }
}
