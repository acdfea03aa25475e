package dev.memdi.recovery.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against a real server. {@link S3FaultsTest} has the faults that it lacks. */
@Tag("long")
@Tag("programs")
@Timeout(300)
class S3StoreTest extends ArchiveStoreContract {
  private static final S3File.Progress QUIET = S3File.Progress.NONE;

  @TempDir private static Path directory;

  private static S3Server server;

  @BeforeAll
  static void start() throws IOException {
    server = S3Server.start(directory);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  ArchiveStore open(String target) throws IOException {
    return ArchiveStores.open(server.url(target), server.environment(), _ -> {});
  }

  @Test
  void refusalsNameTheirCause() throws IOException {
    assertIsDenied(server.url("x"), "AWS_ACCESS_KEY_ID", "other", "check AWS_ACCESS_KEY_ID");
    assertIsDenied(server.url("x"), "AWS_SECRET_ACCESS_KEY", "no", "check AWS_SECRET_ACCESS_KEY");
    assertIsDenied(server.url("x"), "AWS_ACCESS_KEY_ID", S3Server.WRITE_ONLY, "permissions");
    assertIsDenied("s3://absent/x", "AWS_REGION", "us-east-1", "no such bucket");
  }

  private static void assertIsDenied(String url, String variable, String value, String advice)
      throws IOException {
    Map<String, String> environment = server.environment();
    environment.put(variable, value);
    try (ArchiveStore store = ArchiveStores.open(url, environment, _ -> {})) {
      assertThatThrownBy(() -> store.list(""))
          .isInstanceOf(ArchiveStore.DeniedException.class)
          .hasMessageContainingAll(url, advice);
      assertThatThrownBy(() -> store.read("a"))
          .isInstanceOf(ArchiveStore.DeniedException.class)
          .hasMessageContainingAll(url + "/a", advice);
    }
  }

  @Test
  void writerNeedsNoPermissionToRead() throws IOException {
    Map<String, String> environment = server.environment();
    environment.put("AWS_ACCESS_KEY_ID", S3Server.WRITE_ONLY);
    Path file = Files.writeString(directory.resolve("small"), "content");
    try (S3File object = S3File.open(server.url("blind/x"), environment)) {
      object.checkUpload(false);
      object.upload(file, false, QUIET);

      assertThatThrownBy(() -> object.upload(file, false, QUIET))
          .isInstanceOf(ArchiveStore.ExistsException.class);
    }
    environment.put(S3Store.SINGLE_WRITER, "true"); // it can neither look, nor set a condition
    try (S3File object = S3File.open(server.url("blind/x"), environment)) {
      assertThatThrownBy(() -> object.upload(file, false, QUIET))
          .isInstanceOf(ArchiveStore.DeniedException.class);
    }
  }

  @Test
  void uploadInPartsContinuesAfterAKill() throws IOException {
    Bytes content = random(S3File.PART_BYTES + 1000);
    Path file = Files.write(directory.resolve("large"), content.array());
    try (ArchiveStore store = open("parts");
        S3File object = S3File.open(server.url("parts/x"), server.environment())) {
      store.create("before", random(100_000));
      object.upload(
          file,
          false,
          new S3File.Progress() {
            @Override
            public void transferred(long bytes, long total) {
              if (bytes < total) {
                server.kill();
              }
            }

            @Override
            public void retrying(IOException failure) {
              try {
                server.restart();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }
          });

      Files.write(file, random(S3File.PART_BYTES + 1).array());
      assertThatThrownBy(() -> object.upload(file, false, QUIET))
          .isInstanceOf(ArchiveStore.ExistsException.class);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      object.download(out, QUIET);
      assertThat(Bytes.wrap(out.toByteArray())).isEqualTo(content);
      assertThat(read(store, "before")).isEqualTo(random(100_000));
      assertThat(store.list("")).hasSize(2);
      assertThat(
              ((S3Store) store)
                  .client
                  .listMultipartUploads(it -> it.bucket(S3Server.BUCKET))
                  .uploads())
          .isEmpty();
    }
  }
}
