package dev.memdi.recovery.archive.store;

import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.recovery.archive.store.ArchiveStore.DeniedException;
import dev.memdi.recovery.archive.store.ArchiveStore.ExistsException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/** One object of any size in a bucket. Its transfers resume after an outage of up to a minute. */
public final class S3File implements Closeable {
  static final int PART_BYTES = 16 << 20;

  private static final int MAX_PARTS = 10_000;
  private static final int MAX_UPLOADS = 3;
  private static final int CONFLICT = 409;

  /** Hears how a transfer goes. */
  public interface Progress {
    Progress NONE =
        new Progress() {
          @Override
          public void transferred(long bytes, long total) {}

          @Override
          public void retrying(IOException failure) {}
        };

    void transferred(long bytes, long total);

    /** A request has failed, and will be retried. */
    void retrying(IOException failure);

    /** Copies a stream, and reports each step. {@code total} is 0 if it is not known. */
    default void copy(InputStream in, OutputStream out, long total) throws IOException {
      byte[] buffer = new byte[1 << 16];
      long done = 0;
      for (int count; (count = in.read(buffer)) >= 0; ) {
        out.write(buffer, 0, count);
        done += count;
        transferred(done, total);
      }
    }
  }

  private final S3Store store;
  private final String name;

  S3File(String url, Map<String, String> environment, Duration patience) throws IOException {
    int slash = url.lastIndexOf('/');
    if (!url.matches("[^/]*//[^/]+/.*[^/]")) {
      throw new DeniedException(
          "an object is named like s3://BUCKET/PATH/monday.backup. For a local file, begin with ./");
    }
    this.store = new S3Store(url.substring(0, slash), environment, patience, _ -> {});
    this.name = url.substring(slash + 1);
  }

  /** An object of an open store, which must not be closed through it. */
  S3File(S3Store store, String name) {
    this.store = store;
    this.name = name;
  }

  /** Opens {@code s3://bucket/path/name}, as {@link ArchiveStores#open} does. */
  public static S3File open(String url, Map<String, String> environment) throws IOException {
    return new S3File(url, environment, S3Store.PATIENCE);
  }

  /** Fails if the upload would, so that the work before it is not in vain. */
  public void checkUpload(boolean overwrite) throws IOException {
    if (isSeen(overwrite) && !overwrite) {
      throw new ExistsException(store.locate(name));
    }
    var _ = condition(overwrite);
  }

  /** Credentials that may only write see nothing, and rely on the condition of their write. */
  private boolean isSeen(boolean overwrite) throws IOException {
    try {
      return store.exists(name);
    } catch (DeniedException e) {
      if (S3Requests.lacksPermission(e) && (overwrite || condition(false) != null)) {
        return false;
      }
      throw e;
    }
  }

  private @Nullable String condition(boolean overwrite) throws IOException {
    return overwrite ? null : store.ifAbsent(name);
  }

  /** Stores a file. The object appears, or replaces the old one, only when it is complete. */
  public void upload(Path file, boolean overwrite, Progress progress) throws IOException {
    Map<String, String> write = S3Store.newWrite();
    if (Files.size(file) <= PART_BYTES) {
      byte[] content = Files.readAllBytes(file);
      var _ =
          publish(
              overwrite,
              write,
              progress,
              () -> {
                store.put(name, content, condition(overwrite), write);
                return true;
              });
      return;
    }
    for (int uploads = 1; !uploadInParts(file, overwrite, write, progress); uploads++) {
      var conflict =
          new IOException(
              "can't write %s: another request has changed it during the upload (409)"
                  .formatted(store.locate(name)));
      if (uploads == MAX_UPLOADS) {
        throw conflict;
      }
      progress.retrying(conflict);
    }
  }

