package dev.memdi.archive.store;

import dev.memdi.api.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** Keeps objects below a prefix in a bucket of S3, or of a compatible store. */
final class S3Store implements ArchiveStore {
  /** The user's promise that no two programs create the same object at the same time. */
  static final String SINGLE_WRITER = "MEMDI_S3_SINGLE_WRITER";

  static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The metadata that identifies a write, in case its answer is lost. */
  private static final String WRITE = "memdi-write";

  private static final Pattern URL = Pattern.compile("(?i:s3)://([A-Za-z0-9._-]+)((?:/[^/]+)*)/?");

  final S3Client client;
  final String bucket;
  private final String root; // empty, or ending with a slash
  private final S3Requests requests;
  private final boolean isSingleWriter;
  private volatile boolean hasProbed;

  /**
   * @param patience how long a request may go without progress
   */
  S3Store(String target, Map<String, String> environment, Duration patience) throws IOException {
    Matcher url = URL.matcher(target);
    if (!url.matches()) {
      throw new DeniedException("a bucket is named like s3://BUCKET/PATH, without credentials");
    }
    bucket = url.group(1);
    root = (url.group(2) + "/").substring(1);
    try {
      S3Clients clients = new S3Clients(environment);
      client = clients.build(patience.dividedBy(3));
      requests = new S3Requests(clients.endpoint().orElse("S3"), patience);
      isSingleWriter = clients.isOn(SINGLE_WRITER);
    } catch (DeniedException | SdkException | IllegalArgumentException | IllegalStateException e) {
      throw new DeniedException("can't use %s: %s".formatted(target, e.getMessage()), e);
    }
  }

  String key(String name) {
    return root + name;
  }

  S3Requests.Call call(String verb, String name) {
    return requests.to(verb, locate(name));
  }

  @Override
  public void create(String name, Bytes content) throws IOException {
    if (isSingleWriter && exists(name)) {
      throw new ExistsException(locate(name));
    }
    put(name, content.array(), ifAbsent(name), newWrite());
  }

  static Map<String, String> newWrite() {
    return Map.of(WRITE, UUID.randomUUID().toString());
  }

  void put(String name, byte[] content, @Nullable String ifNoneMatch, Map<String, String> write)
      throws IOException {
    try {
      send(call("write", name), name, content, ifNoneMatch, write);
    } catch (ExistsException e) {
      if (!isFrom(name, write)) { // or else the SDK has repeated a request that was done
        throw e;
      }
    }
  }

  private void send(
      S3Requests.Call call,
      String name,
      byte[] content,
      @Nullable String ifNoneMatch,
      Map<String, String> write)
      throws IOException {
    PutObjectRequest request =
        PutObjectRequest.builder()
            .bucket(bucket)
            .key(key(name))
            .ifNoneMatch(ifNoneMatch)
            .metadata(write)
            .contentMD5(md5(content))
            .build();
    call.run(() -> client.putObject(request, call.body(content)));
  }

  /** Whether that write has stored the object. */
  boolean isFrom(String name, Map<String, String> write) throws IOException {
    try {
      return call("read", name)
          .run(() -> client.headObject(it -> it.bucket(bucket).key(key(name))))
          .metadata()
          .entrySet()
          .stream()
          .anyMatch(
              it -> it.getKey().equalsIgnoreCase(WRITE) && write.containsValue(it.getValue()));
    } catch (MissingException | DeniedException _) {
      return false;
    }
  }

  /**
   * Returns the value of {@code If-None-Match} for a new object. The first call proves that the
   * store obeys it, since some ignore it and overwrite.
   */
  @Nullable String ifAbsent(String name) throws IOException {
    if (isSingleWriter) {
      return null;
    } else if (!hasProbed) {
      probe(name);
      hasProbed = true;
    }
    return "*";
  }

