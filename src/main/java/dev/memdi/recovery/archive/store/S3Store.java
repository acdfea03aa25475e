package dev.memdi.recovery.archive.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;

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
  final S3Requests requests;
  private final String root; // empty, or ending with a slash
  private final Consumer<IOException> onRetry;
  private final boolean isSingleWriter;
  private volatile boolean hasProbed;

  /**
   * @param patience how long a request may go without progress
   * @param onRetry gets each failure of a read or a listing that is retried
   */
  S3Store(
      String target,
      Map<String, String> environment,
      Duration patience,
      Consumer<IOException> onRetry)
      throws IOException {
    this.onRetry = onRetry;
    Matcher url = URL.matcher(target);
    if (!url.matches()) {
      throw new DeniedException(
          "a bucket is named like s3://BUCKET/PATH, without credentials. For a local directory, begin with ./");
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
      if (!isFrom(name, write)) { // or else the SDK has retried a request that had succeeded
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
    return Base64.getEncoder().encodeToString(Digests.md5().digest(content));
  }

  @Override
  public InputStream read(String name) throws IOException {
    return new S3Download(this, name, onRetry);
  }

  /** The JDK keeps five idle connections to a server. More would need new TLS handshakes. */
  @Override
  public int parallelReads() {
    return 5;
  }

  /**
   * A part of a listing.
   *
   * @param token for the next page; empty if the store has sent none
   */
  private record Page(List<S3Object> objects, boolean isTruncated, String token) {}

  @Override
  public List<Stored> list(String prefix) throws IOException {
    SortedMap<String, Stored> found = new TreeMap<>();
    Page page = requests.retrying(onRetry, () -> pageAt(prefix, null));
    while (true) {
      for (S3Object object : page.objects) {
        String name = object.key().substring(root.length());
        // Consoles show an empty object whose name ends with a slash as a folder.
        if (!object.key().endsWith("/") && !("/" + name).contains("/.")) {
          found.put(name, new Stored(name, object.size()));
        }
      }
      if (!page.isTruncated && page.token.isEmpty()) {
        return List.copyOf(found.values());
      }
      page = next(prefix, page);
    }
  }

  /** A store that knows only version 1 of the call sends no token, and continues after a key. */
  private Page next(String prefix, Page last) throws IOException {
    Page next = last;
    if (!last.token.isEmpty()) {
      next = requests.retrying(onRetry, () -> pageAt(prefix, last.token));
    } else if (!last.objects.isEmpty()) {
      next = requests.retrying(onRetry, () -> pageAfter(prefix, last.objects.getLast().key()));
    }
    if (next.equals(last)) {
      throw new DeniedException(
          "can't list %s: the store has truncated the listing, and does not continue it. Copy the archive to a directory with the store's own tool"
              .formatted(locate(prefix)));
    }
    return next;
  }

  private Page pageAt(String prefix, @Nullable String token) throws IOException {
    var answer =
        call("list", prefix)
            .run(() ->
                client.listObjectsV2(
                    it -> it.bucket(bucket).prefix(key(prefix)).continuationToken(token)));
    String next = Objects.requireNonNullElse(answer.nextContinuationToken(), "");
    return new Page(answer.contents(), Objects.equals(answer.isTruncated(), true), next);
  }

  private Page pageAfter(String prefix, String key) throws IOException {
    var answer =
        call("list", prefix)
            .run(() -> client.listObjects(it -> it.bucket(bucket).prefix(key(prefix)).marker(key)));
    return new Page(answer.contents(), Objects.equals(answer.isTruncated(), true), "");
  }

  @Override
  public void create(String name, Path file) throws IOException {
    new S3File(this, name).upload(file, false, S3File.Progress.NONE);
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
