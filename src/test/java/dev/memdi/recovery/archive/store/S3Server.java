package dev.memdi.recovery.archive.store;

import dev.memdi.Ports;
import dev.memdi.api.Bytes;
import dev.memdi.testing.Await;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A real S3 server on loopback: SeaweedFS, which {@code .ci/run} installs. It has the bucket {@link
 * #BUCKET}. What it has acknowledged survives {@link #kill}.
 */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";

  /** The access key of a user who may write, and neither read nor list. It has the same secret. */
  public static final String WRITE_ONLY = "write-only";

  private static final String SECRET = "secret-of-the-tests";

  private static final List<String> PARTS = List.of("s3", "master", "volume", "filer");

  private final Path directory;
  private final int port = Ports.free(8);
  private final Thread onExit = new Thread(this::kill);
  private volatile Process process;

  private S3Server(Path directory) {
    this.directory = directory;
  }

  /** Starts a server with its data and its log in a directory, and waits until it serves. */
  public static S3Server start(Path directory) throws IOException {
    Files.createDirectories(directory.resolve("data"));
    Files.writeString(
        directory.resolve("users.json"),
        """
        {"identities": [
          {"name": "all", "actions": ["Admin", "Read", "Write", "List"],
           "credentials": [{"accessKey": "tests", "secretKey": "%1$s"}]},
          {"name": "writer", "actions": ["Write"],
           "credentials": [{"accessKey": "%2$s", "secretKey": "%1$s"}]}]}
        """
            .formatted(SECRET, WRITE_ONLY));
    S3Server server = new S3Server(directory.toAbsolutePath());
    Runtime.getRuntime().addShutdownHook(server.onExit);
    try {
      server.restart();
    } catch (IOException | RuntimeException | AssertionError e) {
      server.close();
      throw e;
    }
    return server;
  }

  /** Returns {@code s3://backups/path}. */
  public String url(String path) {
    return "s3://" + BUCKET + "/" + path;
  }

  /** The variables for a command or a store. The map is the caller's own. */
  public Map<String, String> environment() {
    return environment(port);
  }

  /** Keeps the SDK on loopback: away from AWS, the metadata service and the user's profiles. */
  public static Map<String, String> environment(int port) {
    return new HashMap<>(
        Map.of(
            "AWS_ACCESS_KEY_ID", "tests",
            "AWS_SECRET_ACCESS_KEY", SECRET,
            "AWS_REGION", "us-east-1",
            "AWS_ENDPOINT_URL", "http://127.0.0.1:" + port,
            "AWS_ENDPOINT_URL_S3", "http://127.0.0.1:" + port,
            "AWS_EC2_METADATA_DISABLED", "true",
            "AWS_CONFIG_FILE", "/dev/null",
            "AWS_SHARED_CREDENTIALS_FILE", "/dev/null"));
  }

  /** As {@code kill -9}. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      for (int i = 0; i < PARTS.size(); i++) { // no option moves these
        new File("/tmp/seaweedfs-%s-grpc-%d.sock".formatted(PARTS.get(i), port + 2 * i + 1))
            .delete();
      }
    }
  }

  /** Starts it again on the same ports and data, and waits until it serves. */
  public void restart() throws IOException {
    kill();
    List<String> command =
        new ArrayList<>(
            List.of(
                program(),
                "-logtostderr",
                "server",
                "-dir=data",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=64",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=users.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
    int next = port;
    for (String part : PARTS) {
      command.add("-%s.port=%d".formatted(part, next++));
      command.add("-%s.port.grpc=%d".formatted(part, next++));
    }
    Path log = directory.resolve("weed.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    builder.environment().put("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1");
    process = builder.start();
    try (S3Store store = new S3Store(url(""), environment(), Duration.ofSeconds(30), _ -> {})) {
      Await.value("S3 serves", () -> process.isAlive() ? problem(store) : "", String::isEmpty);
    }
    if (!process.isAlive()) {
      throw new IOException("weed has ended: " + Files.readString(log));
    }
  }

  private static String program() {
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    Path installed = Path.of(cache, "memdi/seaweedfs/bin/weed");
    return Files.isExecutable(installed) ? installed.toString() : "weed";
  }

  private static String problem(S3Store store) {
    try {
      if (store.client.listBuckets().buckets().isEmpty()) {
        store.client.createBucket(it -> it.bucket(BUCKET));
      }
      String name = ".ready-" + UUID.randomUUID();
      store.create(name, Bytes.wrap(new byte[10_000])); // too large to stay with its metadata
      try (InputStream in = store.read(name)) {
        in.readAllBytes();
      }
      store.delete(name);
      return "";
    } catch (IOException | RuntimeException e) {
      return e.toString();
    }
  }

  @Override
  public void close() {
    kill();
    Runtime.getRuntime().removeShutdownHook(onExit);
  }
}
