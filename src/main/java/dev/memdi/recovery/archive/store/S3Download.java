package dev.memdi.recovery.archive.store;

import dev.memdi.recovery.archive.store.ArchiveStore.DeniedException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The content of an object. After a lost connection, it resumes where it was. Not thread-safe. */
final class S3Download extends InputStream {
  private static final int PARTIAL_CONTENT = 206;

  private final S3Store store;
  private final String name;
  private final Consumer<IOException> onRetry;
  private final @Nullable String version;
  private final long size;
  private @Nullable ResponseInputStream<GetObjectResponse> body; // null after a failure
  private long position;

  S3Download(S3Store store, String name, Consumer<IOException> onRetry) throws IOException {
    this.store = store;
    this.name = name;
    this.onRetry = onRetry;
    var first = store.requests.retrying(onRetry, () -> request(null));
    this.body = first;
    this.version = first.response().eTag();
    this.size = Objects.requireNonNullElse(first.response().contentLength(), -1L);
  }

  /** The size of the object, or -1 if the store has not reported it. */
  long size() {
    return size;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int at, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    return position == size
        ? -1
        : store.requests.retrying(onRetry, () -> readOnce(into, at, length));
  }

  private int readOnce(byte[] into, int at, int length) throws IOException {
    boolean resumes = body == null;
    var in = body == null ? resume() : body;
    body = in;
    try {
      if (resumes && in.response().sdkHttpResponse().statusCode() != PARTIAL_CONTENT) {
        in.skipNBytes(position); // the store has ignored the range
      }
      int count = in.read(into, at, length);
      if (count < 0 && position < size) {
        throw new EOFException("the answer was cut short");
      }
      position += Math.max(0, count);
      return count;
    } catch (IOException | SdkException e) {
      body = null;
      in.abort();
      throw store.call("read", name).failure(e);
    }
  }

  private ResponseInputStream<GetObjectResponse> resume() throws IOException {
    var rest = request("bytes=" + position + "-");
    if (!Objects.equals(version, rest.response().eTag())) {
      rest.abort();
      throw new DeniedException(store.locate(name) + " was replaced meanwhile: try again");
    }
    return rest;
  }

  private ResponseInputStream<GetObjectResponse> request(@Nullable String range)
      throws IOException {
    return store
        .call("read", name)
        .run(() ->
            store.client.getObject(
                it -> it.bucket(store.bucket).key(store.key(name)).range(range)));
  }

  @Override
  public void close() throws IOException {
    if (body != null) {
      if (position != size) {
        body.abort();
      }
      body.close();
    }
  }
}
