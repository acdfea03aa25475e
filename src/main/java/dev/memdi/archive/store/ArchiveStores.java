package dev.memdi.archive.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Opens the store that a user has named. */
public final class ArchiveStores {
  private ArchiveStores() {}

  /** Whether a target is a URL, and so not a path. */
  public static boolean isUrl(String target) {
    return target.matches("(?s)[A-Za-z][A-Za-z0-9+.-]*://.*");
  }

  /**
   * Opens a directory, or {@code s3://bucket/prefix}. Creates nothing, and sends the store no
   * request.
   *
   * @param environment has the {@code AWS_} variables
   */
  public static ArchiveStore open(String target, Map<String, String> environment)
      throws IOException {
    if (target.isEmpty()) {
      throw new ArchiveStore.DeniedException("name a directory, or s3://BUCKET/PATH");
    }
    return isUrl(target)
        ? new S3Store(target, environment, S3Store.PATIENCE)
        : new DirectoryStore(Path.of(target));
  }
}