  private void probe(String name) throws IOException {
    String probe = ".memdi-probe-" + UUID.randomUUID();
    try {
      for (int i = 0; i < 2; i++) {
        send(call("write", name), probe, new byte[] {0}, "*", Map.of());
      }
    } catch (ExistsException _) {
      deleteProbe(probe);
      return;
    } catch (IOException e) {
      if (!S3Requests.hasStatus(e, 501)) {
        throw e;
      }
    }
    deleteProbe(probe);
    throw new DeniedException(
        ("can't write %s: the store ignores or rejects If-None-Match, so two writers could"
                + " overwrite each other. If there is only one, set %s=true")
            .formatted(locate(name), SINGLE_WRITER));
  }

  private void deleteProbe(String probe) {
    try {
      delete(probe);
    } catch (IOException _) {
      // A writer needs no permission to delete, and names with a dot are not listed.
    }
  }

  /** Reads one byte, since the answer to a HEAD does not give the reason of a refusal. */
  boolean exists(String name) throws IOException {
    try {
      call("read", name)
          .run(() ->
              client.getObjectAsBytes(it -> it.bucket(bucket).key(key(name)).range("bytes=0-0")));
    } catch (MissingException _) {
      return false;
    } catch (IOException e) {
      if (!S3Requests.hasStatus(e, 416)) { // an empty object has no first byte
        throw e;
      }
    }
    return true;
  }

  static String md5(byte[] content) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    return read(name, 0);
  }

  Download read(String name, long from) throws IOException {
    String range = from == 0 ? null : "bytes=" + from + "-";
    S3Requests.Call call = call("read", name);
    return new Download(
        call,
        call.run(() -> client.getObject(it -> it.bucket(bucket).key(key(name)).range(range))));
  }

  /** The body of an answer. It fails if the connection ends too soon. */
  static final class Download extends InputStream {
    private final S3Requests.Call call;
    private final ResponseInputStream<GetObjectResponse> in;
    private long left; // negative if the answer does not have its length

    private Download(S3Requests.Call call, ResponseInputStream<GetObjectResponse> in) {
      this.call = call;
      this.in = in;
      this.left = in.response().contentLength() == null ? -1 : in.response().contentLength();
    }

    GetObjectResponse head() {
      return in.response();
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
      try {
        int count = in.read(into, at, length);
        if (count < 0 && left > 0) {
          throw new EOFException("the answer was cut short");
        }
        left -= Math.max(0, count);
        return count;
      } catch (IOException | SdkException e) {
        throw call.failure(e);
      }
    }

    @Override
    public void close() throws IOException {
      if (left != 0) {
        in.abort();
      }
      in.close();
    }
  }

  @Override
  public List<Stored> list(String prefix) throws IOException {
    List<Stored> found = new ArrayList<>();
    ListObjectsV2Request.Builder next =
        ListObjectsV2Request.builder().bucket(bucket).prefix(key(prefix));
    ListObjectsV2Response page;
    do {
      page = call("list", prefix).run(() -> client.listObjectsV2(next.build()));
      for (var object : page.contents()) {
        String name = object.key().substring(root.length());
        // Consoles show an empty object whose name ends with a slash as a folder.
        if (!object.key().endsWith("/") && !("/" + name).contains("/.")) {
          found.add(new Stored(name, object.size()));
        }
      }
      next.continuationToken(page.nextContinuationToken());
    } while (page.nextContinuationToken() != null && !page.nextContinuationToken().isEmpty());
    found.sort(Comparator.comparing(Stored::name));
    return found;
  }

  @Override
  public void create(String name, Path file) throws IOException {
    new S3File(this, name).upload(file, false, (_, _) -> {});
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      call("delete", name).run(() -> client.deleteObject(it -> it.bucket(bucket).key(key(name))));
    } catch (MissingException _) {
      // Some stores report this, unlike S3.
    }
  }

  @Override
  public String locate(String name) {
    return "s3://" + bucket + "/" + key(name);
  }

  @Override
  public void close() {
    client.close();
  }
}