  /** Returns false after a conflict with another request. S3 then requires a new upload. */
  private boolean uploadInParts(
      Path file, boolean overwrite, Map<String, String> write, Progress progress)
      throws IOException {
    IoSupplier<String> begin =
        () ->
            store
                .call("write", name)
                .run(() ->
                    store.client.createMultipartUpload(
                        it -> it.bucket(store.bucket).key(store.key(name)).metadata(write)))
                .uploadId();
    String id = patiently(progress, begin);
    Thread onExit = new Thread(() -> abort(id));
    Runtime.getRuntime().addShutdownHook(onExit);
    try {
      List<CompletedPart> parts = uploadParts(id, file, progress);
      var request =
          CompleteMultipartUploadRequest.builder()
              .bucket(store.bucket)
              .key(store.key(name))
              .uploadId(id)
              .ifNoneMatch(condition(overwrite))
              .multipartUpload(it -> it.parts(parts))
              .build();
      if (publish(overwrite, write, progress, () -> complete(request))) {
        return true;
      }
      abort(id);
      return false;
    } catch (IOException e) {
      abort(id);
      throw e;
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(onExit);
      } catch (IllegalStateException _) {
        // The process is ending, and runs the hook.
      }
    }
  }

  private boolean complete(CompleteMultipartUploadRequest request) throws IOException {
    try {
      store.call("write", name).slow().run(() -> store.client.completeMultipartUpload(request));
      return true;
    } catch (IOException e) {
      if (!S3Requests.hasStatus(e, CONFLICT)) {
        throw e;
      }
      return false;
    }
  }

  /** Runs the request that makes the object appear. An earlier attempt may have been done. */
  private boolean publish(
      boolean overwrite, Map<String, String> write, Progress progress, IoSupplier<Boolean> request)
      throws IOException {
    return patiently(
        progress,
        () -> {
          try {
            // Some stores obey the condition only for objects of one part.
            if (!overwrite && isSeen(false)) {
              throw new ExistsException(store.locate(name));
            }
            return request.get();
          } catch (IOException e) {
            boolean mayBeDone = e instanceof ExistsException || S3Requests.hasStatus(e, 404);
            if (mayBeDone && store.isFrom(name, write)) {
              return true;
            }
            throw e;
          }
        });
  }

  private List<CompletedPart> uploadParts(String id, Path file, Progress progress)
      throws IOException {
    long total = Files.size(file);
    int partBytes = Math.toIntExact(Math.max(PART_BYTES, Math.ceilDiv(total, MAX_PARTS)));
    List<CompletedPart> parts = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      for (long at = 0; at < total; at += partBytes) {
        byte[] content = in.readNBytes(partBytes);
        UploadPartRequest request =
            UploadPartRequest.builder()
                .bucket(store.bucket)
                .key(store.key(name))
                .uploadId(id)
                .partNumber(parts.size() + 1)
                .contentMD5(S3Store.md5(content))
                .build();
        String tag =
            patiently(
                progress,
                () -> {
                  S3Requests.Call call = store.call("write", name);
                  return call.run(() -> store.client.uploadPart(request, call.body(content)))
                      .eTag();
                });
        parts.add(CompletedPart.builder().partNumber(request.partNumber()).eTag(tag).build());
        progress.transferred(at + content.length, total);
      }
    }
    return parts;
  }

  private void abort(String id) {
    try {
      store
          .call("delete", name)
          .run(() ->
              store.client.abortMultipartUpload(
                  it -> it.bucket(store.bucket).key(store.key(name)).uploadId(id)));
    } catch (IOException _) {
      // The parts are no object. The bucket's lifecycle rule deletes them.
    }
  }

  /** Copies the object. After a lost connection it resumes where it was. */
  public void download(OutputStream out, Progress progress) throws IOException {
    try (S3Download in = new S3Download(store, name, progress::retrying)) {
      progress.copy(in, out, Math.max(0, in.size()));
    }
  }

  private <T> T patiently(Progress progress, IoSupplier<T> attempt) throws IOException {
    return store.requests.retrying(progress::retrying, attempt);
  }

  @Override
  public void close() {
    store.close();
  }
}
