package dev.memdi.search.index;

import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/** Opens the indexes of a node. It loads no Lucene and starts no thread before the first one. */
public final class IndexFactory {
  private static final int RECENT_DOCUMENTS = 512;

  private final Executor merges;
  private final int recentDocuments;
  private final @Nullable Path scratch;
  private int opened;

  IndexFactory(Executor merges, int recentDocuments, @Nullable Path scratch) {
    this.merges = merges;
    this.recentDocuments = recentDocuments;
    this.scratch = scratch;
  }

  /** For simulations: the caller runs the merges, and a few documents already make a segment. */
  public static IndexFactory serial() {
    return new IndexFactory(Runnable::run, 16, null);
  }

  public static IndexFactory inMemory() {
    return new IndexFactory(mergeThread(), RECENT_DOCUMENTS, null);
  }

  /** Keeps segments and vectors in files. The first index deletes all that is in the directory. */
  public static IndexFactory inDirectory(Path scratch) {
    return new IndexFactory(mergeThread(), RECENT_DOCUMENTS, scratch);
  }

  /** Throws a {@link SearchException} if the application has left out Lucene. */
  public static void requireLucene() {
    try {
      ClassLoader loader = IndexFactory.class.getClassLoader();
      Class.forName("org.apache.lucene.util.Version", false, loader);
      Class.forName("org.tartarus.snowball.SnowballProgram", false, loader);
    } catch (ClassNotFoundException _) {
      throw new SearchException(
          "Search needs lucene-core and lucene-analysis-common on the class path of every node");
    }
  }

  /** {@code shards} is the number of shards in the keyspace, which share the buffers. */
  public synchronized ShardIndex open(IndexDefinition definition, int shards) {
    requireLucene();
    try {
      Path directory = null;
      if (scratch != null) {
        if (opened == 0) {
          IOUtils.rm(scratch);
          Files.createDirectories(scratch);
          if (scratch.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwx------"));
          }
        }
        directory = Files.createDirectories(scratch.resolve(Integer.toString(opened++)));
      }
      return new ShardIndex(definition, merges, recentDocuments, shards, directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // The thread ends when it is idle, so nobody needs to close the factory.
  @SuppressWarnings("ThreadPriorityCheck") // only a hint
  private static Executor mergeThread() {
    var threads =
        Thread.ofPlatform().name("memdi-search-merge").daemon().priority(Thread.MIN_PRIORITY);
    return new ThreadPoolExecutor(
        0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads.factory());
  }
}
