package dev.memdi.recovery.archive.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/** Opens the store that a user has named. */
public final class ArchiveStores {
  private ArchiveStores() {}

  /**
   * Whether a target is meant as a URL, and so not as a path. That includes mistyped ones such as
   * {@code s3:/bucket}, which must be refused and not become a local directory.
   */
  public static boolean isUrl(String target) {
    return target.matches("(?is)([a-z][a-z0-9+.-]*://|[a-z][a-z0-9+.-]+:/|s3:|s3//).*");
  }

  /**
   * Opens a directory, or {@code s3://bucket/prefix}. Creates nothing, and sends the store no
   * request.
   *
   * @param environment has the {@code AWS_} variables
   * @param onRetry gets each failure of a read or a listing that is retried, on any thread
   */
  public static ArchiveStore open(
      String target, Map<String, String> environment, Consumer<IOException> onRetry)
      throws IOException {
    if (target.isEmpty()) {
      throw new ArchiveStore.DeniedException("name a directory, or s3://BUCKET/PATH");
    }
    return isUrl(target)
        ? new S3Store(target, environment, S3Store.PATIENCE, onRetry)
        : new DirectoryStore(Path.of(target));
  }
}
